import type { RequirementId } from '../../../spec/requirements/index.ts';
import { defineCase } from '../../case.ts';
import { finalizedFeatures } from '../../testkit/admin/features.ts';
import { FakeBroker, uuidOf } from '../../testkit/peers/fake-broker.ts';
import type { RequestOf } from '../../wire/messages.ts';

/** A UUID that no directory can have: Kafka writes it for a lost directory. */
const reservedId = 'AAAAAAAAAAAAAAAAAAAAAg';
const [id, otherId] = [71, 72];

type Changed = RequestOf<'BrokerRegistration'>;

export default defineCase({
  id: 'membership/refused-registrations',
  why: 'A broker that is incompatible with the cluster must get the reason before it hosts any partition.',
  checks: ['REG-001', 'REG-030'],
  nodes: 3,
  destructive: true,
  minEvidence: { refused: 8 },

  async run(context) {
    // Send BrokerRegistration with invalid log directories or features. With several mistakes the first check
    // decides the error: cluster id, duplicate broker id, directories, features. `twin` has the id of a
    // running broker.
    const { client, cluster, expect, evidence } = context;
    const [running] = cluster.nodes as [number];
    const broker = await FakeBroker.open(context, id);
    const twin = await FakeBroker.open(context, running);
    const other = await FakeBroker.open(context, otherId);
    await other.register('first');

    const supporting = (range: (min: number) => readonly [number, number]): Changed => ({
      features: broker.features.map((feature) => {
        if (feature.name !== 'metadata.version') return feature;
        const [minSupportedVersion, maxSupportedVersion] = range(feature.minSupportedVersion);
        return { ...feature, minSupportedVersion, maxSupportedVersion };
      }),
    });
    const tooOld = supporting((min) => [min, min]);
    const tooNew = supporting(() => [32_000, 32_000]);
    const foreign = { clusterId: uuidOf('another cluster') };
    const [directory] = broker.logDirs as [string];

    const refusals: [RequirementId, string, string, FakeBroker, Changed][] = [
      ['REG-001', 'a reserved directory id', 'INVALID_REGISTRATION', broker, { logDirs: [reservedId] }],
      [
        'REG-001',
        'a repeated directory id',
        'INVALID_REGISTRATION',
        broker,
        { logDirs: [directory, directory] },
      ],
      [
        'REG-001',
        'the directory of another broker',
        'INVALID_REGISTRATION',
        broker,
        { logDirs: other.logDirs },
      ],
      ['REG-001', 'an old metadata.version', 'UNSUPPORTED_VERSION', broker, tooOld],
      ['REG-001', 'a later metadata.version', 'UNSUPPORTED_VERSION', broker, tooNew],
      ['REG-030', 'all faults', 'INCONSISTENT_CLUSTER_ID', twin, { ...foreign, logDirs: [], ...tooOld }],
      [
        'REG-030',
        'all faults but the cluster id',
        'DUPLICATE_BROKER_REGISTRATION',
        twin,
        { logDirs: [], ...tooOld },
      ],
      [
        'REG-030',
        'faulty directories and features',
        'INVALID_REGISTRATION',
        broker,
        { logDirs: [], ...tooOld },
      ],
    ];
    for (const [name, level] of await finalizedFeatures(client)) {
      const features = broker.features.filter((feature) => feature.name !== name);
      if (level > 0 && name !== 'metadata.version')
        refusals.push(['REG-001', `a broker without ${name}`, 'UNSUPPORTED_VERSION', broker, { features }]);
    }
    await context.eachExample(refusals, async ([requirement, what, error, sender, changed]) => {
      const { errorCode, brokerEpoch } = await sender.register('first', changed);
      expect(requirement, errorCode, `error code for ${what}`).isError(error);
      expect(requirement, brokerEpoch, `broker epoch for ${what}`, 'other').equals(-1n);
      evidence('refused');
    });
    const { errorCode } = await broker.register('first');
    expect('REG-001', errorCode, 'error code of a valid registration').isError('NONE');
  },
});

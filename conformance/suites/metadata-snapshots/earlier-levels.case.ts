import { NOT_CONTROLLER } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { assignedTopic } from '../../testkit/admin/topics.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import {
  ControllerConnection,
  metadataFetch,
  observerId,
  untilQuorumLeader,
} from '../../testkit/cluster/controllers.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { fakeBrokerConfig, uuidOf } from '../../testkit/peers/fake-broker.ts';
import { FakeMetadataLog, metadataRecord } from '../../testkit/peers/fake-metadata-log.ts';
import type { Tree } from '../../wire/tree.ts';

const feature = 'metadata.version';
const features = [{ name: feature, minSupportedVersion: 1, maxSupportedVersion: 32_000 }];
const listeners = [{ name: 'CONTROLLER', host: '127.0.0.1', port: 9, securityProtocol: 0 }];
const [upgrade, safeDowngrade] = [1, 2];

/**
 * For each level of metadata.version: the version of RegisterBrokerRecord, that of PartitionRecord and
 * PartitionChangeRecord, and whether the level introduced records or fields, which forbids a downgrade from
 * it.
 */
const levels = [
  { level: 7, broker: 1, partition: 0, hasChanged: true },
  { level: 8, broker: 2, partition: 0, hasChanged: true },
  { level: 9, broker: 2, partition: 0, hasChanged: false },
  { level: 14, broker: 2, partition: 0, hasChanged: true },
  { level: 15, broker: 2, partition: 0, hasChanged: true },
  { level: 16, broker: 2, partition: 0, hasChanged: false },
  { level: 17, broker: 3, partition: 1, hasChanged: true },
  { level: 22, broker: 3, partition: 1, hasChanged: false },
  { level: 23, broker: 3, partition: 2, hasChanged: true },
] as const;

export default defineCase({
  id: 'metadata-snapshots/earlier-levels',
  why: 'A cluster keeps its metadata.version through an upgrade, so that nodes of the earlier release can read its records.',
  checks: ['FEA-004', 'FEA-006', 'FEA-007', 'REG-039'],
  since: '4.0',
  controllers: 1,
  config: fakeBrokerConfig,
  needs: ['dataDir', 'kill'],
  destructive: true,

  async run(context) {
    // Format the controller with the lowest level, and upgrade it step by step. At each level register a
    // broker, create a topic and fence the broker, and check the versions of the records in the metadata log.
    // Error 95 is INVALID_UPDATE_VERSION, and 35 is UNSUPPORTED_VERSION.
    const { client, expect } = context;
    const { clusterId = '' } = await client.call('Metadata', client.version('Metadata', 12), {
      topics: [],
    });
    const controller = await formatWith(context, levels[0].level);
    const ask = async (api: string, body: Tree): Promise<Tree> =>
      await client.eventually(
        async () => await controller.request(api, body),
        (answer) => firstErrorIn(answer) !== NOT_CONTROLLER,
      );
    const update = async (
      maxVersionLevel: number,
      upgradeType: number,
      validateOnly = false,
    ): Promise<number> =>
      firstErrorIn(
        await ask('UpdateFeatures', {
          timeoutMs: 30_000,
          featureUpdates: [{ feature, maxVersionLevel, upgradeType }],
          validateOnly,
        }),
      );

    const log = new FakeMetadataLog();
    await update(levels[0].level, upgrade, true); // It is answered when the first records are committed.
    await copyLog(context, controller, log);
    const first = log.records.find(({ name }) => name === 'FeatureLevelRecord')?.fields;
    expect('FEA-007', [first?.name, first?.featureLevel], 'first feature in the metadata log').equals([
      feature,
      levels[0].level,
    ]);
    for (const { level, broker, partition, hasChanged } of levels) {
      if (level > levels[0].level) {
        expect('FEA-006', await update(level, upgrade), `error code of the upgrade to ${level}`)
          .isError('NONE')
          .orStop();
        expect(
          'FEA-004',
          await update(level - 1, safeDowngrade, true),
          'error code of a downgrade by one level',
          'error',
        ).equals(hasChanged ? 95 : 0);
      }
      const incarnationId = uuidOf(`process ${level}`);
      const registered = await ask('ControllerRegistration', {
        controllerId: 71,
        incarnationId,
        listeners,
        features,
      });
      expect(
        'REG-039',
        registered.errorCode,
        `error code of ControllerRegistration at level ${level}`,
        'error',
      ).equals(level < 15 ? 35 : 0);

      const brokerId = 100 + level;
      const logDirs = [uuidOf(`directory ${level}`)];
      const { brokerEpoch = -1n } = await ask('BrokerRegistration', {
        brokerId,
        clusterId,
        incarnationId,
        listeners,
        features,
        rack: null,
        logDirs,
      });
      const heartbeat = { brokerId, brokerEpoch, currentMetadataOffset: brokerEpoch };
      await ask('BrokerHeartbeat', { ...heartbeat, wantFence: false });
      await ask('CreateTopics', {
        topics: [assignedTopic(`at-${level}`, [[0, [brokerId]]])],
        timeoutMs: 30_000,
      });
      await ask('BrokerHeartbeat', { ...heartbeat, wantFence: true });

      await copyLog(context, controller, log);
      const [ofBroker, created, changed] = [
        'RegisterBrokerRecord',
        'PartitionRecord',
        'PartitionChangeRecord',
      ].map((type) => log.records.findLast(({ name }) => name === type));
      expect(
        'FEA-006',
        { registerBroker: ofBroker?.version, partition: created?.version, partitionChange: changed?.version },
        `versions of the three records at level ${level}`,
      ).equals({ registerBroker: broker, partition, partitionChange: partition });
      expect('FEA-006', created?.fields.directories ?? [], 'directories of the partition').equals(
        partition > 0 ? logDirs : [],
      );
    }
  },
});

/** Starts the controller without a metadata log, on a directory that was formatted with this level. */
async function formatWith(context: CaseContext, featureLevel: number): Promise<ControllerConnection> {
  const { cluster } = context;
  const bootstrap = new FakeMetadataLog();
  const record = metadataRecord('FeatureLevelRecord', { name: feature, featureLevel });
  bootstrap.replaceBySnapshot({ epoch: 0, endOffset: 0n }, () => false, [record]);
  await cluster.stop(cluster.nodes[0]!, 'kill');
  await cluster.restart(cluster.controller!, 'kill', async (disk) => {
    for (const { name } of await disk.list('__cluster_metadata-0'))
      await disk.remove(`__cluster_metadata-0/${name}`);
    await disk.write('bootstrap.checkpoint', bootstrap.snapshot!.bytes);
  });
  return await ControllerConnection.open(context, (await untilQuorumLeader(context)).leader);
}

async function copyLog(
  context: CaseContext,
  controller: ControllerConnection,
  log: FakeMetadataLog,
): Promise<void> {
  const { epoch, highWatermark } = await untilQuorumLeader(context);
  const copy = async (): Promise<bigint> => {
    const position = {
      currentLeaderEpoch: epoch,
      fetchOffset: log.end.endOffset,
      lastFetchedEpoch: log.end.epoch,
    };
    const { records } =
      onlyPartition((await controller.call('Fetch', metadataFetch(observerId, position, {}))).responses) ??
      {};
    if (records instanceof Uint8Array) log.copy(records);
    return log.end.endOffset;
  };
  await context.client.waitFor(
    preparation('a copy of the metadata log'),
    copy,
    (end) => end >= highWatermark,
  );
}

/**
 * Fences and unfences three fake brokers, changes min.insync.replicas, and switches eligible leader replicas
 * (KIP-966) off and on. After each step DescribeTopicPartitions must show the expected `State`.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import {
  BROKER,
  changeConfigs,
  configSources,
  DELETE,
  describeConfigs,
  SET,
  TOPIC,
} from '../../testkit/admin/configs.ts';
import { errorOfElection } from '../../testkit/admin/elections.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';

/** The fake brokers. 0 is an id like any other. */
const [a, b, c] = [0, 71, 72];
const minIsr = 'min.insync.replicas';
const feature = 'eligible.leader.replicas.version';

type Ids = readonly number[];
type State = readonly [leader: number, isr: Ids, eligible: Ids, lastKnown: Ids];

export default defineCase({
  id: 'election/eligible-replicas',
  why: 'Electing a replica that is wrongly marked eligible loses records, and omitting an eligible one keeps the partition offline.',
  checks: ['ELE-004', 'ELE-020', 'ELE-029', 'ELE-030', 'ELE-031', 'FEA-001'],
  since: '4.1',
  apis: { DescribeTopicPartitions: 0, UpdateFeatures: 2 },
  controllers: 1,
  config: fakeBrokerConfig,
  destructive: true,
  mayDamage: true,

  async run(context) {
    const brokers = new Map<number, FakeBroker>();
    for (const id of [a, b, c]) brokers.set(id, await FakeBroker.join(context, id));
    const cluster = new FakeBrokers(context, brokers);
    await loseReplicas(context, cluster);
    await changeMinimum(context, cluster);
    await switchFeature(context, cluster);
  },
});

class FakeBrokers {
  readonly #context: CaseContext;
  readonly #brokers: ReadonlyMap<number, FakeBroker>;

  constructor(context: CaseContext, brokers: ReadonlyMap<number, FakeBroker>) {
    this.#context = context;
    this.#brokers = brokers;
  }

  broker(id: number): FakeBroker {
    return this.#brokers.get(id)!;
  }

  async fence(...ids: Ids): Promise<void> {
    for (const id of ids) await this.broker(id).heartbeat({ wantFence: true });
  }

  async unfence(...ids: Ids): Promise<void> {
    for (const id of ids) await this.broker(id).heartbeat();
  }

  async create(
    suffix: string,
    replicas: Ids,
    configs: Readonly<Record<string, string>> = { [minIsr]: '2' },
  ): Promise<string> {
    const topic = this.#context.topicName(suffix);
    await createOnBrokers(this.#context, topic, replicas, undefined, configs);
    return topic;
  }

  /** Waits until a broker shows this state of partition 0, and ends the case if it never does. */
  async expect(id: RequirementId, when: string, name: string, wanted: State): Promise<void> {
    const { client, expect } = this.#context;
    const look = async (): Promise<unknown> => {
      const body = { topics: [{ name }], responsePartitionLimit: 10, cursor: null };
      const row = onlyPartition((await client.call('DescribeTopicPartitions', 0, body)).topics) ?? {};
      return [
        row.leaderId,
        ...[row.isrNodes, row.eligibleLeaderReplicas, row.lastKnownElr].map((ids) => sortedIds(ids ?? [])),
      ];
    };
    const found = await client.eventually(look, (state) => JSON.stringify(state) === JSON.stringify(wanted));
    expect(id, found, `leader, ISR, eligible and last known leaders ${when}`, 'cluster-state')
      .equals(wanted)
      .orStop();
  }
}

async function loseReplicas({ client, expect }: CaseContext, cluster: FakeBrokers): Promise<void> {
  const topic = await cluster.create('three', [a, b, c]);
  const single = await cluster.create('single', [c], { [minIsr]: '3' });
  const topicId = await client.topicId(topic);
  const changeIsr = async (partitionEpoch: number, ids: Ids): Promise<unknown> => {
    const newIsrWithEpochs = ids.map((brokerId) => ({
      brokerId,
      brokerEpoch: cluster.broker(brokerId).epoch,
    }));
    return await cluster
      .broker(a)
      .alterPartition(topicId, { leaderEpoch: 0, partitionEpoch, newIsrWithEpochs });
  };
  // Each step has its description, its action, and then [leader, ISR, eligible replicas, last known ones].
  const steps: readonly (readonly [string, () => Promise<unknown>, State])[] = [
    ['the minimum is left', () => cluster.fence(c), [a, [a, b], [], []]],
    ['the leader removes its follower', () => changeIsr(1, [a]), [a, [a], [b], []]],
    ['the follower is in sync again', () => changeIsr(2, [a, b]), [a, [a, b], [], []]],
    ['the follower is fenced', () => cluster.fence(b), [a, [a], [b], []]],
    ['the leader is fenced', () => cluster.fence(a), [-1, [], [a, b], [a]]],
    ['a replica that is not eligible is back', () => cluster.unfence(c), [-1, [], [a, b], [a]]],
    ['an eligible replica is back', () => cluster.unfence(b), [b, [b], [a], []]],
    ['the other one is back', () => cluster.unfence(a), [b, [b], [a], []]],
    ['the leader is fenced beside an eligible replica', () => cluster.fence(b), [a, [a], [b], []]],
  ];
  for (const [what, step, wanted] of steps) {
    await step();
    await cluster.expect('ELE-029', `when ${what}`, topic, wanted);
  }
  await cluster.expect('ELE-029', 'of a partition with fewer replicas than the minimum', single, [
    c,
    [c],
    [],
    [],
  ]);
  expect(
    'ELE-020',
    await errorOfElection(client, topic, 'unclean'),
    'error code of an unclean election while 0 leads',
  ).isError('ELECTION_NOT_NEEDED');

  await cluster.fence(a);
  await errorOfElection(client, topic, 'unclean');
  await cluster.expect('ELE-029', 'after an unclean election', topic, [c, [c], [], []]);
  await cluster.unfence(a, b);
}

async function changeMinimum({ client, expect }: CaseContext, cluster: FakeBrokers): Promise<void> {
  const setMinimum = async (type: number, name: string, value: string): Promise<void> => {
    const codes = await changeConfigs(client, [[type, name, [[minIsr, SET, value]]]]);
    expect('ELE-030', codes, `error code of the minimum ${value} for ${name || 'all brokers'}`, 'error')
      .equals([NONE])
      .orStop();
  };
  await setMinimum(BROKER, '', '2');
  const own = await cluster.create('own', [a, b]);
  const other = await cluster.create('other', [a, b], {});
  await cluster.fence(b);
  await changeConfigs(client, [[TOPIC, other, [['retention.ms', SET, '1000000']]]]);
  await setMinimum(TOPIC, own, '1');
  await cluster.expect('ELE-030', 'after a change of its minimum', own, [a, [a], [], []]);
  await cluster.expect('ELE-030', 'of a topic with the minimum of all brokers', other, [a, [a], [b], []]);
  await setMinimum(BROKER, '', '1');
  await cluster.expect('ELE-030', 'after a change of that minimum', other, [a, [a], [], []]);
  await cluster.unfence(b);
}

async function switchFeature(context: CaseContext, cluster: FakeBrokers): Promise<void> {
  const { client, expect } = context;
  const node = String(context.cluster.nodes[0]);
  const update = async (maxVersionLevel: number, upgradeType: number): Promise<number> => {
    const body = { timeoutMs: 30_000, featureUpdates: [{ feature, maxVersionLevel, upgradeType }] };
    return firstErrorIn(await client.call('UpdateFeatures', 2, body));
  };
  const [upgrade, downgrade] = [1, 2];
  await independently(context, async () => {
    expect('FEA-001', await update(-1, downgrade), 'error code for a negative level').isError(
      'INVALID_UPDATE_VERSION',
    );
  });
  await independently(context, async () => {
    expect('FEA-001', await update(1, 9), 'error code for an unknown upgrade type').isError(
      'INVALID_UPDATE_VERSION',
    );
  });
  expect('ELE-031', await update(0, downgrade), 'error code when the feature is switched off')
    .isError('NONE')
    .orStop();
  const changes = [
    [BROKER, node, [[minIsr, SET, '3']]],
    [BROKER, '', [[minIsr, DELETE, null]]],
  ] as const;
  expect(
    'ELE-031',
    await changeConfigs(client, changes),
    'error codes of a minimum for one broker, and of none for all',
    'error',
  )
    .equals([NONE, NONE])
    .orStop();
  const topic = await cluster.create('without', [a, b]);
  await cluster.fence(b);
  await cluster.expect('ELE-031', 'without the feature', topic, [a, [a], [], []]);
  await cluster.fence(a);
  await cluster.expect('ELE-004', 'when the last replica is fenced', topic, [-1, [a], [], []]);

  const old = await FakeBroker.open(context, 73);
  await old.register('first', { features: old.features.filter(({ name }) => name !== feature) });
  expect('FEA-001', await update(1, upgrade), 'error code while a broker lacks the feature').isError(
    'INVALID_UPDATE_VERSION',
  );
  await old.request('UnregisterBroker', { brokerId: old.id });
  expect('ELE-031', await update(1, upgrade), 'error code when the feature is switched on')
    .isError('NONE')
    .orStop();
  const inForce = await client.eventually(
    async () => (await describeConfigs(client, BROKER, node, [minIsr])).get(minIsr),
    (entry) => entry?.configSource === configSources.clusterDefault && entry.value === '1',
    { onlyFor: 'ELE-031' },
  );
  expect('ELE-031', [inForce?.value, inForce?.configSource], 'minimum of the broker and its source').equals([
    '1',
    configSources.clusterDefault,
  ]);
}

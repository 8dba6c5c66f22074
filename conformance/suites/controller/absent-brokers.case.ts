/**
 * Creates topics and partitions while one broker is fenced and another is shutting down. The fenced broker
 * may get a replica, but neither of them may lead a new partition or be in its ISR.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { assignedTopic, newTopic } from '../../testkit/admin/topics.ts';
import { chooseRoles } from '../../testkit/cluster/held-followers.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { listedBrokers, partitionState, sortedIds } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import type { Tree } from '../../wire/tree.ts';

const [serving, fenced, stopping] = [71, 72, 73];
const partitions = 4;

export default defineCase({
  id: 'controller/absent-brokers',
  why: 'A new partition needs a leader at once, also while brokers are down or about to stop.',
  checks: ['TOP-050', 'TOP-051'],
  controllers: 1,
  config: fakeBrokerConfig,
  needs: ['restart'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const broker = await FakeBroker.join(context, serving);
    await (await FakeBroker.open(context, fenced)).register('first');
    const leaving = await FakeBroker.join(context, stopping);
    const grown = topicName('grown');
    const notGrown = topicName('not-grown');
    for (const topic of [grown, notGrown]) await createOnBrokers(context, topic, [stopping, serving]);
    await leaving.heartbeat({ wantShutDown: true });

    const create = async (topic: Tree): Promise<number> =>
      firstErrorIn(await broker.call('CreateTopics', { topics: [topic], timeoutMs: 30_000 }));
    const grow = async (name: string, brokerIds: readonly number[]): Promise<number> => {
      const topics = [{ name, count: 2, assignments: [{ brokerIds }] }];
      return firstErrorIn(await broker.call('CreatePartitions', { topics, timeoutMs: 30_000 }));
    };
    const stateOf = async (topic: string, partition: number) =>
      await client.eventually(
        async () => await partitionState(client, topic, { partition }),
        ({ replicas }) => replicas.length > 0,
      );

    // The controller places replicas on a fenced broker only if it must, and never on a stopping one.
    const unfenced = sortedIds([...cluster.nodes, serving]);
    await context.eachExample([unfenced, sortedIds([...unfenced, fenced])], async (wanted) => {
      const topic = topicName(`of-${wanted.length}`);
      const errorCode = await create(
        newTopic(topic, { numPartitions: partitions, replicationFactor: wanted.length }),
      );
      expect('TOP-050', errorCode, `error code for ${wanted.length} replicas`).isError('NONE');
      if (errorCode !== NONE) return;
      for (let partition = 0; partition < partitions; partition++) {
        const { replicas, isr, leader } = await stateOf(topic, partition);
        expect(
          'TOP-050',
          { replicas: sortedIds(replicas), isr, leader },
          'replicas, ISR and leader',
          'cluster-state',
        ).equals({ replicas: wanted, isr: unfenced, leader: replicas[0] });
      }
    });
    await independently(context, async () => {
      const all = newTopic(topicName('all'), { replicationFactor: unfenced.length + 2 });
      expect('TOP-050', await create(all), 'error code if the stopping broker is needed').isError(
        'INVALID_REPLICATION_FACTOR',
      );
    });

    // A manual assignment needs an active broker in each partition, and partitions of one size.
    const refusals = [
      [
        'a topic on a fenced broker',
        async () => await create(assignedTopic(topicName('fenced'), [[0, [fenced]]])),
      ],
      [
        'a topic on a stopping broker',
        async () =>
          await create(
            assignedTopic(topicName('stopping'), [
              [0, [serving]],
              [1, [stopping]],
            ]),
          ),
      ],
      [
        'partitions of two sizes',
        async () =>
          await create(
            assignedTopic(topicName('two-sizes'), [
              [0, [serving]],
              [1, [serving, node]],
            ]),
          ),
      ],
      ['a further partition on both', async () => await grow(notGrown, [fenced, stopping])],
    ] as const;
    await context.eachExample(refusals, async ([what, send]) => {
      expect('TOP-051', await send(), `error code for ${what}`).isError('INVALID_REPLICA_ASSIGNMENT');
    });

    const manual = topicName('manual');
    const codes = [
      await create(assignedTopic(manual, [[0, [stopping, serving]]])),
      await grow(grown, [fenced, serving]),
    ];
    expect('TOP-051', codes, 'error codes with one active broker', 'error').equals([NONE, NONE]).orStop();
    for (const { leader, isr } of [await stateOf(manual, 0), await stateOf(grown, 1)])
      expect('TOP-051', [leader, isr], 'leader and ISR', 'cluster-state').equals([serving, [serving]]);

    // Without any active broker no topic can be created.
    for (const brokerId of cluster.nodes) {
      await cluster.stop(brokerId, 'clean');
      await broker.call('UnregisterBroker', { brokerId });
    }
    await broker.heartbeat({ wantFence: true });
    expect('TOP-050', await create(newTopic(topicName('none'))), 'error code if no broker is active').isError(
      'INVALID_REPLICATION_FACTOR',
    );
  },

  fallback: {
    cannotMeet: ['TOP-050'],
    checks: ['TOP-050'],
    nodes: 3,
    needs: ['kill'],
    destructive: true,

    async run(context) {
      const { client, cluster, expect, topicName } = context;
      const [, , killed] = await chooseRoles(context);
      await cluster.stop(killed, 'kill');
      await client.waitFor(
        promised('REG-005', 'Metadata without the killed broker'),
        async () => await listedBrokers(client),
        (ids) => !ids.includes(killed),
      );
      const topics = [newTopic(topicName(), { replicationFactor: cluster.nodes.length })];
      const response = await client.call('CreateTopics', { topics, timeoutMs: 30_000 });
      expect('TOP-050', firstErrorIn(response), 'error code if the fenced broker is needed').isError('NONE');
    },
  },
});

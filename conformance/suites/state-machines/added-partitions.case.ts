import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import { createTopicByZnode } from '../../testkit/cluster/zk-topics.ts';
import { joinFakeBroker, storedReplicas } from '../../testkit/peers/fake-zk-brokers.ts';
import { errorOfGrowth } from './placing.ts';

const count = 10;

/**
 * Returns the replicas that Kafka chooses for the partitions from number `before` on. `ids` are the sorted
 * live brokers, and `first` the replicas of partition 0. The first replicas go round the brokers, and the
 * distance to the followers shifts by one with each full round.
 */
function placed(ids: readonly number[], first: readonly number[], before: number): number[][] {
  const start = Math.max(
    0,
    ids.findIndex((id) => id >= first[0]!),
  );
  const partitions: number[][] = [];
  for (let partition = before, shift = start; partition < count; partition++) {
    if (partition % ids.length === 0) shift += 1;
    const distances = first.map((_, at) => (at === 0 ? 0 : 1 + ((shift + at - 1) % (ids.length - 1))));
    partitions.push(distances.map((distance) => ids[(start + partition + distance) % ids.length]!));
  }
  return partitions;
}

export default defineCase({
  id: 'state-machines/added-partitions',
  why: 'A topic that grows by one partition at a time must not get all its leaders on one broker.',
  checks: ['STM-024', 'TOP-031'],
  needs: ['zookeeper', 'listen'],
  apis: { CreatePartitions: 0 },
  destructive: true,

  async run(context) {
    // Register three fake brokers in ZooKeeper, and grow topics to ten partitions. The new partitions must
    // continue the placement of partition 0, even if its broker (902, 999) is not live. Explicit assignments
    // with another number of replicas, or with a broker twice, are refused.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    // The order of the registrations is not that of the ids.
    const { zookeeper } = await joinFakeBroker(context, 905);
    for (const id of [901, 903]) await joinFakeBroker(context, id);
    const ids = sortedIds([...cluster.nodes, 901, 903, 905]);
    const rows: readonly (readonly [first: readonly number[], before: number])[] = [
      [[node], 1],
      [[901, 905], 1],
      [[905, 903, 901], 4],
      [[903, 901, 905], 5],
      [[902, 901], 3],
      [[999, 901], 2],
    ];
    await context.eachExample(rows.entries(), async ([at, [first, before]]) => {
      const topic = topicName(String(at));
      const existing = Array.from({ length: before }, (_, partition) => (partition === 0 ? first : [903]));
      await createTopicByZnode({ client, zookeeper }, topic, existing);
      const what = `${before} partitions, of which the first is on ${first.join(', ')}`;
      expect('STM-024', await errorOfGrowth(client, topic, count), `error code after ${what}`).isError(
        'NONE',
      );
      expect('STM-024', await storedReplicas(zookeeper, topic), `replicas after ${what}`).equals([
        ...existing,
        ...placed(ids, first, before),
      ]);
    });

    const name = topicName('assigned');
    await createTopicByZnode({ client, zookeeper }, name, [[901, 903]]);
    await context.eachExample([[901], [901, 903, 905], [901, 901]], async (brokerIds) => {
      const body = {
        topics: [{ name, count: 2, assignments: [{ brokerIds }] }],
        timeoutMs: 30_000,
        validateOnly: false,
      };
      const answer = await invalidRequest(
        'TOP-031',
        'CreatePartitions',
        client.call('CreatePartitions', body),
      );
      expect(
        'TOP-031',
        firstErrorIn(answer),
        `error code for ${brokerIds.join(', ')} in a topic with two replicas`,
      ).isError('INVALID_REPLICA_ASSIGNMENT');
    });
  },
});

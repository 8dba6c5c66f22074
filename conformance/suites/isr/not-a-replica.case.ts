import { defineCase } from '../../case.ts';
import { untilLeaderKnown } from '../../testkit/cluster/replicas.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'isr/not-a-replica',
  why: 'After a reassignment clients still contact the former replicas.',
  checks: ['ISR-023'],
  nodes: 2,

  async run({ client, cluster, expect, topicName, canCheck }) {
    const [leader, other] = cluster.nodes as [number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: [leader] });
    const connection = await client.connect(other);
    await untilLeaderKnown(client, connection, topic, leader);

    const bytes = batch(records(1, await wallClock(client), 'a'));
    const produced = await client.produce(topic, 0, bytes, { connection });
    const fetched = await client.fetch(topic, 0, 0n, { connection, maxWaitMs: 0 });
    const partition = { partitionIndex: 0, currentLeaderEpoch: -1, timestamp: -1n };
    const listed = await connection.call('ListOffsets', client.version('ListOffsets', 7), {
      replicaId: -1,
      isolationLevel: 0,
      topics: [{ name: topic, partitions: [partition] }],
    });
    const described =
      canCheck({ DescribeProducers: 0 }) &&
      (await connection.call('DescribeProducers', 0, {
        topics: [{ name: topic, partitionIndexes: [0] }],
      }));

    const answers = {
      Produce: produced.errorCode,
      Fetch: fetched.errorCode,
      ListOffsets: listed.topics[0]?.partitions[0]?.errorCode,
      ...(described && { DescribeProducers: described.topics[0]?.partitions[0]?.errorCode }),
    };
    for (const [api, errorCode] of Object.entries(answers))
      expect('ISR-023', errorCode, `error code of ${api}`).isError('NOT_LEADER_OR_FOLLOWER');
  },
});

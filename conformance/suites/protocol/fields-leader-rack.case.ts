import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { expectFields, onlyValues } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-leader-rack',
  why: 'A client replaces its metadata for a broker with the leader hint, including the rack that it uses to choose replicas.',
  checks: ['RSP-009'],
  nodes: 2,
  apis: { Produce: 10, Fetch: 16 },

  async run(context) {
    // Send Produce and Fetch to a follower. If its errors name the leader, they must have the rack that
    // Metadata gives.
    const { client, cluster, topicName } = context;
    const [leader, follower] = cluster.nodes as [number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: [leader, follower] });
    const { brokers } = await client.call('Metadata', client.version('Metadata', 12), { topics: [] });
    const rack = brokers.find(({ nodeId }) => nodeId === leader)?.rack ?? null;
    const expected = { 'nodeEndpoints.rack': onlyValues(rack) };

    const connection = await client.connect(follower);
    const partitionData = [{ index: 0, records: batch(records(1, await wallClock(client))) }];
    const body = { acks: -1, timeoutMs: 30_000, topicData: [{ name: topic, partitionData }] };
    const version = client.version('Produce', 12);
    expectFields(
      context,
      'RSP-009',
      ['Produce', version],
      await connection.call('Produce', version, body),
      expected,
    );

    // A follower serves consumers, and refuses replicas.
    const partitions = [{ partition: 0, fetchOffset: 0n, partitionMaxBytes: 1_024 }];
    const fetch = {
      replicaState: { replicaId: leader, replicaEpoch: -1n },
      topics: [{ topicId: await client.topicId(topic), partitions }],
    };
    expectFields(context, 'RSP-009', ['Fetch', 16], await connection.call('Fetch', 16, fetch), expected);
  },
});

import { defineCase } from '../../case.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch/not-a-replica',
  why: 'The leader must not count a broker that is not a replica as one.',
  checks: ['FET-028'],
  axes: { version: { api: 'Fetch', from: 4, to: 14 } },

  async run({ client, expect, axis, topicName }) {
    const topic = topicName();
    const { topicId } = await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 1, recordsEach: 2 });
    const version = Number(axis.version);
    const body = fetchBody(version, { topic, id: topicId, partition: 0, offset: 0n, maxWaitMs: 0 });
    const result = readFetch(await client.call('Fetch', version, { ...body, replicaId: 4_711 }));
    expect('FET-028', result.errorCode, 'error code').isOneOfErrors([
      'NOT_LEADER_OR_FOLLOWER',
      'UNKNOWN_LEADER_EPOCH',
    ]);
    expect('FET-028', result.records.length, 'bytes of records').equals(0);
  },
});

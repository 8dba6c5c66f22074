import { defineCase } from '../../case.ts';
import { openFetchSession } from '../../testkit/records/fetch-session.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch-sessions/busy-partition-last',
  why: 'One busy partition must not keep a consumer from reading the others.',
  checks: ['FSN-019'],
  apis: { Fetch: 7 },

  async run({ client, expect, topicName, untestable }) {
    // Three partitions have records, and max_bytes leaves room for one batch. The responses of a session must
    // serve the partitions in turn.
    const topics = [topicName('a'), topicName('b'), topicName('c')];
    for (const topic of topics) {
      await client.createTopic(topic);
      await fillPartition(client, topic, { batches: 2, recordsEach: 1 });
    }
    const read = topics.map((topic) => ({ topic, offset: 0n }));
    const session = await openFetchSession(client, untestable, { read, maxBytes: 1 });
    const withRecords = (response: typeof session.opening) =>
      [...response.partitions].filter(([, { offsets }]) => offsets.length > 0).map(([key]) => key);
    expect('FSN-019', withRecords(session.opening), 'partitions with records').equals([`${topics[0]}-0`]);
    // The first request of a session has no order before it, so its first partition is first again.
    for (const topic of [topics[0], topics[1], topics[2]]) {
      const response = await session.fetch({ maxBytes: 1 });
      expect('FSN-019', withRecords(response), 'partitions with records').equals([`${topic}-0`]);
    }
    await session.close();
  },
});

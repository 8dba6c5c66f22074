import { defineCase } from '../../case.ts';
import { openFetchSession } from '../../testkit/records/fetch-session.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch-sessions/topic-created-later',
  why: 'A broker can learn of a new topic later than its clients.',
  checks: ['FSN-013'],
  apis: { Fetch: 7 },
  minEvidence: { records: 1 },

  async run({ client, expect, evidence, topicName, untestable }) {
    const [known, later] = [topicName('known'), topicName('later')];
    await client.createTopic(known);
    const read = [known, later].map((topic) => ({ topic, offset: 0n }));
    const session = await openFetchSession(client, untestable, { read });
    expect('FSN-013', session.opening.partitions.get(`${later}-0`)?.errorCode, 'error code').isError(
      'UNKNOWN_TOPIC_OR_PARTITION',
    );
    await client.createTopic(later);
    await fillPartition(client, later, { batches: 1, recordsEach: 1 });
    const next = await session.fetch();
    expect(
      'FSN-013',
      next.partitions.get(`${later}-0`)?.offsets,
      'offsets in the new topic',
      'records',
    ).equals([0n]);
    evidence('records', next.partitions.get(`${later}-0`)?.offsets.length ?? 0);
    await session.close();
  },
});

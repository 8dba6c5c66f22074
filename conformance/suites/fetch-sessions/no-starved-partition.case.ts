import { defineCase } from '../../case.ts';
import { createLedTogether } from '../../testkit/cluster/one-leader.ts';
import { openFetchSession } from '../../testkit/records/fetch-session.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

/** A broker that serves a random partition each time fails in fewer than one of a billion runs. */
const mostFetches = 40;

export default defineCase({
  id: 'fetch-sessions/no-starved-partition',
  why: 'A partition that always has new records must not keep a consumer from reading the others.',
  checks: ['FSN-026'],
  apis: { Fetch: 7 },

  async run(context) {
    // Two partitions always have new records, and max_bytes leaves room for one batch. Each must be served
    // sooner or later.
    const { client, expect, untestable } = context;
    const topics = await createLedTogether(context, ['a', 'b']);
    for (const topic of topics) {
      await fillPartition(client, topic, { batches: 2, recordsEach: 1 });
    }
    const read = topics.map((topic) => ({ topic, offset: 0n }));
    const session = await openFetchSession(client, untestable, { read, maxBytes: 1 });
    const starved = new Set(topics);
    let served = read;
    for (let count = 0; count < mostFetches && starved.size > 0; count++) {
      // As clients do, a request lists only the partitions whose offset has changed.
      const { partitions } = await session.fetch({ read: served, maxBytes: 1 });
      served = read.filter(({ topic }) => partitions.get(`${topic}-0`)?.offsets.length);
      if (served.length > 1) untestable('max_bytes does not limit a response to one partition');
      for (const position of served) {
        starved.delete(position.topic);
        position.offset++;
        await fillPartition(client, position.topic, { batches: 1, recordsEach: 1 });
      }
    }
    expect('FSN-026', [...starved], `topics without records in ${mostFetches} responses`).equals([]);
    await session.close();
  },
});

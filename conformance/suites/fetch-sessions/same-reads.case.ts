import { defineCase } from '../../case.ts';
import { createLedTogether } from '../../testkit/cluster/one-leader.ts';
import { fetchInSession, openFetchSession, type ReadPartition } from '../../testkit/records/fetch-session.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

const comparisons = 20;
/** In the first steps a batch is written each time, later in about half of them. */
const writes = 10;

export default defineCase({
  id: 'fetch-sessions/same-reads',
  why: 'A client that keeps the last state of each partition sees the same data with or without a session.',
  checks: ['FSN-005', 'FSN-007'],
  apis: { Fetch: 7 },
  minEvidence: { comparisons, recordsRead: writes },

  async run(context) {
    // Append random batches to three topics, and fetch after each step with and without a session. The
    // incremental responses, merged into `known`, must equal the full response.
    const { client, expect, evidence, random, untestable } = context;
    const topics = await createLedTogether(context, ['a', 'b', 'c']);
    const nextOffsets = new Map(topics.map((topic) => [topic, 0n]));
    const read = () => [...nextOffsets].map(([topic, offset]) => ({ topic, offset }));
    const session = await openFetchSession(client, untestable, { read: read() });
    const known = new Map<string, ReadPartition>(session.opening.partitions);
    let changed: string[] = [];
    for (let i = 0; i < comparisons; i++) {
      if (i < writes || random(2) === 0)
        await fillPartition(client, topics[random(3)]!, { batches: 1, recordsEach: 1 + random(3) });
      const sessionless = await fetchInSession(client, { id: 0, epoch: -1 }, { read: read() });
      const response = await session.fetch({ read: read().filter(({ topic }) => changed.includes(topic)) });
      for (const [key, { offsets, ...rest }] of known) known.set(key, { ...rest, offsets: [] });
      for (const [key, partition] of response.partitions) known.set(key, partition);
      const sorted = (state: ReadonlyMap<string, ReadPartition>) => [...state].sort();
      expect('FSN-005', sorted(known), 'partitions with a session').equals(sorted(sessionless.partitions));
      evidence('comparisons');
      changed = topics.filter((topic) => (known.get(`${topic}-0`)?.offsets.length ?? 0) > 0);
      for (const topic of changed) {
        const last = known.get(`${topic}-0`)!.offsets.at(-1)!;
        evidence('recordsRead', Number(last + 1n - nextOffsets.get(topic)!));
        nextOffsets.set(topic, last + 1n);
      }
      expect('FSN-007', response.errorCode, 'error code').isError('NONE');
    }
    await session.close();
  },
});

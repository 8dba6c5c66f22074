import { defineCase } from '../../case.ts';
import { createWithOneLeader } from '../../testkit/cluster/one-leader.ts';
import { fetchedPartitions, fetchRequestFor, fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch/no-room-left',
  why: 'A read without records has no range of offsets in which to look for aborted transactions.',
  checks: ['FET-044', 'FET-005'],
  apis: { Fetch: 4 },
  axes: { isolationLevel: [0, 1] },
  minEvidence: { fullResponses: 1 },

  async run(context) {
    // Fetch two partitions with a max_bytes that the first one uses up. The second must have neither records
    // nor an error.
    const { client, expect, axis, evidence, topicName, eachExample } = context;
    const name = topicName();
    const { topicId: id, others } = await createWithOneLeader(context, name, 2);
    const other = others[0]!;
    const [sent] = await fillPartition(client, name, { batches: 1, recordsEach: 2, valueBytes: 300 });
    await client.store(name, other, sent!);
    const version = client.version('Fetch', 12);
    const asked = [0, other].map((index) => ({ index, offset: 0n, maxBytes: 1_000_000 }));
    await eachExample([1, sent!.length], async (maxBytes) => {
      const body = fetchRequestFor(version, { name, id }, asked, { maxBytes });
      const rows = fetchedPartitions(
        await client.call('Fetch', version, { ...body, isolationLevel: Number(axis.isolationLevel) }),
      );
      // A broker that ignores max_bytes never runs out of room.
      const isVacuous = Boolean(rows.get(other)?.records?.length);
      expect('FET-044', rows.get(other)?.errorCode, 'error code of the second partition', {
        isVacuous,
      }).isError('NONE');
      if ((rows.get(0)?.records?.length ?? 0) < maxBytes) return;
      evidence('fullResponses');
      expect(
        'FET-005',
        rows.get(other)?.records?.length ?? 0,
        'bytes of the second partition',
        'detail',
      ).atMost(0);
    });
  },
});

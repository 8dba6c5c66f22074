import { defineCase } from '../../case.ts';
import { createWithOneLeader } from '../../testkit/cluster/one-leader.ts';
import { contents } from '../../testkit/records/batches.ts';
import { fetchedPartitions, fetchRequestFor, fillPartition } from '../../testkit/records/fetches.ts';
import { parseBatches } from '../../wire/batch.ts';

/** Less than a batch, a few batches and a part of the next, and more than the log. */
const sizes = [200, 2_500, 100_000];
const maxWaitMs = 10_000;

const combinations = [1, ...sizes].flatMap((minBytes) =>
  sizes.flatMap((maxBytes) => sizes.map((partitionMaxBytes) => ({ minBytes, maxBytes, partitionMaxBytes }))),
);

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

export default defineCase({
  id: 'fetch/limits-in-pairs',
  why: 'Users set min_bytes, max_bytes and partition_max_bytes independently, so any of them can be the lowest.',
  checks: ['FET-004', 'FET-005', 'FET-015', 'FET-049'],
  apis: { Fetch: 4 },

  async run(context) {
    // Fetch two partitions with every combination of the three limits. The response must begin with the first
    // batch, keep the limits otherwise, and not wait if enough bytes are available.
    const { client, expect, topicName } = context;
    const name = topicName();
    const { topicId: id, others } = await createWithOneLeader(context, name, 2);
    const indexes = [0, others[0]!];
    const sent = await fillPartition(client, name, { batches: 6, recordsEach: 2, valueBytes: 300 });
    for (const bytes of sent) await client.store(name, others[0]!, bytes);
    const log = await client.fetchAll(name, 0);
    const [records, logBytes] = [contents(log), sum(log.map(({ bytes }) => bytes.length))];
    const version = client.version('Fetch', 12);

    // After one needless wait the other requests get a short max_wait_ms, to save time.
    let hasWaited = false;
    await context.eachExample(combinations, async ({ minBytes, maxBytes, partitionMaxBytes }) => {
      const what = `with min_bytes ${minBytes}, max_bytes ${maxBytes} and partition_max_bytes ${partitionMaxBytes}`;
      const available = indexes.length * Math.min(logBytes, partitionMaxBytes);
      const isReady = available >= Math.min(minBytes, maxBytes) && !hasWaited;
      const asked = indexes.map((index) => ({ index, offset: 0n, maxBytes: partitionMaxBytes }));
      const limits = { minBytes, maxBytes, maxWaitMs: isReady ? maxWaitMs : 100 };

      const began = (await client.now()).monotonicMs;
      const rows = fetchedPartitions(
        await client.call('Fetch', version, fetchRequestFor(version, { name, id }, asked, limits)),
      );
      const elapsedMs = (await client.now()).monotonicMs - began;
      if (isReady)
        hasWaited = !expect('FET-049', elapsedMs, `milliseconds ${what}`, {
          compares: 'duration',
          consequence: 'timing',
        }).atMost(0.9 * maxWaitMs).passed;

      const parts = indexes.map((index) => rows.get(index)?.records ?? new Uint8Array(0));
      const [first] = parseBatches(parts[0]!, { tolerant: true });
      if (!expect('FET-004', first?.baseOffset, `first batch ${what}`, 'records').equals(0n).passed) return;
      const bytes = parts.map(({ length }) => length);
      const room = (limit: number): number => Math.max(limit, first!.bytes.length);
      expect('FET-005', sum(bytes), `bytes ${what}`, 'detail').atMost(room(maxBytes));
      expect('FET-005', Math.max(...bytes), `bytes of a partition ${what}`, 'detail').atMost(
        room(partitionMaxBytes),
      );
      for (const part of parts) {
        const found = contents(parseBatches(part, { tolerant: true }));
        expect('FET-015', found, `records ${what}`).equals(records.slice(0, found.length));
      }
    });
  },
});

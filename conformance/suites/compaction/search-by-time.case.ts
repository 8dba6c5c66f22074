import { defineCase } from '../../case.ts';
import { wallClock } from '../support/refusal.ts';
import { Table } from './table.ts';

/** The timestamps of each batch, in tens of milliseconds after the first. They do not always rise. */
const batches = [
  [0, 1, 2],
  [5, 3, 4],
  [6, 7, 12],
  [8, 9, 10],
  [11, 15, 13],
  [14, 16, 17],
  [18, 20, 19],
];

export default defineCase({
  id: 'compaction/search-by-time',
  why: 'A consumer that starts at a time must not miss a record because its segment was cleaned.',
  checks: ['CMP-033', 'CMP-019'],
  waitsFor: ['compaction'],

  async run(context) {
    const { client, expect, topicName } = context;
    const table = await Table.create(context, topicName(), { 'index.interval.bytes': '1' });
    const first = (await wallClock(client)) - 60_000n;
    const timeOf = (step: number): bigint => first + 10n * BigInt(step);
    const send = async (steps: readonly number[], value: (step: number) => string | null): Promise<bigint> =>
      await table.sendRecords(
        steps.map((step) => ({ key: `k${step}`, value: value(step), timestamp: timeOf(step) })),
      );
    for (const [at, steps] of batches.entries()) {
      // The batch of a tombstone gets another base timestamp.
      await send(steps, (step) => (step === 9 ? null : 'first'));
      if (at === 3) await table.close(first);
    }

    // First, last and latest records of batches are replaced, and a whole batch.
    for (const [round, replaced] of [
      [0, 5, 12, 14, 16, 17],
      [1, 2, 8, 15, 19],
    ].entries()) {
      const timestamp = timeOf(21 + round);
      await table.sendRecords(replaced.map((step) => ({ key: `k${step}`, value: 'second', timestamp })));
      await table.close(timestamp);
      const left = await table.cleaned('CMP-019', `remaining offsets after round ${round + 1}`);
      if (left.some(({ records }) => records.length === 0))
        context.untestable('cleaning has left a batch without records');
      const { survivors } = table;
      for (let step = 0; step <= 23; step++) {
        const wanted = survivors.find((one) => one.timestamp >= timeOf(step));
        const { errorCode, offset, timestamp: found } = await client.listOffset(table.topic, 0, timeOf(step));
        const what = `error code, offset and timestamp for ${10 * step} ms after the first record, after round ${round + 1}`;
        expect('CMP-033', [errorCode, offset, found], what).equals([
          0,
          wanted?.offset ?? -1n,
          wanted?.timestamp ?? -1n,
        ]);
      }
    }
  },
});

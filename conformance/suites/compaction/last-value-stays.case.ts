/**
 * Writes a few keys many times, deletes some, and waits for the cleaner; all this three times. Of each key
 * only the last record remains, unchanged and at its offset. The ends of the log do not move.
 */
import { type CaseContext, defineCase } from '../../case.ts';
import { CompactedTopic } from '../../testkit/records/compacted-topic.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'compaction/last-value-stays',
  why: 'After cleaning, the last record of every key is still there, unchanged and at its offset.',
  checks: ['CMP-001', 'CMP-002', 'CMP-019'],
  waitsFor: ['compaction'],
  minEvidence: { rounds: 3, removed: 100 },

  async run(context) {
    const log = await CompactedTopic.create(context, context.topicName());
    for (let round = 1; round <= 3; round++) {
      await writeKeys(log, round);
      // The cleaner leaves the active segment alone.
      await log.closeSegment();
      await expectLastValues(context, log, `after round ${round}`);
      await expectSameEnds(context, log, `after round ${round}`);
      context.evidence('rounds');
    }
    context.evidence('removed', log.sent.length - log.survivors.length);
  },
});

/**
 * Writes eight batches that repeat the keys `k0`, `k1` and so on. Then it deletes one of them, and a new key.
 */
async function writeKeys(log: CompactedTopic, round: number): Promise<void> {
  for (let batch = 0; batch < 8; batch++) {
    const keyOf = (index: number): string => `k${index % (7 + batch)}`;
    const valueAt = (index: number): string => `${round}.${batch}-${index}-`.padEnd(40, 'v');
    await log.send(Array.from({ length: 10 }, (_, index) => [keyOf(index), valueAt(index)]));
  }
  await log.send([
    [`gone${round}`, 'here'],
    [`k${round}`, null],
  ]);
  await log.send([[`gone${round}`, null]]);
}

/** Waits for the cleaner, and compares the remaining records with those that were sent. */
async function expectLastValues({ expect }: CaseContext, log: CompactedTopic, when: string): Promise<void> {
  const { records } = await log.untilCleaned();
  const offsets = records.map(({ offset }) => offset);
  // The last record of each key in the closed segments remains, and so does the active segment. A tombstone
  // that is removed too early violates another requirement.
  const early = log.reportEarlyTombstones(log.survivors, records);
  const expected = log.survivors.map(({ offset }) => offset).filter((offset) => !early.includes(offset));
  const isCleaned = offsets.length <= expected.length;

  // Changed or lost records come first, because they explain other offsets.
  if (isCleaned) {
    const sent = offsets.map((offset) => log.sent.findLast((record) => record.offset === offset));
    expect('CMP-002', records, `records ${when}, against what was sent`).equals(sent);
    const ascending = [...new Set(offsets)].sort((one, other) => Number(one - other));
    expect('CMP-002', offsets, `offsets ${when}`, 'offset').equals(ascending);
    const what = `offsets of last values that are missing or wrong ${when}`;
    expect('CMP-001', log.lostIn(records), what, { compares: 'lost-records', key: 'last-values' }).equals([]);
  }

  const meaning = { compares: 'cleaned-log', key: 'remaining' } as const;
  const remaining = expect('CMP-019', offsets, `remaining offsets ${when}`, meaning).equals(expected);
  // The next round would only wait again.
  if (!isCleaned) remaining.orStop();
}

/** The log still begins at 0, and ends behind the last record that was sent. */
async function expectSameEnds(
  { client, expect }: CaseContext,
  log: CompactedTopic,
  when: string,
): Promise<void> {
  const end = BigInt(log.sent.length);
  const { highWatermark, lastStableOffset } = await client.fetch(log.topic, 0, end, { maxWaitMs: 0 });
  expect('CMP-002', highWatermark, `highWatermark ${when}`).equals(end);
  expect('CMP-002', lastStableOffset, `lastStableOffset ${when}`).equals(end);

  const earliest = await client.listOffset(log.topic, 0, offsetSpec.earliest);
  const latest = await client.listOffset(log.topic, 0, offsetSpec.latest);
  expect('CMP-002', [earliest.offset, latest.offset], `log start and log end offset ${when}`).equals([
    0n,
    end,
  ]);
}

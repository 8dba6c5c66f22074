import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import {
  CompactedTopic,
  dataRecords,
  keyedRows,
  recordOffsets,
} from '../../testkit/records/compacted-topic.ts';

const hourMs = 3_600_000n;

export default defineCase({
  id: 'compaction/too-new',
  why: 'Recent records stay, and so do the older ones that they would replace.',
  checks: ['CMP-003'],
  waitsFor: ['compaction'],
  minEvidence: { cleaned: 2 },

  async run(context) {
    // With min.compaction.lag.ms of an hour, old records are cleaned among themselves, but young records
    // neither go nor replace old ones. The active segment of another topic is not cleaned either.
    const { client, expect, evidence, topicName } = context;
    const aged = await CompactedTopic.create(context, topicName('aged'), {
      'min.compaction.lag.ms': String(hourMs),
    });
    const now = await wallClock(client);
    const old = (key: string, at: number) => ({
      key,
      value: `old-${at}`.padEnd(700, 'o'),
      timestamp: now - 3n * hourMs + BigInt(at),
    });
    for (let at = 0; at < 8; at++) await aged.sendRecords([old('a', at), old('b', at)]);
    await aged.closeSegment(now - 2n * hourMs);
    const firstYoungOffset = BigInt(aged.sent.length);
    // A young record ends the part that may be cleaned; closed segments after it are not cleaned.
    for (let at = 0; at < 4; at++)
      await aged.send([
        ['a', 'young'.padEnd(1_500, 'y')],
        ['b', `young-${at}`],
      ]);
    await aged.closeSegment();

    // Another topic that was created later shows that the cleaner has run.
    const control = await CompactedTopic.create(context, topicName('control'));
    for (let round = 0; round < 2; round++) {
      await control.cleanRound(
        'CMP-003',
        keyedRows(30, 3, round),
        'remaining offsets in a topic without a lag',
      );
      evidence('cleaned');
    }
    const batches = await aged.readUntil((found) => found.length < aged.sent.length);
    const found = dataRecords(batches);
    const removed = aged.sent.filter(({ offset }) => !found.some((one) => one.offset === offset));
    expect('CMP-003.1', removed.length, 'old records that were cleaned').atLeast(1);
    expect(
      'CMP-003.1',
      removed.filter(({ offset }) => offset >= firstYoungOffset).map(({ offset }) => offset),
      'young records that were removed',
      'lost-records',
    ).equals([]);
    for (const key of ['a', 'b']) {
      const left = found.filter((one) => one.key === key && one.offset < firstYoungOffset);
      expect(
        'CMP-003.1',
        left.length,
        `remaining old records of ${key} before the young ones`,
        'lost-records',
      ).atLeast(1);
    }
    const active = await CompactedTopic.create(context, topicName('active'));
    await active.send(keyedRows(20, 2, 'active'));
    await control.cleanRound('CMP-003', keyedRows(30, 3, 'again'), 'remaining offsets in the control topic');
    const all = recordOffsets(await active.read());
    expect('CMP-003.1', all, 'offsets of the active segment', 'cleaned-log').equals(
      active.sent.map(({ offset }) => offset),
    );
  },
});

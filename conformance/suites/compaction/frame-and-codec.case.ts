import { defineCase } from '../../case.ts';
import type { Codec } from '../../testkit/records/batches.ts';
import { codecs } from '../../testkit/records/batches.ts';
import { CompactedTopic, keyedRows } from '../../testkit/records/compacted-topic.ts';
import type { ParsedBatch } from '../../wire/batch.ts';

export default defineCase({
  id: 'compaction/frame-and-codec',
  why: `Offsets, sequence numbers and epochs in the batch header are still needed after some records were
    removed.`,
  checks: ['CMP-016', 'CMP-017'],
  apis: { InitProducerId: 0 },
  waitsFor: ['compaction'],
  axes: { codec: codecs, stamp: ['CreateTime', 'LogAppendTime'] },
  minEvidence: { rewritten: 3 },

  async run(context) {
    // An idempotent producer writes three batches of nine records. Later records replace all but one of each.
    // The rewritten batches keep their offsets, producer fields, leader epoch and codec.
    const { client, expect, axis, evidence, topicName } = context;
    const stamp = String(axis.stamp);
    const log = await CompactedTopic.create(context, topicName(), { 'message.timestamp.type': stamp });
    const codec = axis.codec as Codec;
    const { producerId, producerEpoch } = await client.initProducerId();
    for (let at = 0; at < 3; at++) {
      // Only the first, the last or a middle record of each batch remains.
      const rows = keyedRows(9, 9, at).map(([key, value], index): [string, string | null] => [
        index === at * 4 ? `stays${at}` : key,
        value,
      ]);
      await log.send(rows, { codec, producerId, producerEpoch, baseSequence: at * 9 });
    }
    const before = await log.read();
    await log.send(keyedRows(18, 9, 'last'));
    await log.closeSegment();
    const wanted = log.survivingOffsets;
    const after = await log.readUntil((found) => found.length <= wanted.length);
    await context.eachExample(before.entries(), async ([at, old]) => {
      const now = after.find(({ baseOffset }) => baseOffset === old.baseOffset);
      const what = `of batch ${at}`;
      expect('CMP-016', now !== undefined, `the batch at ${old.baseOffset} is there`)
        .equals(true)
        .orStop();
      const left = now!.records.map(({ offset }) => offset);
      expect('CMP-016', left, `offsets ${what}`, 'cleaned-log').equals(
        wanted.filter((one) => one >= old.baseOffset && one <= old.baseOffset + 8n),
      );
      expect('CMP-016', headerOf(now!), `header ${what}`).equals(headerOf(old));
      expect('CMP-016', [now!.recordsCount, now!.crcValid], `record count and checksum ${what}`).equals([
        1,
        true,
      ]);
      const stamped = now!.records.reduce((max, { timestamp }) => (timestamp > max ? timestamp : max), -1n);
      expect('CMP-016', now!.maxTimestamp, `max timestamp ${what}`, 'time').equals(
        stamp === 'CreateTime' ? stamped : old.maxTimestamp,
      );
      expect('CMP-017', now!.codec, `codec ${what}`).equals(codec);
      if (now!.bytes.length !== old.bytes.length) evidence('rewritten');
    });
  },
});

const headerOf = (one: ParsedBatch) => ({
  lastOffsetDelta: one.lastOffsetDelta,
  producerId: one.producerId,
  producerEpoch: one.producerEpoch,
  baseSequence: one.baseSequence,
  leaderEpoch: one.partitionLeaderEpoch,
  magic: one.magic,
  timestampType: one.timestampType,
});

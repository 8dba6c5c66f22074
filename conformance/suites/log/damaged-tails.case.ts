import { type CaseContext, defineCase } from '../../case.ts';
import { unexpected } from '../../driver/endings.ts';
import type { NodeDisk } from '../../driver/subject/cluster.ts';
import {
  createInSmallSegments,
  readSegments,
  type Segment,
} from '../../testkit/files/partition-directory.ts';
import { flipBit } from '../../testkit/records/batches.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { expectEndOffset, expectLogUnchanged, readAllRecords } from '../../testkit/records/log-contents.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
import { joinBytes } from '../../wire/bytes.ts';

const [batches, recordsEach] = [12, 2];

/**
 * How many bytes are cut off the last batch, which has `size` bytes. What stays is all but one byte, the
 * header of 61 bytes, the 17 bytes up to the magic, or one byte.
 */
const cuts: readonly ((size: number) => number)[] = [
  () => 1,
  (size) => size - 61,
  (size) => size - 17,
  (size) => size - 1,
];

/** Which batch is damaged, and the byte of it: in the records, in the checksum, in the length. */
const flips: readonly { readonly batch: number; readonly at: (batch: ParsedBatch) => number }[] = [
  { batch: 3, at: ({ bytes }) => bytes.length - 3 },
  { batch: 9, at: () => 17 },
  { batch: 11, at: () => 10 },
];

/** How many zero bytes are appended. */
const zeros = [4_096, 3];

/** The segment with the batch, and the batch. */
function placeOf(segments: readonly Segment[], number: number): { segment: Segment; batch: ParsedBatch } {
  const base = BigInt(number * recordsEach);
  for (const segment of segments) {
    const batch = segment.stream.batches.find(({ baseOffset }) => baseOffset === base);
    if (batch) return { segment, batch };
  }
  return unexpected('missing', `no segment holds the batch at ${base}, which was acknowledged`);
}

/** Truncates last batches, flips bits and appends zeros, each in the partitions of another topic. */
async function damage(disk: NodeDisk, topics: Topics): Promise<void> {
  for (const [partition, cut] of cuts.entries()) {
    const last = (await readSegments(disk, topics.torn, partition)).at(-1)!;
    const batch = last.stream.batches.at(-1);
    if (!batch) unexpected('missing', 'the last segment holds no batch, though records were acknowledged');
    await disk.truncate(`${last.stem}.log`, last.sizeBytes - cut(batch.bytes.length));
  }
  for (const [partition, flip] of flips.entries()) {
    const { segment, batch } = placeOf(await readSegments(disk, topics.flipped, partition), flip.batch);
    const bytes = await disk.read(`${segment.stem}.log`);
    await disk.write(`${segment.stem}.log`, flipBit(bytes, batch.position + flip.at(batch), 2));
  }
  for (const [partition, count] of zeros.entries()) {
    const last = (await readSegments(disk, topics.padded, partition)).at(-1)!;
    const bytes = await disk.read(`${last.stem}.log`);
    await disk.write(`${last.stem}.log`, joinBytes([bytes, new Uint8Array(count)]));
  }
}

interface Topics {
  readonly torn: string;
  readonly flipped: string;
  readonly padded: string;
}

async function prepare(context: CaseContext): Promise<Topics> {
  const { client, topicName } = context;
  const topics = { torn: topicName('torn'), flipped: topicName('flipped'), padded: topicName('padded') };
  for (const [topic, { length }] of [
    [topics.torn, cuts],
    [topics.flipped, flips],
    [topics.padded, zeros],
  ] as const) {
    await createInSmallSegments(context, topic, 2_048, { partitions: length });
    const sent = await fillPartition(client, topic, { batches, recordsEach, valueBytes: 150 });
    for (let partition = 1; partition < length; partition++)
      for (const bytes of sent) await client.store(topic, partition, bytes);
  }
  return topics;
}

export default defineCase({
  id: 'log/damaged-tails',
  why: 'Recovery removes the damaged end of a log, and the next append continues after the last valid batch.',
  checks: ['RCV-002', 'RCV-003', 'RCV-006'],
  needs: ['dataDir', 'restart'],
  // The recovery point is 0, so all damage is above it.
  config: { 'log.flush.offset.checkpoint.interval.ms': '3600000', 'log.initial.task.delay.ms': '3600000' },
  destructive: true,
  minEvidence: { torn: 4, padded: 2 },

  async run(context) {
    // Kill the broker, and damage each partition in another way. Recovery must keep exactly the batches
    // before the damage.
    const { client, cluster, expect, evidence } = context;
    const topics = await prepare(context);
    const whole = await readAllRecords(context, topics.torn);
    const padded = await readAllRecords(context, topics.padded);
    const node = cluster.nodes[0]!;
    await cluster.restart(node, 'kill', (disk) => damage(disk, topics));
    const disk = cluster.disk(node);
    const lastBase = BigInt((batches - 1) * recordsEach);
    await context.eachExample(cuts.keys(), async (partition) => {
      await untilServed(client, topics.torn, partition);
      const last = (await readSegments(disk, topics.torn, partition)).at(-1)!;
      expect(
        'RCV-002',
        [last.stream.error, last.stream.restIgnoredBytes],
        `invalid bytes at the end of ${last.stem}.log`,
      ).equals([undefined, 0]);
      expect(
        'RCV-002',
        await readAllRecords(context, topics.torn, partition),
        'records of the log with an incomplete batch',
      ).equals(whole.slice(0, -recordsEach));
      await expectEndOffset(context, 'RCV-002', topics.torn, lastBase, partition);
      evidence('torn');
    });
    await context.eachExample(flips.entries(), async ([partition, flip]) => {
      await untilServed(client, topics.flipped, partition);
      const found = await readAllRecords(context, topics.flipped, partition);
      expect('RCV-003', found.length, `records before the damage in batch ${flip.batch}`, 'records').equals(
        flip.batch * recordsEach,
      );
      await expectEndOffset(context, 'RCV-003', topics.flipped, BigInt(flip.batch * recordsEach), partition);
    });
    await context.eachExample(zeros.keys(), async (partition) => {
      await expectLogUnchanged(context, 'RCV-006', topics.padded, padded, partition);
      for (const { stem, stream } of await readSegments(disk, topics.padded, partition))
        expect('RCV-006', stream.restIgnoredBytes, `invalid bytes in ${stem}.log`).equals(0);
      evidence('padded');
    });
  },
});

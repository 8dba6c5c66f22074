/**
 * Cases for a consumer library on the batches in Fetch responses, which a proxy changes. Most check that it
 * delivers exactly `topic.records`. A real broker, too, returns one batch alone where its segment ends or its
 * limit is reached.
 */

import { TxnWriter } from '../../../testkit/producers/writers.ts';
import { codecs, flipBit } from '../../../testkit/records/batches.ts';
import { buildBatch } from '../../../wire/batch.ts';
import { joinBytes } from '../../../wire/bytes.ts';
import { type ClientCase, type ClientContext, consumerCase } from '../client-case.ts';
import { Consumer } from '../consumer.ts';
import { expectNone, violation } from '../expect-none.ts';
import { withRecords } from '../proxy/answers.ts';
import { batchAt } from '../situations.ts';
import { Topic } from '../topic.ts';

const committedOnly = { isolation: 'read_committed' } as const;

/**
 * Makes the proxy return one batch in each Fetch response. The case is about the response with this offset.
 */
function oneBatchAtATime({ proxy }: ClientContext, offset: number): void {
  proxy.on('Fetch', (call) => withRecords(call, ([first]) => first!.bytes));
  proxy.situation(batchAt(offset));
}

/**
 * Creates a topic with three batches of five records. The proxy returns one batch at a time, and removes from
 * the second one (offsets 5 to 9) all but the offsets `kept`, as compaction would.
 */
async function compacted(context: ClientContext, kept: readonly number[]): Promise<Topic> {
  const topic = await Topic.create(context);
  for (let batches = 0; batches < 3; batches++) await topic.write(5);
  const baseOffset = 5;
  const isKept = ({ offset }: { readonly offset: number }): boolean =>
    offset < baseOffset || offset >= 2 * baseOffset || kept.includes(offset);
  topic.records = topic.records.filter(isKept);
  context.proxy.situation(batchAt(baseOffset));
  context.proxy.on('Fetch', (call) =>
    withRecords(call, ([first]) => {
      if (first!.baseOffset !== BigInt(baseOffset)) return first!.bytes;
      const { partitionLeaderEpoch, lastOffsetDelta, maxTimestamp } = first!;
      const records = first!.records
        .filter(({ offset }) => kept.includes(Number(offset)))
        .map(({ key, value, timestamp, offset }) => ({
          key,
          value,
          timestamp,
          offsetDelta: Number(offset) - baseOffset,
        }));
      const producer = { producerId: 7n, producerEpoch: 0, baseSequence: 0 };
      return buildBatch({
        ...producer,
        baseOffset: first!.baseOffset,
        partitionLeaderEpoch,
        lastOffsetDelta,
        maxTimestamp,
        records,
      });
    }),
  );
  return topic;
}

/**
 * Writes a transaction with so many batches of two records. Those of a committed one have to be delivered.
 */
async function transaction(
  writer: TxnWriter,
  topic: Topic,
  batches: number,
  isCommitted: boolean,
): Promise<void> {
  await writer.begin();
  for (let written = 0; written < batches; written++) {
    const values = topic.newValues(2);
    const baseOffset = await writer.addRecords(
      values.map((value) => ({ value, timestamp: BigInt(Date.now()) })),
    );
    if (isCommitted) topic.note(values, baseOffset);
  }
  await writer.end(isCommitted);
}

export const batchCases: readonly ClientCase[] = [
  consumerCase({
    id: 'clients/cut-batch',
    why: 'Each response has one whole batch and part of the next, cut in its length, its header, or its records.',
    checks: ['CLT-044', 'CLT-001'],
    async run(context) {
      const { proxy } = context;
      const topic = await Topic.create(context);
      for (let batches = 0; batches < 4; batches++) await topic.write(3);
      proxy.on('Fetch', (call) =>
        withRecords(call, ([whole, next]) => {
          if (next === undefined) return undefined;
          // How much of the next batch is kept: part of its length, part of its header, or all but its end.
          const bytes = [10, 30, next.bytes.length - 5][Number(whole!.baseOffset) / 3];
          return joinBytes([whole!.bytes, next.bytes.subarray(0, bytes)]);
        }),
      );
      const consumer = await Consumer.open(context, topic);
      await consumer.continues('CLT-044');
    },
  }),

  consumerCase({
    id: 'clients/empty-batch',
    why: 'A response has only a batch from which compaction has removed all records.',
    checks: ['CLT-045', 'CLT-001'],
    async run(context) {
      const consumer = await Consumer.open(context, await compacted(context, []));
      await consumer.continues('CLT-045');
    },
  }),

  consumerCase({
    id: 'clients/compacted-batch',
    why: 'A response has only a batch in which compaction has kept the second and the fourth record.',
    checks: ['CLT-046', 'CLT-001'],
    async run(context) {
      const consumer = await Consumer.open(context, await compacted(context, [6, 8]));
      await consumer.continues('CLT-046');
    },
  }),

  consumerCase({
    id: 'clients/position-inside-batch',
    why: 'The committed offset is in the middle of a compressed batch.',
    checks: ['CLT-047', 'CLT-001'],
    async run(context) {
      const topic = await Topic.create(context);
      await topic.write(6, 0, { codec: 'gzip' });
      const consumer = new Consumer(context, topic);
      await consumer.startsAt(3);
      context.proxy.situation(batchAt(3));
      await consumer.open();
      await consumer.continues('CLT-047');
    },
  }),

  consumerCase({
    id: 'clients/marker-alone',
    why: 'A response has only the marker of a committed transaction.',
    checks: ['CLT-048', 'CLT-001'],
    async run(context) {
      const topic = await Topic.create(context);
      await transaction(await TxnWriter.open(context, topic.name, 'writer'), topic, 1, true);
      oneBatchAtATime(context, 2);
      await topic.write(3);
      const consumer = await Consumer.open(context, topic);
      await consumer.continues('CLT-048');
    },
  }),

  consumerCase({
    id: 'clients/aborted-records-without-marker',
    why: 'Responses have only aborted records; their marker comes in a later one.',
    checks: ['CLT-049', 'CLT-001'],
    async run(context) {
      const topic = await Topic.create(context);
      await topic.write(2);
      await transaction(await TxnWriter.open(context, topic.name, 'writer'), topic, 2, false);
      oneBatchAtATime(context, 2);
      await topic.write(3);
      const consumer = await Consumer.open(context, topic, committedOnly);
      await consumer.continues('CLT-049');
    },
  }),

  consumerCase({
    id: 'clients/aborts-and-commits-in-turn',
    why: 'One response has transactions of one producer: aborted without records, aborted, committed, aborted, committed.',
    checks: ['CLT-050', 'CLT-001'],
    async run(context) {
      const topic = await Topic.create(context);
      const writer = await TxnWriter.open(context, topic.name, 'writer');
      await transaction(writer, topic, 0, false);
      for (const isCommitted of [false, true, false, true]) await transaction(writer, topic, 1, isCommitted);
      context.proxy.situation(batchAt(topic.records[0]!.offset));
      await topic.write(3);
      const consumer = await Consumer.open(context, topic, committedOnly);
      await consumer.continues('CLT-050');
    },
  }),

  consumerCase({
    id: 'clients/compressed-batches',
    why: 'The partition has a batch of each codec.',
    checks: ['CLT-051'],
    async run(context) {
      const { expect, subject } = context;
      const topic = await Topic.create(context);
      for (const codec of codecs) await topic.write(2, 0, { codec });
      await topic.write(2);
      context.proxy.situation(batchAt(2));
      const consumer = await Consumer.open(context, topic);
      const { violations, instead } = await consumer.outcome();
      // A library that lacks a codec may report an error, but must not skip the batch or stop silently.
      expectNone(expect, 'CLT-051', [
        ...violations,
        violation('stall', subject.errors.length === 0 && instead),
      ]);
    },
  }),

  consumerCase({
    id: 'clients/null-and-empty-values',
    why: 'A null value and an empty one are between other values.',
    checks: ['CLT-052', 'CLT-001'],
    async run(context) {
      const topic = await Topic.create(context);
      await topic.write(['before', null, '', 'after']);
      context.proxy.situation(batchAt(1));
      const consumer = await Consumer.open(context, topic);
      await consumer.continues('CLT-052');
    },
  }),

  consumerCase({
    id: 'clients/damaged-batch',
    why: 'One bit of a value has changed on the disk of the broker.',
    checks: ['CLT-053'],
    async run(context) {
      const { expect, proxy, subject } = context;
      const topic = await Topic.create(context);
      await topic.write(['a']);
      // The last byte counts the headers; the value stands before it.
      const damaged = proxy.on('Fetch', (call) =>
        withRecords(call, ([only]) => flipBit(only!.bytes, only!.bytes.length - 2, 1)),
      );
      const consumer = await Consumer.open(context, topic);
      await subject.until(
        () => consumer.delivered.length > 0 || subject.errors.length > 0 || damaged.count > 5,
      );
      expectNone(
        expect,
        'CLT-053',
        consumer.delivered.map(({ value }) => `it delivered "${value}", and "a" was written`),
        { consequence: 'records' },
      );
    },
  }),
];

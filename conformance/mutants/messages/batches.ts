/**
 * Correct brokers that store records in a format of their own, and build the batches of each Fetch response.
 * They show that no case relies on the batches that Apache Kafka would return.
 */
import { asList } from '../../driver/client/destinations.ts';
import type { Sent } from '../../driver/security/refusals.ts';
import { isCommitted } from '../../testkit/records/read-committed.ts';
import {
  buildBatch,
  deleteHorizonMs,
  lastOffset,
  type ParsedBatch,
  type ParsedRecord,
  parseBatches,
  specOf,
} from '../../wire/batch.ts';
import { joinBytes } from '../../wire/bytes.ts';
import { codecNames } from '../../wire/compression.ts';
import type { Tree } from '../../wire/tree.ts';
import { type Limitation, withRows } from './limitation.ts';

type Rebuild = (stored: readonly ParsedBatch[], fetchOffset: bigint) => Iterable<Uint8Array>;

const codecBits = 0x07;
const sequences = 2 ** 31;
const unlimited = Number.POSITIVE_INFINITY;

/** Whether a batch may be rebuilt. Markers, emptied batches and old formats are served as they are. */
const hasData = ({ magic, control, crcValid, error, records }: ParsedBatch): boolean =>
  magic === 2 && !control && crcValid && error === undefined && records.length > 0;

const sequenceAt = ({ baseSequence, baseOffset }: ParsedBatch, offset: bigint): number =>
  baseSequence < 0 ? baseSequence : (baseSequence + Number(offset - baseOffset)) % sequences;

/** A batch of the same producer that has these records, and ends at `last`. */
function batchLike(stored: ParsedBatch, records: readonly ParsedRecord[], last: bigint): Uint8Array {
  const { offset: baseOffset, timestamp: first } = records[0]!;
  return buildBatch({
    ...specOf({ ...stored, records: [] }),
    baseOffset,
    lastOffsetDelta: Number(last - baseOffset),
    baseTimestamp: deleteHorizonMs(stored) ?? first,
    maxTimestamp: records.reduce((max, { timestamp }) => (timestamp > max ? timestamp : max), -1n),
    baseSequence: sequenceAt(stored, baseOffset),
    recordsCount: records.length,
    records: records.map(({ timestampDelta: _, ...record }) => ({
      ...record,
      offsetDelta: Number(record.offset - baseOffset),
    })),
  });
}

/** Finds a partition in the request. An incremental Fetch lists only the partitions that have changed. */
const askedFor = ({ body }: Sent, topic: Tree, { partitionIndex }: Tree): Tree | undefined =>
  asList(body.topics)
    .filter((asked) => asked.topic === topic.topic && asked.topicId === topic.topicId)
    .flatMap(({ partitions }) => asList(partitions))
    .findLast(({ partition }) => partition === partitionIndex);

/**
 * Defines a broker that rebuilds the batches of each Fetch response. Only the first batch may exceed the
 * limits of the request.
 */
const rebuilding = (rebuild: Rebuild): Limitation => ({
  apis: ['Fetch'],
  response(body, sent) {
    const maxBytes = Number(sent.body.maxBytes ?? unlimited);
    let usedBytes = 0;
    const rebuilt = (row: Tree, { fetchOffset = 0n, partitionMaxBytes = unlimited }: Tree = {}): Tree => {
      const stored = row.records instanceof Uint8Array ? parseBatches(row.records, { tolerant: true }) : [];
      if (!stored.some(hasData)) return row;
      const limitBytes = Math.min(maxBytes, usedBytes + Number(partitionMaxBytes));
      const served: Uint8Array[] = [];
      for (const bytes of rebuild(stored, fetchOffset as bigint)) {
        if (usedBytes > 0 && usedBytes + bytes.length > limitBytes) break;
        served.push(bytes);
        usedBytes += bytes.length;
      }
      return { ...row, records: joinBytes(served) };
    };
    return withRows(body, 'responses', (topic) =>
      withRows(topic, 'partitions', (row) => rebuilt(row, askedFor(sent, topic, row))),
    );
  },
});

function* split(stored: ParsedBatch, fetchOffset: bigint): Iterable<Uint8Array> {
  for (const record of stored.records) {
    const last = record === stored.records.at(-1) ? lastOffset(stored) : record.offset;
    if (last >= fetchOffset) yield batchLike(stored, [record], last);
  }
}

/** Each record from the fetch offset on is a batch of its own. */
export const splitBatches = rebuilding(function* (stored, fetchOffset) {
  for (const one of stored) yield* hasData(one) ? split(one, fetchOffset) : [one.bytes];
});

const sharedFields = ['attributes', 'producerId', 'producerEpoch', 'partitionLeaderEpoch'] as const;

const continues = (before: ParsedBatch, next: ParsedBatch): boolean =>
  [before, next].every(hasData) &&
  sharedFields.every((field) => before[field] === next[field]) &&
  next.timestampType === 'CreateTime' &&
  next.baseOffset === lastOffset(before) + 1n &&
  next.baseSequence === sequenceAt(before, next.baseOffset);

/** Consecutive batches become one, where one header can describe their records. */
export const mergedBatches = rebuilding((stored) => {
  const runs: ParsedBatch[][] = [];
  for (const one of stored) {
    const run = runs.at(-1);
    if (run && continues(run.at(-1)!, one)) run.push(one);
    else runs.push([one]);
  }
  return runs.map((run) => {
    const records = run.flatMap((one) => one.records);
    return run.length === 1 ? run[0]!.bytes : batchLike(run[0]!, records, lastOffset(run.at(-1)!));
  });
});

/** Consumers get gzip whatever the producer has sent. VAL-025 permits no other codec. */
export const recompressedBatches = rebuilding((stored) =>
  stored.map((one) => {
    const attributes = (one.attributes & ~codecBits) | codecNames.indexOf('gzip');
    return hasData(one) ? buildBatch({ ...specOf(one), codec: 'gzip', attributes }) : one.bytes;
  }),
);

/** A Fetch with isolation level 1 has no aborted records, and lists no aborted transactions. */
export const filteredAborts: Limitation = {
  apis: ['Fetch'],
  response: (body) =>
    withRows(body, 'responses.partitions', (row) => {
      const listed = asList(row.abortedTransactions);
      if (listed.length === 0 || !(row.records instanceof Uint8Array)) return row;
      const stored = parseBatches(row.records, { tolerant: true });
      const isDelivered = isCommitted(listed);
      const served = stored.flatMap((one) => {
        if (isDelivered(one) || one.control) return [one.bytes];
        // An empty batch moves the consumer past the last records of the response.
        return one === stored.at(-1) ? [buildBatch({ ...specOf(one), records: [], recordsCount: 0 })] : [];
      });
      return { ...row, abortedTransactions: [], records: joinBytes(served) };
    }),
};

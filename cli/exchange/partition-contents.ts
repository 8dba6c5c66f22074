/**
 * Reads everything that a client can see of a partition, and compares it between the broker that wrote the
 * files (the writer) and the broker that has opened a copy of them (the reader).
 *
 * Shape   `readContents(client, topic)`; `differences(before, after)` returns messages, none if both are
 *         equal.
 * Units   offsets and timestamps are bigint.
 */
import type { KafkaClient } from '../../conformance/driver/client/kafka-client.ts';
import { endOfEpoch } from '../../conformance/testkit/records/list-offsets.ts';
import type { ParsedBatch } from '../../conformance/wire/batch.ts';
import type { Tree } from '../../conformance/wire/tree.ts';

/** A producer as DescribeProducers returns it. */
export type ProducerRow = readonly [
  producerId: bigint,
  epoch: number,
  lastSequence: number,
  coordinatorEpoch: number,
  transactionStart: bigint,
];

/**
 * The special timestamp for the record with the largest timestamp (KIP-734). Versions of ListOffsets before 7
 * treat it as an ordinary one.
 */
const [largestTime, firstWithLargestTime] = [-3n, 7];

export interface PartitionContents {
  readonly batches: readonly ParsedBatch[];
  readonly earliest: bigint;
  readonly end: bigint;
  /** The result of ListOffsets for each requested timestamp. */
  readonly byTime: ReadonlyMap<bigint, readonly [bigint, bigint]>;
  /** The end offset of each leader epoch that has batches. */
  readonly epochEnds: ReadonlyMap<number, bigint>;
  /** The last stable offset. */
  readonly stable: bigint;
  /** Producer and first offset of each aborted transaction in a read_committed Fetch. */
  readonly aborted: string;
  /** `undefined` if the product does not support DescribeProducers. */
  readonly producers: readonly ProducerRow[] | undefined;
}

/** Reads the contents. ListOffsets also gets the timestamps that `like` contains, if it is given. */
export async function readContents(
  client: KafkaClient,
  topic: string,
  like?: PartitionContents,
): Promise<PartitionContents> {
  const earliest = (await client.listOffset(topic, 0, -2n)).offset;
  const end = (await client.listOffset(topic, 0, -1n)).offset;
  const batches = await client.fetchAll(topic, 0, earliest);
  const records = batches.flatMap((batch) => batch.records);
  const own = records.filter((_, at) => at % 7 === 0).flatMap(({ timestamp }) => [timestamp, timestamp + 1n]);
  const byTime = new Map<bigint, readonly [bigint, bigint]>();
  for (const time of new Set([0n, largestTime, ...own, ...(like?.byTime.keys() ?? [])])) {
    if (time === largestTime && client.version('ListOffsets') < firstWithLargestTime) continue;
    const found = await client.listOffset(topic, 0, time);
    byTime.set(time, [found.offset, found.timestamp]);
  }
  const epochEnds = new Map<number, bigint>();
  for (const leaderEpoch of new Set([
    ...batches.map((batch) => batch.partitionLeaderEpoch),
    ...(like?.epochEnds.keys() ?? []),
  ])) {
    const version = client.version('OffsetForLeaderEpoch', 4);
    epochEnds.set(leaderEpoch, (await endOfEpoch(client, version, { topic, leaderEpoch })).endOffset);
  }
  const stable = (await client.listOffset(topic, 0, -1n, { isolationLevel: 1 })).offset;
  const aborted = await abortedOf(client, topic, earliest);
  const producers = await producersOf(client, topic);
  return { batches, earliest, end, byTime, epochEnds, stable, aborted, producers };
}

/** Lists the aborted transactions that a Fetch from the start of the log names, as text. */
async function abortedOf(client: KafkaClient, topic: string, earliest: bigint): Promise<string> {
  const { partition } = await client.fetch(topic, 0, earliest, { maxWaitMs: 0, isolationLevel: 1 });
  const rows = (partition.abortedTransactions ?? []) as readonly Tree[];
  return rows
    .map((row) => `${row.producerId} from ${row.firstOffset}`)
    .sort()
    .join(', ');
}

/** Reads the producers of partition 0; `undefined` without DescribeProducers. */
async function producersOf(client: KafkaClient, topic: string): Promise<ProducerRow[] | undefined> {
  const range = client.versions('DescribeProducers');
  if (range === undefined) return undefined;
  const topics = [{ name: topic, partitionIndexes: [0] }];
  const answer = await client.request('DescribeProducers', range.max, { topics });
  const [found] = ((answer.topics as readonly Tree[])[0]?.partitions ?? []) as readonly Tree[];
  const rows = (found?.activeProducers ?? []) as readonly Tree[];
  return rows
    .map(
      (row): ProducerRow => [
        row.producerId as bigint,
        row.producerEpoch as number,
        row.lastSequence as number,
        row.coordinatorEpoch as number,
        row.currentTxnStartOffset as bigint,
      ],
    )
    .sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Counts the values that a comparison of these contents checks. */
export const looks = ({ batches, byTime, epochEnds }: PartitionContents): number =>
  batches.length + byTime.size + epochEnds.size + 4;

/**
 * Removes the records before the writer's log start offset from the reader's contents. If the writer was
 * killed, the raised offset may not have been written to its checkpoint, so the reader may still have these
 * records.
 */
export function withoutTrimmed(writer: PartitionContents, reader: PartitionContents): PartitionContents {
  if (reader.earliest >= writer.earliest) return reader;
  const batches = reader.batches.filter(
    (batch) => batch.baseOffset + BigInt(batch.lastOffsetDelta) >= writer.earliest,
  );
  const byTime = new Map(
    [...reader.byTime].filter(([, [offset]]) => offset < 0n || offset >= writer.earliest),
  );
  return { ...reader, earliest: writer.earliest, batches, byTime };
}

/**
 * Lists the differences between writer and reader. After a kill the reader may have more batches at the end,
 * which were in flight.
 */
export function differences(writer: PartitionContents, reader: PartitionContents): string[] {
  const found: string[] = [];
  const hasGrown = reader.end > writer.end;
  const tell = (what: string, before: unknown, after: unknown): void => {
    if (before !== after) found.push(`${what} was ${String(before)} and is ${String(after)}`);
  };
  tell('the earliest offset', writer.earliest, reader.earliest);
  tell('the aborted transactions', writer.aborted, reader.aborted);
  if (!hasGrown || writer.stable < writer.end) tell('the last stable offset', writer.stable, reader.stable);
  for (const [at, batch] of writer.batches.entries()) {
    const other = reader.batches[at];
    if (other === undefined) {
      found.push(`the batch at ${batch.baseOffset} is not served`);
      break;
    }
    found.push(...batchDifferences(batch, other));
  }
  for (const [time, [offset, timestamp]] of writer.byTime) {
    const other = reader.byTime.get(time);
    // Further batches may answer a timestamp that had no offset, or may have the largest timestamp.
    const mayHaveChanged = hasGrown && (offset < 0n || time < 0n);
    if (other !== undefined && !mayHaveChanged)
      tell(`the offset for timestamp ${time}`, `${offset} at ${timestamp}`, other.join(' at '));
  }
  for (const [epoch, end] of writer.epochEnds) {
    const expected = hasGrown && end === writer.end ? reader.end : end;
    tell(`the end of epoch ${epoch}`, expected, reader.epochEnds.get(epoch));
  }
  if (writer.producers && reader.producers && !hasGrown)
    tell('the producer state', writer.producers.join('; '), reader.producers.join('; '));
  return found;
}

/**
 * Lists the differences in a compacted topic. Only the last value of each key and the log end offset are
 * compared, because older records may be cleaned.
 */
export function compactedDifferences(writer: PartitionContents, reader: PartitionContents): string[] {
  const [before, after] = [lastByKey(writer), lastByKey(reader)];
  const found = [...before.entries()]
    .filter(([key, value]) => after.get(key) !== value)
    .map(([key, value]) => `key ${key} was ${value} and is ${after.get(key) ?? 'gone'}`);
  if (writer.end !== reader.end) found.push(`the log end offset was ${writer.end} and is ${reader.end}`);
  return found;
}

/** Returns the offset, time and value of the last record of each key. */
function lastByKey({ batches }: PartitionContents): Map<string, string> {
  const text = (bytes: Uint8Array | null): string =>
    bytes === null ? 'null' : Buffer.from(bytes).toString('latin1');
  return new Map(
    batches.flatMap((batch) =>
      batch.records.map((record): [string, string] => [
        text(record.key),
        `${record.offset} ${record.timestamp} ${text(record.value)}`,
      ]),
    ),
  );
}

/** Says how two batches differ; nothing if they have the same bytes. */
function batchDifferences(before: ParsedBatch, after: ParsedBatch): string[] {
  if (Buffer.compare(before.bytes, after.bytes) === 0) return [];
  const names = ['baseOffset', 'lastOffsetDelta', 'partitionLeaderEpoch', 'codec', 'recordsCount'] as const;
  const changed = names.filter((name) => before[name] !== after[name]);
  const what = changed.map((name) => `${name} ${before[name]} → ${after[name]}`).join(', ');
  return [`the batch at ${before.baseOffset} has different bytes${what === '' ? '' : `: ${what}`}`];
}

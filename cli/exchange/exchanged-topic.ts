/**
 * Checks that a topic which one broker has written survives the copy of its files to another implementation
 * or release. It writes the topics, compares what the reader serves, and lets their producers continue there.
 *
 * Shape   a `Partner` is one such broker, and a `Load` generates the batches of one topic. `writeAll` creates
 *         one topic of each kind (plain, idempotent, compacted and so on); `inspect` adds findings to a cell.
 * Errors  a partition that cannot be read is a finding.
 */
import { errorText } from './error-text.ts';
import { createFor, type Kind, kinds, Load } from './load.ts';
import {
  compactedDifferences,
  differences,
  looks,
  type PartitionContents,
  readContents,
  withoutTrimmed,
} from './partition-contents.ts';
import type { Partner, Stop } from './partner.ts';
import { endTransaction, hasMarkers, writeTransactions } from './transactions.ts';

/** The number of batches that the writer produces, and that each reader adds. */
const [firstBatches, laterBatches] = [22, 6];
const trimmedTo = 11n;

/**
 * One cell of the table of results, for one writer, reader and kind of stop. `looks` counts the compared
 * values, and `findings` has the differences.
 */
export interface Cell {
  readonly writer: string;
  readonly reader: string;
  readonly stop: Stop;
  looks: number;
  readonly findings: string[];
}

export interface Written {
  readonly topic: string;
  readonly kind: Kind;
  readonly load: Load;
  readonly contents: PartitionContents;
}

export async function writeAll(
  partner: Partner,
  nameFor: (kind: Kind) => string,
  create: typeof createFor = createFor,
): Promise<Written[]> {
  const { client } = partner;
  const written: Written[] = [];
  for (const kind of kinds) {
    if (kind === 'transactional' && !hasMarkers(client)) continue;
    const topic = nameFor(kind);
    await create(client, kind, topic);
    const load = await Load.begin(client, kind);
    if (kind === 'transactional') load.open = await writeTransactions(client, topic, load);
    else await load.write(client, topic, firstBatches);
    if (kind === 'trimmed') await trim(partner, topic);
    written.push({ topic, kind, load, contents: await readContents(client, topic) });
  }
  return written;
}

/**
 * Compares the contents and continues the producer. Returns the new state of the load, or `undefined` if
 * nothing can be read.
 */
export async function inspect(
  partner: Partner,
  topic: string,
  { kind, load, contents }: Omit<Written, 'topic'>,
  cell: Cell,
  step: 'read' | 'read back',
): Promise<Load | undefined> {
  const tell = (what: string): void => void cell.findings.push(`${kind}, ${step}: ${what}`);
  try {
    const found = await readContents(partner.client, topic, contents);
    const compare = kind === 'compacted' ? compactedDifferences : differences;
    // A killed writer may not have saved its raised log start offset, so the reader may have older records.
    const comparable = cell.stop === 'kill' ? withoutTrimmed(contents, found) : found;
    for (const difference of compare(contents, comparable)) tell(difference);
    cell.looks += looks(contents);
    const mine = load.fork();
    mine.catchUp(Number(found.end - contents.end));
    for (const wrong of await continueProducer(partner, topic, mine, found.end)) tell(wrong);
    cell.looks += 3;
    return mine;
  } catch (error) {
    tell(error instanceof Error ? error.message : String(error));
    return undefined;
  }
}

/** Raises the log start offset, if the product supports DeleteRecords. */
async function trim({ client }: Partner, topic: string): Promise<void> {
  const range = client.versions('DeleteRecords');
  if (range === undefined) return;
  const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset: trimmedTo }] }];
  await client.request('DeleteRecords', range.max, { topics, timeoutMs: 15_000 });
}

/**
 * Continues the producer: a repeated batch must be recognised, a gap rejected, and the next batch appended.
 */
async function continueProducer(
  { client }: Partner,
  topic: string,
  load: Load,
  end: bigint,
): Promise<string[]> {
  const found: string[] = [];
  if (load.isNumbered) {
    const repeated = await client.produce(topic, 0, load.last);
    if (repeated.errorCode !== 0) found.push(`a repeated batch got ${errorText(repeated.errorCode)}`);
    const gap = await client.produce(topic, 0, load.gap());
    if (gap.errorCode !== 45)
      found.push(`a gap in the sequence got ${errorText(gap.errorCode)}, not OUT_OF_ORDER_SEQUENCE_NUMBER`);
    const after = (await client.listOffset(topic, 0, -1n)).offset;
    if (after !== end) found.push(`after the duplicate and the gap, the log ends at ${after}, not at ${end}`);
  }
  const next = await client.produce(topic, 0, load.next());
  if (next.errorCode !== 0 || next.baseOffset !== end)
    found.push(
      `the next batch got ${errorText(next.errorCode)} and offset ${next.baseOffset}, not NONE and ${end}`,
    );
  else await load.write(client, topic, laterBatches);
  if (load.open === undefined || !hasMarkers(client)) return found;
  found.push(...(await endTransaction(client, topic, load.open)));
  load.open = undefined;
  return found;
}

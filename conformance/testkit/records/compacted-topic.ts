/**
 * A compacted topic with one partition, and a list of all records that were sent. From the list follows which
 * records must remain after any number of cleanings, and which remain when nothing is left to clean.
 *
 * Units   offsets and timestamps are bigint; sizes are bytes.
 * Source  spec/text/17-compaction.md.
 */
import { errorText } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import { chanceOf } from '../../driver/chance.ts';
import type { Client, TopicOptions } from '../../driver/client/client.ts';
import { CaseEnded } from '../../driver/endings.ts';
import type { BatchSpec, ParsedBatch, RecordSpec } from '../../wire/batch.ts';
import { labelOf } from '../../wire/labels.ts';
import { backgroundTimeoutMs } from '../cluster/background-timeout.ts';
import { runsWith } from '../variants/with-topic-settings.ts';
import { wallClock } from './appends.ts';
import { batch, type Content, contents } from './batches.ts';
import { offsetAt } from './list-offsets.ts';
import { createInSeveralSegments } from './segments.ts';

export const segmentBytes = 4_096;
/** With this ratio one small batch makes the log cleanable, also beside a clean segment of 1 MiB. */
const leastDirtyRatio = '0.00001';
/** The key of records that only fill a segment. */
const fillerKey = '~';

/**
 * Returns the next pause of a wait for the cleaner: on a real clock at most a second, on a virtual clock four
 * times the previous one.
 */
const pauseMs = (clock: Client['clock'], pauses: number): number =>
  clock === 'real' ? Math.min(1_000, (pauses + 1) * 100) : 100 * 4 ** pauses;

function randomLetters(count: number): string {
  const draw = chanceOf(1, 'filler');
  return Array.from({ length: count }, () => String.fromCharCode('a'.charCodeAt(0) + draw(26))).join('');
}

/**
 * The setting of a topic that gets the policy `compact` later, so that the first cleaning finds all records
 * dirty.
 */
export const notYetCompacted = { 'cleanup.policy': 'delete' };

/** Key and value; a null value is a tombstone. */
export type Row = readonly [key: string, value: string | null];

/** A row whose key is exactly these bytes. Keys that are strings get a binary suffix (wire/labels.ts). */
export type BinaryRow = readonly [key: Uint8Array, value: string | null];

type Keyed = RecordSpec & Required<Pick<RecordSpec, 'key'>>;

/**
 * A compacted topic with one partition and small segments. It remembers the records that were sent, and so
 * knows which ones must remain. The case needs `waitsFor: ['compaction']`.
 *
 * @example
 * ```ts
 * const log = await CompactedTopic.create(context, topicName());
 * await log.send([['k', 'old'], ['k', 'new']]);
 * await log.closeSegment();
 * const { records } = await log.untilCleaned();
 * expect('CMP-019', records, 'remaining records', 'cleaned-log').equals(log.survivors);
 * ```
 */
export class CompactedTopic {
  readonly topic: string;
  /** The records that were sent, in the order of their offsets. */
  readonly sent: Content[] = [];
  /** All records below this offset are in closed segments. */
  closedBelow = 0n;
  /** Offsets of aborted records. */
  readonly aborted = new Set<bigint>();
  readonly #context: CaseContext;
  readonly #segmentBytes: number;

  private constructor(context: CaseContext, topic: string, sizeBytes: number) {
    this.#context = context;
    this.topic = topic;
    this.#segmentBytes = sizeBytes;
  }

  /**
   * Creates a topic that is cleaned as soon as it has a dirty record in a closed segment. Its segments may be
   * larger than asked for.
   */
  static async create(
    context: CaseContext,
    topic: string,
    configs: Readonly<Record<string, string>> = {},
    sizeBytes = segmentBytes,
    options: Pick<TopicOptions, 'replicas' | 'optionalConfigs'> = {},
  ): Promise<CompactedTopic> {
    const size = await createInSeveralSegments(context, topic, sizeBytes, {
      configs: { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': leastDirtyRatio, ...configs },
      ...options,
    });
    return new CompactedTopic(context, topic, size);
  }

  /** Sends one batch with these rows; each also has its key as a header. */
  async send(rows: readonly (Row | BinaryRow)[], spec: BatchSpec = {}): Promise<void> {
    const now = await wallClock(this.#context.client);
    const records = rows.map(([key, value], at) => ({
      key,
      value,
      timestamp: now + BigInt(at % 3),
      headers: [{ key: 'of', value: typeof key === 'string' ? key : labelOf(key) }],
    }));
    await this.sendRecords(records, spec);
  }

  /**
   * Produces one batch, notes its records, and returns its base offset. A rejection makes the case
   * untestable.
   */
  async sendRecords(records: readonly Keyed[], spec: BatchSpec = {}): Promise<bigint> {
    const { client, untestable } = this.#context;
    const isAppendTime = runsWith(this.#context, 'append-time');
    // The producer's times then differ from the broker's, however quickly that appends.
    const bytes = batch(isAppendTime ? records.map((each) => ({ ...each, timestamp: 1n })) : records, spec);
    const answer = await client.produce(this.topic, 0, bytes);
    if (answer.errorCode !== NONE)
      untestable(`a Produce request was rejected with ${errorText(answer.errorCode)}`);
    if (isAppendTime && answer.logAppendTimeMs < 0n) untestable('Produce returns no time of the append');
    const time = isAppendTime && { timestamp: answer.logAppendTimeMs };
    this.noteSent(
      records.map((record) => ({ ...record, ...time })),
      answer.baseOffset,
    );
    return answer.baseOffset;
  }

  /** Adds records to the list that were stored from this offset on. */
  noteSent(records: readonly Keyed[], baseOffset: bigint): void {
    for (const [at, { key, value, timestamp, headers }] of records.entries()) {
      this.sent.push({
        offset: baseOffset + BigInt(at),
        key: key instanceof Uint8Array ? labelOf(key) : key,
        value: value as string | null,
        timestamp: timestamp ?? -1n,
        headers: (headers ?? []) as Content['headers'],
      });
    }
  }

  /** Makes a record whose batch is as large as a segment. */
  filler(timestamp: bigint): RecordSpec & { key: string } {
    const withValue = (valueBytes: number) => ({ key: fillerKey, value: 'x'.repeat(valueBytes), timestamp });
    const sizeWith = (valueBytes: number): number => batch([withValue(valueBytes)]).length;
    let valueBytes = this.#segmentBytes - sizeWith(0);
    while (sizeWith(valueBytes) > this.#segmentBytes) valueBytes--; // Longer texts have longer lengths.
    return withValue(valueBytes);
  }

  /** Sends a batch as large as a segment, so that all earlier records are in closed segments. */
  async closeSegment(timestamp?: bigint): Promise<void> {
    const filler = this.filler(timestamp ?? (await wallClock(this.#context.client)));
    // If the broker compresses the batches, they shrink. Random letters shrink by less than half, so two such
    // batches do not fit into one segment.
    const fillers = runsWith(this.#context, 'recompressed')
      ? Array(2).fill({ ...filler, value: randomLetters(filler.value!.length) })
      : [filler];
    for (const record of fillers) await this.sendRecords([record]);
    this.closedBelow = this.sent.at(-1)!.offset;
  }

  /** All records that were not aborted. */
  get #committed(): Content[] {
    return this.sent.filter(({ offset }) => !this.aborted.has(offset));
  }

  /** The last record of every key, by key. */
  get rows(): ReadonlyMap<string, Content> {
    return new Map(
      this.#committed.flatMap((record) => (record.key === null ? [] : [[record.key, record] as const])),
    );
  }

  /** The records that remain once all closed segments are cleaned, before tombstones are removed. */
  get survivors(): Content[] {
    const closed = this.#committed.filter(({ offset }) => offset < this.closedBelow);
    const last = new Map(closed.map(({ key, offset }) => [key, offset]));
    return this.#committed.filter(
      ({ key, offset }) => offset >= this.closedBelow || (key !== null && last.get(key) === offset),
    );
  }

  get survivingOffsets(): bigint[] {
    return this.survivors.map(({ offset }) => offset);
  }

  /** Reads from the log start offset, so that a broker whose cleaning moves it fails only CMP-002. */
  async read(): Promise<ParsedBatch[]> {
    const { client } = this.#context;
    const start = async (): Promise<bigint> => await offsetAt(client, this.topic, 0, 'earliest');
    for (let from = 0n; ;) {
      try {
        return await client.fetchAll(this.topic, 0, from);
      } catch (error) {
        const isRefused =
          error instanceof CaseEnded &&
          error.ending.kind === 'unexpected' &&
          error.ending.diagnosis === 'fetch-error';
        const later = isRefused ? await start() : from;
        if (later <= from || later > BigInt(this.sent.length)) throw error;
        from = later;
      }
    }
  }

  /**
   * Reads the log until `isDone` accepts its records. Returns the last batches, for a check that must fail
   * after a timeout.
   */
  readUntil(isDone: (found: readonly Content[]) => boolean): Promise<ParsedBatch[]> {
    const { client, cluster } = this.#context;
    return client.eventually(
      () => this.read(),
      (batches) => isDone(dataRecords(batches)),
      {
        timeoutMs: backgroundTimeoutMs(cluster.waits.compactionMs),
        intervalMs: (pauses) => pauseMs(client.clock, pauses),
      },
    );
  }

  /**
   * Waits until the log has no more records than `survivors`, and returns its batches and their records.
   * After a timeout it returns them too, for the check that follows.
   */
  async untilCleaned(): Promise<{ batches: ParsedBatch[]; records: Content[] }> {
    const { survivors } = this;
    const batches = await this.readUntil(
      (found) => found.length + earlyTombstones(survivors, found).length <= survivors.length,
    );
    return { batches, records: dataRecords(batches) };
  }

  /**
   * Waits until all closed segments are cleaned, and expects exactly the remaining offsets.
   * With `wholeAt`, a moment such as `after cleaning`, it also makes the checks of `expectWhole`.
   */
  async expectCleaned(
    id: RequirementId,
    what = 'remaining offsets',
    wholeAt?: string,
  ): Promise<ParsedBatch[]> {
    const { survivors, survivingOffsets } = this;
    const { batches, records } = await this.untilCleaned();
    // Tombstones of the old formats have their own requirement.
    const early = id === 'CMP-026' ? [] : this.reportEarlyTombstones(survivors, records);
    const expected = survivingOffsets.filter((offset) => !early.includes(offset));
    const found = recordOffsets(batches);
    // Lost or changed records come first, because they explain other offsets.
    if (wholeAt !== undefined && found.length <= expected.length) this.expectWhole(batches, wholeAt);
    const outcome = this.#context
      .expect(id, found, what, { compares: 'cleaned-log', key: 'remaining' })
      .equals(expected);
    // The log is not cleaned; later checks would only wait again.
    if (found.length > expected.length) outcome.orStop();
    return batches;
  }

  /**
   * Sends the rows, closes the segment and expects it to be cleaned. On a second topic this shows that the
   * cleaner has run.
   */
  async cleanRound(id: RequirementId, rows: readonly Row[], what: string): Promise<ParsedBatch[]> {
    await this.send(rows);
    await this.closeSegment();
    return await this.expectCleaned(id, what);
  }

  /** Expects the last value of every key, and all records unchanged and in order. */
  expectWhole(batches: readonly ParsedBatch[], what: string, gone: ReadonlySet<string> = new Set()): void {
    const { expect } = this.#context;
    const found = dataRecords(batches);
    const byOffset = new Map(this.sent.map((record) => [record.offset, record]));
    expect('CMP-002', found, `records ${what}, against what was sent`).equals(
      found.map(({ offset }) => byOffset.get(offset)),
    );
    const offsets = found.map(({ offset }) => offset);
    const ascending = [...new Set(offsets)].sort((a, b) => Number(a - b));
    expect('CMP-002', offsets, `offsets ${what}`, 'offset').equals(ascending);
    const lost = this.lostIn(found, gone);
    const meaning = { compares: 'lost-records', key: 'last-values' } as const;
    expect('CMP-001', lost, `offsets of last values that are missing or wrong ${what}`, meaning).equals([]);
  }

  /**
   * Returns the offsets of the last values that a consumer of these records does not end up with, except for
   * the keys that are `gone`. Tombstones that were removed too early are reported instead.
   */
  lostIn(found: readonly Content[], gone: ReadonlySet<string> = new Set()): bigint[] {
    const values = new Map(found.map(({ key, value }) => [key, value]));
    const last = [...this.rows.values()].filter(({ key }) => key !== null && !gone.has(key));
    const early = this.reportEarlyTombstones(last, found);
    const lost = last.filter(
      ({ offset, key, value }) => values.get(key) !== value && !early.includes(offset),
    );
    return lost.map(({ offset }) => offset);
  }

  /** Fails CMP-004 if `found` lacks only tombstones of `wanted`, and returns their offsets. */
  reportEarlyTombstones(wanted: readonly Content[], found: readonly Content[]): bigint[] {
    const early = earlyTombstones(wanted, found);
    if (early.length > 0)
      this.#context.expect
        .undeclared('CMP-004', early, earlyTombstonesLabel, { consequence: 'records', api: 'Fetch' })
        .equals([]);
    return early;
  }
}

export const earlyTombstonesLabel = 'the offsets of tombstones that were removed before delete.retention.ms';

/**
 * Returns the offsets of the wanted records that the log lacks, if all of them are tombstones. A key that has
 * an older value again is a loss instead.
 */
export function earlyTombstones(wanted: readonly Content[], found: readonly Content[]): bigint[] {
  const offsets = new Set(found.map(({ offset }) => offset));
  const firstOffsets = new Map(found.toReversed().map(({ key, offset }) => [key, offset]));
  const missing = wanted.filter(({ offset }) => !offsets.has(offset));
  const isDeleted = ({ key, value, offset }: Content): boolean =>
    value === null && (firstOffsets.get(key) ?? offset) >= offset;
  return missing.every(isDeleted) ? missing.map(({ offset }) => offset) : [];
}

/** The records of data batches. */
export const dataRecords = (batches: readonly ParsedBatch[]): Content[] =>
  contents(batches.filter(({ control }) => !control));

export const recordOffsets = (batches: readonly ParsedBatch[]): bigint[] =>
  dataRecords(batches).map(({ offset }) => offset);

/** `count` rows with the keys `<prefix>0` … in turn, and different values of at least 40 characters. */
export const keyedRows = (count: number, keys: number, generation: number | string, prefix = 'k'): Row[] =>
  Array.from({ length: count }, (_, at) => [`${prefix}${at % keys}`, `${generation}-${at}-`.padEnd(40, 'v')]);

/**
 * An emulated client as the consumer of partition 0 of a topic.
 *
 * It throws `Broken` where the real library would fail. `failsOn` says whether this library is known to fail
 * on such a response.
 */
import { readFetch, readListOffset } from '../../driver/client/data-requests.ts';
import { asList } from '../../driver/client/destinations.ts';
import { controlTypeOf, type ParsedBatch } from '../../wire/batch.ts';
import { sameValue, type Tree } from '../../wire/tree.ts';
import { contents } from '../records/batches.ts';
import { isCommitted } from '../records/read-committed.ts';
import { Broken, type Emulator } from './emulator.ts';
import { headers, key } from './records.ts';
import { requireEntry, type Topic, versionLimit } from './topics.ts';

/** The wait of a Fetch that expects no record. The client's own wait would only cost time. */
const idleWaitMs = 100;
const markerValueBytes = 6;
/** The errors after which a client opens a new session. */
const sessionErrors = ['FETCH_SESSION_ID_NOT_FOUND', 'INVALID_FETCH_SESSION_EPOCH'];

export class Consumer {
  /** One letter for each record that the application has got. */
  values = '';
  position = 0n;
  /**
   * The end of the log in the last Fetch: the high watermark, or with read_committed the last stable offset.
   */
  #end: { readonly field: string; readonly offset: bigint } | undefined;
  /** The leader epoch of the last batch. */
  leaderEpoch = -1;
  #isIncomplete = false;
  readonly #emulator: Emulator;
  readonly #topic: Topic;
  readonly #isolationLevel: number;
  #session: { readonly id: number; readonly epoch: number; readonly position: bigint } | undefined;

  constructor(emulator: Emulator, topic: Topic, readsCommitted = emulator.facts.readsCommitted) {
    this.#emulator = emulator;
    this.#topic = topic;
    this.#isolationLevel = readsCommitted ? 1 : 0;
  }

  /** Returns the earliest offset for the timestamp −2, and the latest for −1. */
  async listOffset(timestamp: bigint): Promise<bigint> {
    const emulator = this.#emulator;
    if (this.#isolationLevel === 1 && emulator.failsOn('read_committed without ListOffsets v2'))
      emulator.requireVersion('ListOffsets', 2);
    const partitions = [{ partitionIndex: 0, currentLeaderEpoch: this.#epochIn('ListOffsets'), timestamp }];
    const response = await emulator.ask('ListOffsets', {
      replicaId: -1,
      isolationLevel: this.#isolationLevel,
      topics: [{ name: this.#topic.name, partitions }],
      ...emulator.sends.listOffsets,
    });
    requireEntry(emulator, 'ListOffsets', response.topics, this.#topic);
    return readListOffset(response, emulator.version('ListOffsets')!).offset;
  }

  async seekToBeginning(): Promise<void> {
    const start = await this.listOffset(-2n);
    if (start !== 0n)
      throw new Broken(`ListOffsets answers ${start} for the start of a new log`, 'LOF-002.1', {
        field: 'offset',
        consequence: start > 0n ? 'lost' : 'offset',
      });
  }

  /** Fetches until it has this number of records; `missing` is the reason if they do not come. */
  async read(count: number, missing: Broken): Promise<void> {
    await this.#emulator.until(async () => {
      await this.fetch(this.#emulator.sends.fetch.maxWaitMs);
      return this.values.length >= count || missing;
    });
  }

  async fetch(maxWaitMs = idleWaitMs): Promise<void> {
    const emulator = this.#emulator;
    // librdkafka 2.0 detects the record formats from the advertised versions. With neither, it falls back to
    // Fetch v0.
    const turnedOff = emulator.whyTurnedOff('format 1') && emulator.whyTurnedOff('format 2');
    if (turnedOff && emulator.advertised('Fetch')!.min > 0) throw turnedOff;
    const asking = {
      atMost: versionLimit(this.#topic, 'records'),
      handles: this.#session ? sessionErrors : [],
    };
    const response = await emulator.ask('Fetch', { ...this.#request(), maxWaitMs }, asking);
    const id = emulator.facts.opensFetchSessions && !response.errorCode ? Number(response.sessionId ?? 0) : 0;
    this.#session =
      id === 0 ? undefined : { id, epoch: (this.#session?.epoch ?? 0) + 1, position: this.position };
    if (asList(asList(response.responses)[0]?.partitions).length === 0) return;
    requireEntry(emulator, 'Fetch', response.responses, this.#topic);
    const { batches, partition } = readFetch(response);
    const field =
      this.#isolationLevel === 1 && 'lastStableOffset' in partition ? 'lastStableOffset' : 'highWatermark';
    this.#end = { field, offset: partition[field] as bigint };
    if (partition.records === null && emulator.failsOn('null records'))
      throw new Broken('Fetch without an error has null records, not empty ones', 'FET-042', {
        field: 'records',
      });
    if (
      batches.length > 0 &&
      partition.highWatermark === this.position &&
      emulator.failsOn('records at the high watermark')
    )
      throw new Broken('Fetch has records at its high watermark, so the client drops them', undefined, {
        field: 'highWatermark',
      });
    const isRedirected = Number(partition.preferredReadReplica) >= 0;
    if (isRedirected && batches.length > 0 && emulator.failsOn('records with a read replica'))
      throw new Broken(
        'Fetch names a preferred read replica instead of −1, so the client drops its records',
        undefined,
        {
          field: 'preferredReadReplica',
        },
      );
    const isVisible = isCommitted(this.#isolationLevel === 1 ? asList(partition.abortedTransactions) : []);
    for (const batch of batches) this.#take(batch, isVisible(batch));
  }

  /**
   * Throws if the last Fetch has named no end of the log, and the client needs one. `kcat -e` exits when that
   * end is its position.
   */
  requireEnd(): void {
    const { field, offset = this.position } = this.#end ?? {};
    if (offset < 0n && this.#emulator.failsOn('no end in an empty Fetch response'))
      throw new Broken('the client never reaches the end of the partition', 'FET-009.1', { field: field! });
  }

  requireKeysAndHeaders(): void {
    if (this.#isIncomplete)
      throw new Broken('a fetched record does not have its key and headers', 'VAL-013', {
        consequence: 'records',
      });
  }

  #epochIn(api: 'Fetch' | 'ListOffsets'): number {
    return this.#emulator.sends.leaderEpochIn.includes(api) ? this.#topic.leaderEpoch : -1;
  }

  /** Builds the next Fetch. In a session it names the partition only if the position has changed. */
  #request(): Tree {
    const { sends, facts } = this.#emulator;
    const { name: topic, topicId } = this.#topic;
    const partition = {
      partition: 0,
      currentLeaderEpoch: this.#epochIn('Fetch'),
      fetchOffset: this.position,
      logStartOffset: sends.logStartOffset,
      partitionMaxBytes: 1_048_576,
    };
    return {
      ...sends.fetch,
      minBytes: 1,
      isolationLevel: this.#isolationLevel,
      sessionId: this.#session?.id ?? 0,
      sessionEpoch: this.#session?.epoch ?? (facts.opensFetchSessions ? 0 : -1),
      topics: this.#session?.position === this.position ? [] : [{ topic, topicId, partitions: [partition] }],
    };
  }

  #take(batch: ParsedBatch, isVisible: boolean): void {
    if (batch.error !== undefined)
      throw new Broken(`a fetched batch cannot be read: ${batch.error}`, 'FET-015');
    if (!batch.crcValid && this.#emulator.failsOn('a wrong checksum'))
      throw new Broken('a fetched batch has a wrong checksum', 'FET-015');
    if (batch.control) this.#readMarker(batch);
    this.leaderEpoch = batch.partitionLeaderEpoch;
    for (const record of contents([batch])) {
      if (record.offset < this.position) continue;
      this.position = record.offset + 1n;
      if (!isVisible) continue;
      this.#isIncomplete ||= record.key !== key || (batch.magic === 2 && !sameValue(record.headers, headers));
      this.values += record.value || '?';
    }
  }

  #readMarker({ records: [marker], transactional }: ParsedBatch): void {
    if (!marker) return;
    if (!transactional && this.#emulator.failsOn('a marker that is not transactional'))
      throw new Broken('a transaction marker lacks the transactional bit', 'MARK-001.1');
    if (controlTypeOf(marker) === undefined)
      throw new Broken('the key of a transaction marker has no known type', 'MARK-002.1');
    if ((marker.value?.length ?? 0) < markerValueBytes && this.#emulator.failsOn('a marker without a value'))
      throw new Broken('the value of a transaction marker has no coordinator epoch', 'MARK-002.2');
  }
}

/**
 * Reads one partition from its start as a consumer does, and records each poll in the history. The history
 * needs a consumer that follows the leader and keeps its position, and `faults/workload` has none.
 */
import { OFFSET_OUT_OF_RANGE } from '../../spec/protocol/generated/error-codes.ts';
import { readFetch } from '../driver/client/data-requests.ts';
import type { Poll } from '../judging/history/operations.ts';
import type { Partition } from '../testkit/cluster/partition-requests.ts';
import { isCommitted } from '../testkit/records/read-committed.ts';
import { lastOffset } from '../wire/batch.ts';
import { labelOf } from '../wire/labels.ts';
import type { Tree } from '../wire/tree.ts';
import type { EnduringClient } from './enduring-client.ts';
import { type History, placeOfLog } from './history.ts';
import type { Target } from './load-target.ts';

/** A new leader shows the last records only when its followers have fetched them. */
const mostLooksAtEnd = 150;

type Reading = Pick<Poll, 'process' | 'topic' | 'partition' | 'isolation'>;

export class PartitionReader {
  readonly #client: EnduringClient;
  readonly #history: History;
  readonly #partition: Partition;
  readonly #reading: Reading;
  #next = 0n;

  constructor({ client, history, log }: Target, name: string, isolation?: 'read_committed') {
    const process = `${name}-${log.partition.index}`;
    this.#client = client;
    this.#history = history;
    this.#partition = log.partition;
    this.#reading = { process, ...placeOfLog(log), ...(isolation && { isolation }) };
    history.record({ op: 'seek', process, ...placeOfLog(log), offset: 0 });
  }

  /** One Fetch; without a response there is no error code. */
  async poll(): Promise<{ errorCode?: number; highWatermark?: bigint; records: Poll['records'] }> {
    const client = this.#client;
    const isolationLevel = this.#reading.isolation === 'read_committed' ? 1 : 0;
    const request = this.#partition.fetchRequest(this.#next, { isolationLevel, maxWaitMs: 100 });
    const result = await client.atLeader(this.#partition, (leader) =>
      client.askFor(leader, request, readFetch),
    );
    // The checker reports the records that are skipped.
    const start = result?.errorCode === OFFSET_OUT_OF_RANGE && result.partition.logStartOffset;
    if (typeof start === 'bigint' && start > this.#next) this.#next = start;
    if (result?.errorCode !== 0) return { ...(result && { errorCode: result.errorCode }), records: [] };
    const { batches, highWatermark } = result;
    const records = batches
      .filter(isCommitted((result.partition.abortedTransactions ?? []) as readonly Tree[]))
      .flatMap((batch) => batch.records)
      .filter(({ offset }) => offset >= this.#next) // The first batch may begin before the requested offset.
      .map(({ offset, value }) => [Number(offset), textOf(value)] as const);
    const last = batches.at(-1);
    if (last) this.#next = lastOffset(last) + 1n;
    if (records.length > 0)
      this.#history.record({ op: 'poll', ...this.#reading, records, highWatermark: Number(highWatermark) });
    return { errorCode: 0, highWatermark, records };
  }

  /**
   * After all faults: reads to the end, which should not be below this offset once the partition `isSettled`.
   */
  async readToEnd(endOffset: bigint, isSettled: boolean): Promise<void> {
    const { topic, partition } = this.#reading;
    let looks = 0;
    await this.#client.until(`${topic}-${partition} cannot be read`, async () => {
      for (;;) {
        const before = this.#next;
        const { highWatermark } = await this.poll();
        if (highWatermark === undefined) return undefined;
        if (this.#next >= endOffset && this.#next >= highWatermark) return true;
        if (this.#next > before) continue;
        // A leader that withholds records below its high watermark has not shown that they are gone.
        const isWithheld = this.#reading.isolation === undefined && this.#next < highWatermark;
        return (!isWithheld && ++looks === mostLooksAtEnd) || undefined;
      }
    });
    if (isSettled || this.#next >= endOffset)
      this.#history.record({ op: 'poll', ...this.#reading, records: [], final: true });
  }
}

const textOf = (value: Uint8Array | null): string => (value === null ? 'null' : labelOf(value));

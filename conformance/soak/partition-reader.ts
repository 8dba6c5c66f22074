/**
 * Reads one partition from its start as a consumer does, and records each poll in the history. The history
 * needs a consumer that follows the leader and keeps its position, and `faults/workload` has none.
 */
import { NONE, OFFSET_OUT_OF_RANGE } from '../../spec/protocol/generated/error-codes.ts';
import { readFetch } from '../driver/client/data-requests.ts';
import type { Poll } from '../judging/history/operations.ts';
import { isCommitted } from '../testkit/records/read-committed.ts';
import { lastOffset } from '../wire/batch.ts';
import { labelOf } from '../wire/labels.ts';
import type { Tree } from '../wire/tree.ts';
import { placeOfLog } from './history.ts';
import { retryMs, type Target, until } from './load-target.ts';
import { isTransient } from './load-writers.ts';

/** The most polls for missing last records, which a new leader shows only once its followers have them. */
const mostLooksAtEnd = 150;

type Reading = Pick<Poll, 'process' | 'topic' | 'partition' | 'isolation'>;

export class PartitionReader {
  readonly #target: Target;
  readonly #reading: Reading;
  #next = 0n;

  constructor(target: Target, name: string, isolation?: 'read_committed') {
    const { history, log } = target;
    const process = `${name}-${log.partition.index}`;
    this.#target = target;
    this.#reading = { process, ...placeOfLog(log), ...(isolation && { isolation }) };
    history.record({ op: 'seek', process, ...placeOfLog(log), offset: 0 });
  }

  /** Reads the partition while it grows. */
  async follow(isOver: () => boolean): Promise<void> {
    const { history, tasks } = this.#target;
    while (!isOver()) {
      const { errorCode } = await this.#poll();
      if (errorCode && !isTransient(errorCode))
        history.noteRefusal('GUA-015', 'the error of a Fetch after the last record that was read', errorCode);
      // The next Fetch should wait at the broker when records arrive.
      await tasks.sleep(errorCode === NONE ? tasks.intervalMs : retryMs);
    }
  }

  /** Sends one Fetch. Without a response there is no error code. */
  async #poll(): Promise<{ errorCode?: number; highWatermark?: bigint }> {
    const { brokers, history, log } = this.#target;
    const isolationLevel = this.#reading.isolation === 'read_committed' ? 1 : 0;
    const request = log.partition.fetchRequest(this.#next, { isolationLevel, maxWaitMs: 100 });
    const result = await this.#target.atLeader(async (leader) => {
      const response = await brokers.ask(leader, ...request);
      return response && readFetch(response);
    });
    // If the log now starts after the position, go on there. The history checker reports the skipped records.
    const start = result?.errorCode === OFFSET_OUT_OF_RANGE && result.partition.logStartOffset;
    if (typeof start === 'bigint' && start > this.#next) this.#next = start;
    if (result?.errorCode !== NONE) return { ...(result && { errorCode: result.errorCode }) };
    const { batches, highWatermark } = result;
    const records = batches
      .filter(isCommitted((result.partition.abortedTransactions ?? []) as readonly Tree[]))
      .flatMap((batch) => batch.records)
      .filter(({ offset }) => offset >= this.#next) // The first batch may begin before the requested offset.
      .map(({ offset, value }) => [Number(offset), textOf(value)] as const);
    const last = batches.at(-1);
    if (last) this.#next = lastOffset(last) + 1n;
    if (records.length > 0)
      history.record({ op: 'poll', ...this.#reading, records, highWatermark: Number(highWatermark) });
    return { errorCode: NONE, highWatermark };
  }

  /** Reads to the end after all faults, which should not be below the last acknowledged record. */
  async readToEnd(): Promise<void> {
    const { history, log, name } = this.#target;
    const endOffset = log.end;
    let looks = 0;
    await until(this.#target, `a leader that returns the records of ${name}`, async () => {
      for (;;) {
        const before = this.#next;
        const { highWatermark } = await this.#poll();
        if (highWatermark === undefined) return undefined;
        if (this.#next >= endOffset && this.#next >= highWatermark) return true;
        if (this.#next > before) continue;
        // A leader that withholds records below its high watermark has not shown that they are gone.
        const isWithheld = this.#reading.isolation === undefined && this.#next < highWatermark;
        return (!isWithheld && (history.mayHaveLoss || ++looks === mostLooksAtEnd)) || undefined;
      }
    });
    if (!history.mayHaveLoss || this.#next >= endOffset)
      history.record({ op: 'poll', ...this.#reading, records: [], final: true });
  }
}

const textOf = (value: Uint8Array | null): string => (value === null ? 'null' : labelOf(value));

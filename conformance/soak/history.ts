/**
 * Records what the clients of a load have done and seen. The history checker then searches it for anomalies,
 * such as records that are read in the wrong order, and each kind of anomaly becomes a failed check.
 */

import type { RequirementId } from '../../spec/requirements/index.ts';
import type { CaseContext } from '../case.ts';
import type { Meaning } from '../driver/checks/meaning.ts';
import type { KnownLog, SentBatch } from '../faults/workload/known-log.ts';
import { nameOf } from '../faults/workload/writers.ts';
import type { AnomalyKind } from '../judging/history/anomalies.ts';
import { HistoryChecker } from '../judging/history/check-history.ts';
import type { Operation } from '../judging/history/operations.ts';

const ofRecords: Meaning = { consequence: 'records' };

/**
 * The requirement that each anomaly violates. Lost, changed, repeated and misplaced data is missing here,
 * because the checker of acknowledged data reports it after it has read the log.
 */
const violations: Partial<Record<AnomalyKind, readonly [RequirementId, Meaning?]>> = {
  'skipped-record': ['GUA-015', ofRecords],
  'aborted-read': ['MARK-007', ofRecords],
  'uncommitted-read': ['MARK-003', ofRecords],
  'torn-transaction': ['GUA-035', ofRecords],
  'read-order': ['FET-047', ofRecords],
  'watermark-back': ['FET-009'],
  'watermark-order': ['FET-009'],
};

/** Returns the fields that name the partition in an operation. */
export const placeOfLog = ({ partition }: KnownLog): { topic: string; partition: number } => ({
  topic: partition.topic,
  partition: partition.index,
});

export class History {
  /** The number of acknowledged records of each partition, without those of transactions. */
  readonly acknowledged: number[];
  /** Acknowledged commits of offsets, and transactions whose end was acknowledged. */
  commits = 0;
  transactions = 0;
  /** The records and other operations that the checker holds. */
  size = 0;
  #operations = 0;
  #hasReusedOffset = false;
  readonly #context: CaseContext;
  readonly #checker = new HistoryChecker();
  readonly #failed = new Set<string>();
  readonly #keep: ((operation: Operation) => void) | undefined;

  constructor(context: CaseContext, keep?: (operation: Operation) => void) {
    this.acknowledged = context.cluster.nodes.map(() => 0);
    this.#context = context;
    this.#keep = keep;
  }

  get total(): number {
    return this.acknowledged.reduce((sum, count) => sum + count, 0);
  }

  /**
   * Whether a record was acknowledged at the offset of another one. The load then ends, so that the final
   * read can tell a loss from a wrong offset.
   */
  get mayHaveLoss(): boolean {
    return this.#hasReusedOffset;
  }

  /** Fails the requirement, once for each `cause`, so that a lasting error does not fill the report. */
  fail(requirement: RequirementId, cause: string, check: (expect: CaseContext['expect']) => void): void {
    if (this.#failed.has(`${requirement} ${cause}`)) return;
    this.#failed.add(`${requirement} ${cause}`);
    check(this.#context.expect);
  }

  /** Fails the requirement because a request of the load has got an error that no client retries. */
  noteRefusal(requirement: RequirementId, what: string, errorCode: number): void {
    const error = nameOf(errorCode);
    this.fail(requirement, error, (expect) => expect.undeclared(requirement, error, what).equals('NONE'));
  }

  /** Takes the operations in the order in which they ended. */
  record(operation: Operation): void {
    this.#checker.take(operation, ++this.#operations);
    this.size += operation.op === 'send' ? operation.values.length : 1;
    this.#keep?.(operation);
  }

  /** Records a batch that its producer does not send again, and notes whether it has reused an offset. */
  recordSend(process: string, log: KnownLog, batch: SentBatch, transaction?: string): void {
    this.#hasReusedOffset ||= log.hasLostRecords;
    this.record({
      op: 'send',
      process,
      ...placeOfLog(log),
      values: batch.records.map(({ value }) => value),
      idempotent: batch.producer !== undefined,
      ...(transaction !== undefined && { transaction }),
      result: batch.isAcknowledged ? 'ok' : 'unknown',
      ...(batch.offset !== undefined && { offset: Number(batch.offset) }),
    });
  }

  /**
   * Ends the history, and fails the requirement of the first anomaly of each kind. With `isComplete` every
   * partition was read to its end, so a history without an anomaly shows that consumers get every record.
   */
  check(isComplete: boolean): void {
    const { anomalies } = this.#checker.end();
    if (isComplete && anomalies.length === 0)
      this.#context.expect('FET-047', anomalies.length, 'anomalies in the history').equals(0);

    for (const { kind, message } of anomalies) {
      const [requirement, meaning] = violations[kind] ?? [];
      if (requirement === undefined) continue;
      // `after` is empty, because the latest request has nothing to do with the anomaly.
      this.fail(requirement, kind, (expect) =>
        expect
          .undeclared(requirement, message, `${kind} in the history`, { ...meaning, after: [] })
          .equals('none'),
      );
    }
  }
}

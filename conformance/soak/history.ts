/** What the clients of a soak have done and seen. Every operation goes to the history checker. */

import type { RequirementId } from '../../spec/requirements/index.ts';
import type { KnownLog, SentBatch } from '../faults/workload/known-log.ts';
import { nameOf } from '../faults/workload/writers.ts';
import type { AnomalyKind } from '../judging/history/anomalies.ts';
import { HistoryChecker } from '../judging/history/check-history.ts';
import type { Operation } from '../judging/history/operations.ts';
import type { Suspicion } from '../judging/timeline/focus.ts';
import { type FinalRead, type Finding, isLoss } from '../judging/verdict/soak-outcome.ts';

/** The requirement that an anomaly violates, where it is only one. */
const meanings: Partial<Record<AnomalyKind, Suspicion>> = {
  'skipped-record': { requirement: 'GUA-015', consequence: 'records' },
  'aborted-read': { requirement: 'MARK-007', consequence: 'records' },
  'uncommitted-read': { requirement: 'MARK-003', consequence: 'records' },
  'torn-transaction': { requirement: 'GUA-035', consequence: 'records' },
  'unreplicated-read': { requirement: 'FET-003' },
  'watermark-back': { requirement: 'FET-009' },
  'watermark-order': { requirement: 'FET-009' },
};

/** The checker of acknowledged data decides about these, after it has read the log. */
const ofData: readonly string[] = [
  'lost-record',
  'changed-record',
  'duplicate-record',
  'lost-commit',
] satisfies AnomalyKind[];

export const findingText = ({ requirement, message }: Finding): string =>
  requirement === undefined ? message : `${requirement}: ${message}`;

/** Returns the fields that name the partition in an operation. */
export const placeOfLog = ({ partition }: KnownLog): { topic: string; partition: number } => ({
  topic: partition.topic,
  partition: partition.index,
});

export class History {
  /**
   * The number of acknowledged records of each partition of the current topic, without those of transactions.
   */
  readonly acknowledged: number[];
  readonly findings: Finding[] = [];
  /** Of all topics that have been read again, also those of the situations. */
  readonly finalRead = { read: 0, unread: 0 } satisfies FinalRead;
  repeatedBatches = 0;
  read = 0;
  /** Acknowledged commits of offsets, and transactions whose end was acknowledged. */
  commits = 0;
  transactions = 0;
  begunTransactions = 0;
  #operations = 0;
  /** A record was acknowledged at the offset of another one. */
  hasReusedOffset = false;
  /** The acknowledged records of the earlier topics. */
  #earlier = 0;
  /** The records and other operations that the checker holds. */
  size = 0;
  #checker = new HistoryChecker();
  readonly #keep: (operation: Operation) => void;

  constructor(partitions: number, keep: (operation: Operation) => void = () => undefined) {
    this.acknowledged = Array.from({ length: partitions }, () => 0);
    this.#keep = keep;
  }

  get total(): number {
    return this.acknowledged.reduce((sum, count) => sum + count, this.#earlier);
  }

  /** Only this ends the soak early. The final read decides whether records are lost. */
  get mayHaveLoss(): boolean {
    return this.hasReusedOffset || this.findings.some(isLoss);
  }

  /**
   * Keeps the first finding of each requirement, consequence and error, so that a known one hides no other.
   */
  note(finding: Finding): void {
    const keyOf = ({ requirement, message, consequence, difference, isUnreadable }: Finding): string =>
      [
        requirement ?? message,
        consequence,
        difference?.kind === 'error' && difference.actual,
        isUnreadable,
      ].join();
    if (!this.findings.some((each) => keyOf(each) === keyOf(finding))) this.findings.push(finding);
  }

  /** Notes that a request of the load has got an error that no client retries. */
  noteRefusal(requirement: RequirementId, what: string, errorCode: number): void {
    const actual = nameOf(errorCode);
    const difference = { kind: 'error', actual, expected: 'NONE' } as const;
    this.note({ requirement, consequence: 'error', difference, message: `${what} got ${actual}` });
  }

  /** Takes the operations in the order in which they ended. */
  record(operation: Operation): void {
    this.#checker.take(operation, ++this.#operations);
    this.size += operation.op === 'send' ? operation.values.length : 1;
    this.#keep(operation);
  }

  /** Records a batch that its producer does not send again, and notes whether it has reused an offset. */
  recordSend(process: string, log: KnownLog, batch: SentBatch, transaction?: string): void {
    this.hasReusedOffset ||= log.hasLostRecords;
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

  /** After a final read: keeps only the findings and counts, for a load that goes on with new topics. */
  renew(): void {
    for (const anomaly of this.anomalies()) this.note(anomaly);
    this.#earlier = this.total;
    this.#checker = new HistoryChecker();
    this.size = 0;
    this.acknowledged.fill(0);
  }

  /** Ends the history, and returns its anomalies. */
  anomalies(): Finding[] {
    const { anomalies, counts } = this.#checker.end();
    return Object.entries(counts)
      .filter(([kind]) => !ofData.includes(kind))
      .map(([kind, count]) => {
        const { line, message } = anomalies.find((anomaly) => anomaly.kind === kind)!;
        const more = count > 1 ? ` (and ${count - 1} more)` : '';
        return {
          ...meanings[kind as AnomalyKind],
          message: `${kind} in line ${line} of the history: ${message}${more}`,
        };
      });
  }
}

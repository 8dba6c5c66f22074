/** Mutants of chapter 24: each acknowledges or shows what too few replicas have, or counts the wrong ones. */
import type { Mutant } from './define.ts';

const leadership = 'reference/partitions/isr/partition-leader.ts';
const partition = 'reference/partitions/replication/partition.ts';

export const isrMutants: readonly Mutant[] = [
  {
    id: 'ISR-001-a',
    requirement: 'ISR-001',
    file: 'reference/partitions/isr/follower-progress.ts',
    from: 'return this.logEndOffset === leaderEndOffset || nowMs - this.#lastCaughtUpMs <= lagTimeMaxMs;',
    to: 'return this.logEndOffset >= 0 || nowMs - this.#lastCaughtUpMs <= lagTimeMaxMs;',
    killedBy: 'isr/slow-follower',
  },
  {
    id: 'ISR-003-a',
    requirement: 'ISR-003',
    file: leadership,
    from: 'const isInSync = fetchOffset >= log.highWatermark &&',
    to: 'const isInSync = fetchOffset > log.highWatermark &&',
    killedBy: 'isr/slow-follower',
  },
  {
    id: 'ISR-003-b',
    requirement: 'ISR-003',
    file: leadership,
    from: 'fetchOffset >= log.highWatermark && fetchOffset >= this.startOffset;',
    to: 'fetchOffset >= log.highWatermark;',
    killedBy: 'isr/joining-follower',
  },
  {
    id: 'ISR-005-a',
    requirement: 'ISR-005',
    file: leadership,
    from: 'effectiveMinIsr: this.minIsr(log), // ISR-005',
    to: 'effectiveMinIsr: 1,',
    killedBy: 'isr/below-minimum',
  },
  {
    id: 'ISR-020-a',
    requirement: 'ISR-020',
    file: partition,
    from: 'if (this.highWatermark < requiredOffset) return undefined;',
    to: 'if (this.log.logEndOffset < requiredOffset) return undefined;',
    killedBy: 'isr/below-minimum',
  },
  {
    id: 'ISR-021-a',
    requirement: 'ISR-021',
    file: partition,
    from: 'if (acks === -1 && leadership.isr.length < leadership.minIsr(this.log)) {',
    to: 'if (acks === -1 && leadership.isr.length < 1) {',
    killedBy: 'isr/below-minimum',
  },
  {
    id: 'ISR-022-a',
    requirement: 'ISR-022',
    file: partition,
    from: 'return this.isLeader ? errorCodes.NONE : errorCodes.NOT_LEADER_OR_FOLLOWER;',
    to: 'return this.isLeader ? errorCodes.NONE : errorCodes.LEADER_NOT_AVAILABLE;',
    killedBy: 'isr/not-the-leader',
  },
  {
    id: 'DRC-007-a',
    requirement: 'DRC-007',
    file: 'reference/partitions/offsets/delete-records.ts',
    from: 'if (answer.lowWatermark < target) waiting.push({ partition, target, answer }); // DRC-007',
    to: '',
    killedBy: 'isr/deleted-records',
  },
  {
    id: 'DRC-008-a',
    requirement: 'DRC-008',
    file: 'reference/partitions/offsets/delayed-delete.ts',
    from: '?? errorCodes.REQUEST_TIMED_OUT; // DRC-008',
    to: '?? errorCodes.NONE;',
    killedBy: 'isr/deleted-records',
  },
  {
    id: 'PRD-031-a',
    requirement: 'PRD-031',
    file: 'reference/partitions/produce/delayed-produce.ts',
    from: 'waiting.verdict.errorCode = this.#resultOf(waiting) ?? errorCodes.REQUEST_TIMED_OUT;',
    to: 'waiting.verdict.errorCode = this.#resultOf(waiting) ?? errorCodes.REQUEST_TIMED_OUT;\n      if (this.#resultOf(waiting) === undefined) Object.assign(waiting.verdict, { baseOffset: -1 });',
    killedBy: 'isr/below-minimum',
  },
  {
    id: 'ISR-004-a',
    requirement: 'ISR-004',
    file: leadership,
    from: 'this.#maximalIsr = [...new Set([...this.isr, ...isr])];',
    to: 'this.#maximalIsr = isr;',
    killedBy: 'isr/unanswered-change',
  },
  {
    id: 'ISR-023-a',
    requirement: 'ISR-023',
    file: 'reference/partitions/replication/replica-manager.ts',
    from: 'return isElsewhere ? errorCodes.NOT_LEADER_OR_FOLLOWER : errorCodes.UNKNOWN_TOPIC_OR_PARTITION;',
    to: 'return errorCodes.UNKNOWN_TOPIC_OR_PARTITION;',
    killedBy: 'isr/not-a-replica',
  },
];

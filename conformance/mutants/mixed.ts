/** Mutants that show only where two features meet. The mixed models find them. */
import type { Mutant } from './define.ts';

export const mixedMutants: readonly Mutant[] = [
  {
    // A retry is acknowledged while its first copy is not replicated.
    id: 'GUA-016-m',
    requirement: 'GUA-016',
    file: 'reference/partitions/produce/produce.ts',
    from: 'if (command.acks === -1) {',
    to: 'if (command.acks === -1 && !info.duplicate) {',
    killedBy: 'properties/mixed-with-faults',
  },
  {
    // After a restart with two open transactions the last stable offset is that of the later one.
    id: 'MARK-019-m',
    requirement: 'MARK-019',
    file: 'reference/storage/markers/partition-transactions.ts',
    from: 'open.sort((one, other) => one.first - other.first);',
    to: 'open.sort((one, other) => other.first - one.first);',
    killedBy: 'properties/mixed-on-one-broker-with-faults',
  },
  {
    // After a restart the last of the batches with the largest timestamp counts as the first.
    id: 'LOF-005-m',
    requirement: 'LOF-005',
    file: 'reference/storage/log/segment.ts',
    from: 'if (batchScanner.maxTimestampMs > this.maxTimestampMs) {',
    to: 'if (batchScanner.maxTimestampMs >= this.maxTimestampMs) {',
    killedBy: 'properties/mixed-on-one-broker-with-faults',
  },
  {
    // A follower takes no batch behind a gap that compaction has left.
    id: 'GUA-064-m',
    requirement: 'GUA-064',
    file: 'reference/storage/log/append-follower.ts',
    from: '  const refused = prepare(state, batch, leaderEpoch(',
    to: '  if (batch.firstOffset > state.logEndOffset) return undefined;\n  const refused = prepare(state, batch, leaderEpoch(',
    killedBy: 'properties/mixed-with-faults',
  },
];

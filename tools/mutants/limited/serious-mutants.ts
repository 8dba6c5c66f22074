/**
 * Mutants that harm the data of a correct application, and that their cases find without access to files.
 * Model-labelled.
 */
export const seriousMutants: readonly string[] = [
  // Acknowledged records are lost.
  ...['CMP-001-a', 'CMP-001-b', 'CMP-001-c', 'CMP-006-a', 'CMP-010-a', 'RCV-001-a'],
  ...['RET-002-a', 'RET-005-a', 'RET-011-a'],
  ...['GUA-012-a', 'GUA-014-a', 'GUA-015-a', 'GUA-016-a', 'GUA-016-c', 'GUA-017-a', 'GUA-018-a'],
  // Committed offsets are lost.
  ...['GOF-001-a', 'GUA-030-a', 'GUA-031-a', 'GUA-031-b'],
  // Records are stored twice.
  ...['IDM-007-a', 'GUA-020-a'],
  // Transactions are not atomic.
  ...['TXN-005-a', 'TXN-011-a', 'MARK-007-a', 'GUA-034-a', 'GUA-035-a'],
];

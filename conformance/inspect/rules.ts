/**
 * The requirements under which `ktck check` reports some errors, although they belong to other chapters than
 * those on storage.
 */
import type { RequirementId } from '../../spec/requirements/index.ts';

export const ruleOf = {
  /** One entry for each aborted transaction. */
  transactionIndex: 'MARK-016',
  /** Open transactions and coordinators in a producer snapshot. */
  snapshotOfTransactions: 'MARK-017',
  /** The node and cluster of the directory. */
  identity: 'DIR-006',
} as const satisfies Readonly<Record<string, RequirementId>>;

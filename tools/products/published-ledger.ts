/** The ledger from which pages are written. */
import { collectLedger } from '../../conformance/reports/traceability/collect.ts';
import type { Ledger } from '../../conformance/reports/traceability/model.ts';
import { caseDigests } from './case-digests.ts';

/** Collects the ledger of the clone, and marks the results of products that are older than their cases. */
export const publishedLedger = async (root: string): Promise<Ledger> =>
  await collectLedger(root, await caseDigests());

/**
 * Names the cases that must pass for a requirement that has no mutant (a deliberate bug that violates it).
 * For other requirements these are the cases that fail on their mutants.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';

/** All of these must pass. A requirement that only one case checks needs no entry. */
export const casesWithoutMutant: Partial<Record<RequirementId, readonly string[]>> = {
  'CLT-001': [
    'clients/leader-moves-under-consumer',
    'clients/fetch-error',
    'clients/fetch-connection-closed',
  ],
  'CLT-002': ['clients/leader-moves-under-producer', 'clients/unanswered-produce'],
  'CLT-072': ['clients/headers-read', 'clients/headers-written'],
  'MARK-015': ['markers/fencing'],
  'OLD-032': ['legacy/checksums', 'legacy/record-rules'],
  'PRD-024': [
    'produce/cut-short',
    'produce/no-batch',
    'produce/old-formats',
    'produce/transactional-bit',
    'produce/two-batches',
    'produce/unknown-codec',
  ],
  'RSP-007': ['protocol/fields-classic-member', 'protocol/fields-consumer-member'],
  'VAL-015': [
    'validation/control-batch',
    'validation/counts',
    'validation/keyless',
    'validation/sequence-missing',
  ],
};

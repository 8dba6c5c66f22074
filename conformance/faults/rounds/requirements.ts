/**
 * The requirements that the fault rounds check, besides those of acknowledged data. The same comparison
 * belongs to one requirement after a failover, and to another after the restart of all nodes. For example, a
 * lost committed offset violates GUA-030 after a failover, and GOF-001 after a restart. `ktck explain ID`
 * prints a requirement.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';

/** The requirements that hold whatever faults came before. */
const general = [
  'DRC-001',
  'GOF-004',
  'GOF-012',
  'GRP-021',
  'GRP-022',
  'GRP-034',
  'GRP-039',
  'GUA-097',
  'GUA-100',
  'IDM-001',
  'IDM-002',
  'IDM-003',
  'LOF-003',
  'TXN-006',
  'TXN-014',
] as const;

/** The further requirements that a wrong answer can violate before the first fault. */
export const beforeFaults: readonly RequirementId[] = [
  'CFG-007',
  'GOF-005',
  'GRP-029',
  'PIPE-011',
  'PRD-009',
  'PRD-017',
  'TOP-024',
  'TOP-030',
  'TXN-002',
  'TXN-003',
];

/** The requirements that apply where single nodes fail, and the others take over. */
export const afterFailover: readonly RequirementId[] = [
  ...general,
  'GUA-003',
  'GUA-008',
  'GUA-010',
  'GUA-011',
  'GUA-014',
  'GUA-015',
  'GUA-022',
  'GUA-030',
  'GUA-032',
  'GUA-033',
  'GUA-035',
  'GUA-036',
  'GUA-037',
  'GUA-061',
  'GUA-062',
  'GUA-064',
  'GUA-094',
  'GUA-096',
  'TOP-006',
];

/**
 * For a cluster whose nodes are all killed together: maps each requirement of a failover to the one that
 * replaces it. Those that are missing here do not apply.
 */
export const afterRestart: Readonly<Record<string, RequirementId>> = {
  ...Object.fromEntries(general.map((id) => [id, id])),
  'GUA-010': 'GUA-091',
  'GUA-011': 'TOP-024',
  'GUA-030': 'GOF-001',
  'GUA-032': 'GRP-017',
  'GUA-033': 'CGP-014',
  'GUA-035': 'TXN-011',
  'GUA-036': 'TXN-027',
  'GUA-037': 'TXN-027',
  'TXN-011': 'TXN-011',
};

/** Returns the requirement under which a comparison counts, if it counts with these faults. */
export const countedAs = (compared: string, hasFailover: boolean): RequirementId | undefined =>
  hasFailover ? afterFailover.find((id) => id === compared) : afterRestart[compared];

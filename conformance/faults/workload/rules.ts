/**
 * Says which requirement each check of the clients in a fault test belongs to. The clients make the same
 * checks all the time, but a lost record violates one requirement without a fault, another after a restart,
 * and a third after a failover.
 */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { State } from './state.ts';

/**
 * The things that the clients check, such as that an acknowledged record or a record that was read is kept.
 */
type Guarantee =
  | 'keepsAcknowledged'
  | 'keepsRead'
  | 'agreesWithLeader'
  | 'acceptsBatch'
  | 'continuesSequence'
  | 'knowsRetry'
  | 'continuesTransaction'
  | 'keepsOpen'
  | 'endsTransaction'
  | 'keepsOffset'
  | 'keepsTransactionalOffset'
  | 'keepsMember';

export type Rules = Readonly<Record<Guarantee, RequirementId>>;

/** The requirements that apply before any fault. */
export const undisturbed: Rules = {
  keepsAcknowledged: 'PRD-009',
  keepsRead: 'FET-015',
  agreesWithLeader: 'FET-015',
  acceptsBatch: 'PRD-009',
  continuesSequence: 'IDM-017',
  knowsRetry: 'IDM-001',
  continuesTransaction: 'TXN-049',
  keepsOpen: 'MARK-003',
  endsTransaction: 'TXN-005',
  keepsOffset: 'GOF-004',
  keepsTransactionalOffset: 'TXN-012',
  keepsMember: 'GRP-029',
};

/** The workload can show that these requirements are violated, but not that they are met. */
export const mayViolate: readonly RequirementId[] = [
  'IDM-004',
  'QTA-023',
  'AUN-019',
  'AUN-020',
  'ACL-020',
  'ACL-023',
];

/** Returns the requirements that apply after the restart of a partition's only replica. */
export const afterRestart = (keepsAcknowledged: RequirementId): Rules => ({
  ...undisturbed,
  keepsAcknowledged,
  continuesSequence: 'IDM-007',
  knowsRetry: 'IDM-007',
  continuesTransaction: 'TXN-042',
  keepsOpen: 'MARK-019',
  endsTransaction: 'TXN-011',
  keepsOffset: 'GOF-001',
  keepsTransactionalOffset: 'GOF-015',
  keepsMember: 'GRP-017',
});

/** The requirements that apply after leaders have moved while no broker was lost. */
export const afterMove: Rules = {
  ...undisturbed,
  keepsRead: 'GUA-015',
  agreesWithLeader: 'GUA-019',
  acceptsBatch: 'GUA-003',
  continuesSequence: 'GUA-021',
  knowsRetry: 'GUA-020',
};

/** Returns the requirements that apply after a cluster has lost a broker. */
export const afterLoss = (keepsAcknowledged: RequirementId = 'GUA-014'): Rules => ({
  ...afterMove,
  keepsAcknowledged,
  continuesTransaction: 'TXN-042',
  keepsOpen: 'GUA-035',
  endsTransaction: 'GUA-034',
  keepsOffset: 'GUA-030',
  keepsTransactionalOffset: 'GUA-037',
  keepsMember: 'GUA-032',
});

export const isAfterLoss = (rules: Rules): boolean => rules.keepsOpen === afterLoss().keepsOpen;

/**
 * The guarantees that belong to a feature. Lost records and offsets are not among them, because they always
 * count under the last fault.
 */
const features: readonly Guarantee[] = [
  'continuesSequence',
  'knowsRetry',
  'continuesTransaction',
  'endsTransaction',
  'keepsMember',
];

/**
 * Returns the rules, except that a feature which has already failed without a fault keeps its ordinary
 * requirement. So the fault is not blamed for an ordinary bug.
 */
export function exceptFailed(rules: Rules, failed: ReadonlySet<string>): Rules {
  const kept = features.map((feature) => [feature, undisturbed[feature]] as const);
  return rules === undisturbed
    ? rules
    : { ...rules, ...Object.fromEntries(kept.filter(([, id]) => failed.has(id))) };
}

/**
 * Adapts the rules after a loss to a state with fewer than three replicas, which the guarantees of a cluster
 * do not cover.
 */
export function rulesFor({ replicas }: State, rules: Rules): Rules {
  if (replicas === 3 || !isAfterLoss(rules)) return rules;
  return replicas === 1
    ? afterRestart('RCV-001')
    : { ...rules, keepsAcknowledged: 'ELE-033', keepsRead: 'ELE-033' };
}

export const idsOf = (...all: readonly Rules[]): RequirementId[] => [
  ...new Set(all.flatMap((rules) => Object.values(rules))),
];

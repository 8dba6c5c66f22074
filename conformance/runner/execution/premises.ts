/**
 * What must have occurred in a case before a check that holds can meet its requirement.
 *
 * Shape   a check that needs more says so itself, with `isVacuous`.
 */
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { Accepted } from '../../driver/responses/accepted-requests.ts';
import type { PerformedFault } from './case-subject.ts';

export type Premise = Accepted | PerformedFault;

const neededBy: Partial<Record<Premise, readonly RequirementId[]>> = {
  'idempotent batch': ['IDM-001', 'IDM-003', 'IDM-007', 'IDM-017', 'GUA-020', 'GUA-021', 'REP-018'],
  'transactional batch': ['MARK-003', 'MARK-007', 'MARK-008', 'MARK-019', 'GUA-034', 'GUA-035', 'TIR-026'],
  'topic setting': ['GUA-010'],
  EndTxn: ['TXN-005', 'TXN-006', 'GUA-034'],
  TxnOffsetCommit: ['TXN-012', 'GOF-015', 'GUA-037'],
  OffsetCommit: ['GOF-001', 'GOF-004', 'GUA-030', 'GUA-031'],
  SyncGroup: ['GRP-017', 'GRP-029', 'GUA-032'],
  AddPartitionsToTxn: ['TXN-028'],
  DeleteTopics: ['TOP-023'],
  DeleteRecords: ['DRC-001', 'TIR-014'],
  kill: ['RCV-001', 'CMP-010', 'GOF-001', 'GOF-015', 'GRP-017', 'CGP-014', 'TXN-011'],
  wipe: ['GUA-012'],
  'power loss': ['GUA-085', 'GUA-086'],
};

const premises = Object.entries(neededBy) as [Premise, readonly RequirementId[]][];

/** They have the effect of a lost node on leaders or replicas. */
const losses: readonly Premise[] = [
  'fault',
  'ElectLeaders',
  'AlterPartitionReassignments',
  'BrokerHeartbeat',
];

export function hasPremises(id: RequirementId, hasOccurred: (premise: Premise) => boolean): boolean {
  const { trigger, profile } = requirements[id];
  // Under other profiles a case may impersonate the node that is lost.
  const needsLoss = trigger === 'node-loss' && (profile === 'protocol' || profile === 'isr');
  // A replica must also join the ISR of a new partition.
  return (
    (!needsLoss || id === 'GUA-064' || losses.some(hasOccurred)) &&
    premises.every(([premise, ids]) => !ids.includes(id) || hasOccurred(premise))
  );
}

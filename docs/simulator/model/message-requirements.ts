/** The requirement that says most about a message. */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { CLIENT, type MessageView } from './view.ts';

const ofErrors: Readonly<Record<string, RequirementId>> = {
  STALE_CONTROLLER_EPOCH: 'CTL-011',
  STALE_BROKER_EPOCH: 'CTL-010',
  DUPLICATE_BROKER_REGISTRATION: 'REG-003',
  NOT_ENOUGH_REPLICAS: 'ISR-021',
  MEMBER_ID_REQUIRED: 'GRP-003',
  INELIGIBLE_REPLICA: 'ELE-010',
};

const ofApis: Readonly<Record<string, RequirementId>> = {
  Produce: 'ISR-020',
  Metadata: 'META-017',
  ApiVersions: 'META-002',
  OffsetForLeaderEpoch: 'OLE-001',
  LeaderAndIsr: 'CTL-015',
  UpdateMetadata: 'CTL-030',
  StopReplica: 'CTL-021',
  ControlledShutdown: 'SHD-002',
  AlterPartition: 'ISR-001',
  BrokerRegistration: 'REG-002',
  BrokerHeartbeat: 'REG-005',
  ControllerRegistration: 'REG-038',
  Vote: 'QUO-055',
  BeginQuorumEpoch: 'QUO-065',
  EndQuorumEpoch: 'QUO-002',
  UpdateRaftVoter: 'QUO-011',
  Fetch: 'REP-009',
  FindCoordinator: 'GRP-002',
  JoinGroup: 'GRP-004',
  SyncGroup: 'GRP-015',
  Heartbeat: 'GRP-006',
  InitProducerId: 'TXN-002',
  AddPartitionsToTxn: 'TXN-007',
  EndTxn: 'TXN-005',
  WriteTxnMarkers: 'MARK-029',
  connect: 'ZKT-007',
  ping: 'ZKT-006',
  closeSession: 'ZKT-005',
  'watch event': 'ZKT-008',
  exists: 'ZKT-009',
  getData: 'ZKT-009',
  getChildren: 'ZKT-009',
  getChildren2: 'ZKT-009',
  setData: 'ZKT-002',
  create2: 'ZKT-003',
  multi: 'ZKT-012',
};

/** Errors that belong to normal operation, by API and error. */
const expectedErrors: Readonly<Record<string, string>> = {
  'LeaderAndIsr STALE_CONTROLLER_EPOCH':
    'A broker also returns this error for a repeated LeaderAndIsr, whose leader epoch it already has.',
  'FindCoordinator COORDINATOR_NOT_AVAILABLE':
    'The internal topic is still being created. The client retries.',
  'JoinGroup MEMBER_ID_REQUIRED': 'A new member gets its id this way, and joins again with it.',
  'Heartbeat REBALANCE_IN_PROGRESS': 'This tells the member to rejoin.',
};

export const explanationOf = ({ api, error }: MessageView): string | undefined =>
  expectedErrors[`${api} ${error}`];

export function requirementOfMessage({ api, error = '', from, to }: MessageView): RequirementId {
  if (api === 'Fetch' && [from, to].includes(CLIENT)) return 'FET-003';
  // Kafka also gives this error to a partition whose leader epoch the broker has already.
  if (api === 'LeaderAndIsr' && error === 'STALE_CONTROLLER_EPOCH') return 'CTL-012';
  return ofErrors[error] ?? ofApis[api] ?? 'WIRE-019';
}

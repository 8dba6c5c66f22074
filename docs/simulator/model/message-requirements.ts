/** The requirement that says most about a message. */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { CLIENT, type MessageView } from './view.ts';

const ofErrors: Readonly<Record<string, RequirementId>> = {
  STALE_CONTROLLER_EPOCH: 'CTL-011',
  STALE_BROKER_EPOCH: 'CTL-010',
  DUPLICATE_BROKER_REGISTRATION: 'REG-003',
  NOT_ENOUGH_REPLICAS: 'ISR-021',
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

export function requirementOfMessage({ api, error = '', from, to }: MessageView): RequirementId {
  if (api === 'Fetch' && [from, to].includes(CLIENT)) return 'FET-003';
  // Kafka also gives this error to a partition whose leader epoch the broker has already.
  if (api === 'LeaderAndIsr' && error === 'STALE_CONTROLLER_EPOCH') return 'CTL-012';
  return ofErrors[error] ?? ofApis[api] ?? 'WIRE-019';
}

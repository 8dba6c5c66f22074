/**
 * The states of the migration driver of a KRaft controller, and which event leads to which state.
 *
 * Shape   a table; an event that a state does not have cannot happen in it.
 * Errors  such an event is a broken invariant.
 * Source  kafka@3.9:metadata/src/main/java/org/apache/kafka/metadata/migration/KRaftMigrationDriver.java#isValidStateChange;
 *         KIP-866
 */
import { assert } from '../../core/base/assert.ts';

export type DriverState =
  | 'UNINITIALIZED'
  | 'INACTIVE'
  | 'WAIT_FOR_CONTROLLER_QUORUM'
  | 'WAIT_FOR_BROKERS'
  | 'BECOME_CONTROLLER'
  | 'ZK_MIGRATION'
  | 'SYNC_KRAFT_TO_ZK'
  | 'KRAFT_CONTROLLER_TO_BROKER_COMM'
  | 'DUAL_WRITE';

export type DriverEvent =
  | '/migration is read'
  | 'elected'
  | 'resigned'
  | 'controllers are ready'
  | 'copied by an earlier leader'
  | 'nothing to migrate'
  | 'brokers are ready'
  | '/controller is claimed, nothing copied'
  | '/controller is claimed'
  | 'metadata are copied'
  | 'ZooKeeper is up to date'
  | 'brokers are informed';

type Events = Partial<Record<DriverEvent, DriverState>>;

const LEADERSHIP_LOST = { resigned: 'INACTIVE' } as const;

/** @requirement MIG-001 */
export const driverStates: Readonly<Record<DriverState, Events>> = {
  UNINITIALIZED: { '/migration is read': 'INACTIVE' },
  INACTIVE: { elected: 'WAIT_FOR_CONTROLLER_QUORUM' },
  WAIT_FOR_CONTROLLER_QUORUM: {
    'controllers are ready': 'WAIT_FOR_BROKERS',
    'copied by an earlier leader': 'BECOME_CONTROLLER',
    'nothing to migrate': 'INACTIVE',
    ...LEADERSHIP_LOST,
  },
  WAIT_FOR_BROKERS: { 'brokers are ready': 'BECOME_CONTROLLER', ...LEADERSHIP_LOST },
  BECOME_CONTROLLER: {
    '/controller is claimed, nothing copied': 'ZK_MIGRATION',
    '/controller is claimed': 'SYNC_KRAFT_TO_ZK',
    ...LEADERSHIP_LOST,
  },
  ZK_MIGRATION: { 'metadata are copied': 'SYNC_KRAFT_TO_ZK', ...LEADERSHIP_LOST },
  SYNC_KRAFT_TO_ZK: {
    'ZooKeeper is up to date': 'KRAFT_CONTROLLER_TO_BROKER_COMM',
    ...LEADERSHIP_LOST,
  },
  KRAFT_CONTROLLER_TO_BROKER_COMM: { 'brokers are informed': 'DUAL_WRITE', ...LEADERSHIP_LOST },
  DUAL_WRITE: LEADERSHIP_LOST,
};

export function nextDriverState(state: DriverState, event: DriverEvent): DriverState {
  const next = driverStates[state][event];
  assert(next !== undefined, `the migration driver does not expect "${event}" in ${state}`);
  return next;
}

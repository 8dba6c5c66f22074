/** The parts of a broker that a report can suggest as the place of a bug. `rules.ts` chooses one. */
import type { FeatureId } from '../../../spec/features/index.ts';

/**
 * The feature, the words after "check" in the report, the chapter in `spec/text`, and the file in
 * `reference`.
 */
type Part = readonly [mechanism: FeatureId, check: string, chapter: string, code: string];

export const parts = {
  sessions: [
    'membership',
    'how lost and returning brokers are noticed',
    '20-membership.md',
    'cluster/membership/membership.ts',
  ],
  zkRegistration: [
    'membership',
    'the registration of brokers in ZooKeeper',
    '29-zookeeper-membership.md',
    'node/zookeeper/registration.ts',
  ],
  zkBrokerLoss: [
    'membership',
    'how the controller handles a broker that leaves',
    '33-broker-failure.md',
    'cluster/zk-controller/brokers.ts',
  ],

  quorum: [
    'controllers',
    'the election of a controller, and the log that it takes over',
    '34-quorum.md',
    'cluster/quorum/election.ts',
  ],
  controllerState: [
    'controllers',
    'the metadata from which a new controller elects leaders',
    '34-quorum.md',
    'cluster/quorum/election.ts',
  ],
  metadataLog: [
    'controllers',
    'that acknowledged metadata survives a restart and an election',
    '34-quorum.md',
    'cluster/quorum/metadata-log.ts',
  ],
  snapshots: [
    'controllers',
    'the snapshots and features of the metadata',
    '36-metadata-snapshots.md',
    'cluster/metadata/snapshot.ts',
  ],
  zkFailover: [
    'controllers',
    'the election of a controller, and the state that it loads',
    '30-controller-election.md',
    'cluster/zk-controller/failover.ts',
  ],
  stateMachines: [
    'controllers',
    'the states of partitions and replicas',
    '32-state-machines.md',
    'cluster/state-machines/transitions.ts',
  ],
  migration: [
    'controllers',
    'the migration from ZooKeeper',
    '37-migration.md',
    'cluster/migration/migration-driver.ts',
  ],

  epochs: [
    'fencing',
    'how epochs are raised, returned and compared',
    '40-fencing.md',
    'core/fencing/epoch-rules.ts',
  ],
  epochEnds: [
    'fencing',
    'where each leader epoch ends',
    '11-offsets.md',
    'storage/log/leader-epoch-cache.ts',
  ],
  isrChanges: [
    'fencing',
    'that the controller refuses ISR changes of a replaced leader',
    '40-fencing.md',
    'cluster/controller/alter-partition.ts',
  ],
  replacedController: [
    'fencing',
    'that a replaced controller resigns, and can change nothing',
    '30-controller-election.md',
    'cluster/zk-controller/control.ts',
  ],
  replacedLeader: [
    'fencing',
    'that a replaced leader can change nothing',
    '40-fencing.md',
    'core/fencing/epoch-rules.ts',
  ],

  leaderAndIsr: [
    'leader-and-isr',
    'how a broker applies the requests of the controller',
    '31-leader-and-isr.md',
    'partitions/leader-and-isr/leader-and-isr.ts',
  ],

  isr: [
    'replication',
    'the ISR and the high watermark of the leader',
    '24-isr.md',
    'partitions/replication/leader.ts',
  ],
  commit: [
    'replication',
    'when a record counts as committed',
    '39-guarantees.md',
    'partitions/replication/leader.ts',
  ],
  following: [
    'replication',
    "how a follower copies the leader's log",
    '23-replication.md',
    'partitions/replication/follower.ts',
  ],
  truncation: [
    'replication',
    "the truncation of a former leader's log",
    '23-replication.md',
    'partitions/replication/follower.ts',
  ],
  truncationAtStart: [
    'replication',
    "the truncation of a former leader's log where the new leader has deleted records",
    '23-replication.md',
    'partitions/replication/follower.ts',
  ],
  truncatedState: [
    'replication',
    'the indexes, producers and offsets of a log after a truncation',
    '23-replication.md',
    'storage/log/truncate.ts',
  ],
  followerState: [
    'replication',
    'the state that a follower derives from the batches that it copies',
    '23-replication.md',
    'storage/log/append-fetched.ts',
  ],
  placement: [
    'replication',
    'how replicas are placed on the brokers',
    '06-controller.md',
    'cluster/controller/placement.ts',
  ],
  election: [
    'replication',
    'the election of a leader from the ISR',
    '21-election.md',
    'cluster/election/elect-leader.ts',
  ],
  vote: [
    'replication',
    'the election of a leader that has all committed records',
    '39-guarantees.md',
    'cluster/quorum/election.ts',
  ],
  reassignment: [
    'replication',
    'the steps of a reassignment',
    '22-reassignment.md',
    'cluster/election/change-partition.ts',
  ],

  connections: [
    'requests',
    'how the requests of a connection are read and answered',
    '02-requests.md',
    'network/requests/socket-server.ts',
  ],
  waiting: [
    'requests',
    'when a waiting request is completed',
    '03-purgatory.md',
    'core/purgatory/purgatory.ts',
  ],
  retries: [
    'requests',
    'that the response to a retry waits for the replication of its batch',
    '07-produce.md',
    'partitions/produce/produce.ts',
  ],
  duplicates: [
    'idempotence',
    'that a batch of a new producer epoch is not taken for a retry',
    '09-idempotence.md',
    'storage/idempotence/producer-entry.ts',
  ],
  fetchLimits: ['requests', 'how a Fetch applies its limits', '10-fetch.md', 'partitions/fetch/fetch.ts'],
  fetchSessions: [
    'requests',
    'the state of fetch sessions',
    '27-fetch-sessions.md',
    'partitions/fetch-sessions/fetch-session.ts',
  ],

  segments: ['storage', 'how batches are appended to segments', '12-log.md', 'storage/log/log.ts'],
  recovery: [
    'storage',
    'what a log writes to disk and recovers at a start',
    '12-log.md',
    'storage/log/load-log.ts',
  ],
  producerState: [
    'storage',
    'how a log restores producers and transactions at a start',
    '12-log.md',
    'storage/log/load-producers.ts',
  ],
  checkpoints: [
    'storage',
    'the checkpoints of a log directory',
    '12-log.md',
    'storage/directories/checkpoints.ts',
  ],
  retention: ['storage', 'which segments retention deletes', '15-retention.md', 'storage/log/retention.ts'],
  directories: [
    'storage',
    'the handling of log directories',
    '18-directories.md',
    'storage/directories/log-manager.ts',
  ],

  indexes: ['indexing', 'the entries of the indexes', '13-index.md', 'storage/log/indexed-segment.ts'],
  offsetLookup: [
    'indexing',
    'the lookup of a batch by its offset',
    '13-index.md',
    'storage/log/indexed-segment.ts',
  ],
  transactionIndex: [
    'indexing',
    'the lookup of aborted transactions in the transaction indexes',
    '16-markers.md',
    'storage/log/aborted-in-region.ts',
  ],
  timeLookup: [
    'indexing',
    'the lookup of a record by its time',
    '13-index.md',
    'storage/log/timestamp-lookup.ts',
  ],

  cleaner: [
    'compaction',
    'which records and markers the cleaner removes',
    '17-compaction.md',
    'storage/compaction/batch-filter.ts',
  ],
  cleanedRange: [
    'compaction',
    'which part of a log the cleaner takes, and when',
    '17-compaction.md',
    'storage/compaction/clean-log.ts',
  ],
} as const satisfies Record<string, Part>;

export type PartName = keyof typeof parts;

/** The parts that only a design with an ISR has, and what another design has in their place. */
export const withoutIsr: Partial<Record<PartName, PartName>> = {
  isr: 'commit',
  isrChanges: 'replacedLeader',
  election: 'vote',
  controllerState: 'vote',
};

/** The parts that only KRaft mode has, and those of ZooKeeper mode in their place. */
export const withZooKeeper: Partial<Record<PartName, PartName>> = {
  sessions: 'zkBrokerLoss',
  quorum: 'zkFailover',
  controllerState: 'zkFailover',
  metadataLog: 'zkFailover',
  election: 'stateMachines',
};

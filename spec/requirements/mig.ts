/**
 * Requirements of the migration from ZooKeeper to KRaft: how KRaft controllers take over a running cluster.
 *
 * Shape   spliced by id into `spec/text/37-migration.md`.
 * Units   offsets count metadata records; epochs are whole numbers.
 */
import { area, must } from './define.ts';

const DRIVER =
  'kafka@3.9.2:metadata/src/main/java/org/apache/kafka/metadata/migration/KRaftMigrationDriver.java';
const CLIENT = 'kafka@3.9.2:core/src/main/scala/kafka/zk/KafkaZkClient.scala';
const COPY = 'kafka@3.9.2:core/src/main/scala/kafka/zk/ZkMigrationClient.scala';
const ACTIVATION =
  'kafka@3.9.2:metadata/src/main/java/org/apache/kafka/controller/ActivationRecordsGenerator.java';
const REGISTRATION =
  'kafka@3.9.2:metadata/src/main/java/org/apache/kafka/controller/ClusterControlManager.java#registerBroker';
const MIGRATION_PACKAGE = 'kafka@3.9.2:core/src/main/scala/kafka/zk/migration';
const SERVER_PACKAGE = 'kafka@3.9.2:core/src/main/scala/kafka/server';
const migrating = {
  profile: 'apache',
  applies: { modes: ['zk', 'kraft'], since: '3.4', until: '4.0' },
  seenBy: ['wire', 'lifecycle'],
} as const;

/** Append only: a number is never given twice. */
export const mig = area('MIG', {
  'MIG-001': must({
    title: 'The migration driver makes only valid state transitions',
    text: 'A KRaft controller MUST go through the steps of the migration only as the table of states permits.',
    why: 'Each step relies on the ones before: brokers must not get requests before the metadata is copied.',
    ...migrating,
    harm: 'other',
    trigger: 'fault',
    seenBy: ['mechanism'],
    source: [`${DRIVER}#isValidStateChange`, 'KIP-866'],
  }),
  'MIG-002': must({
    title: 'The migration waits for all controllers',
    text: `The active controller MUST NOT take over the cluster before every voter of its quorum has registered with
      zk_migration_ready.`,
    why: 'A controller without the setting would end the migration as soon as it is elected.',
    ...migrating,
    harm: 'data',
    trigger: 'fault',
    source: [`${DRIVER}#isControllerQuorumReadyForMigration`, 'KIP-919'],
  }),
  'MIG-003': must({
    title: 'The migration waits for all brokers',
    text: `The active controller MUST NOT take over the cluster before every broker that is registered in ZooKeeper or has a
      replica has registered with it, with is_migrating_zk_broker.`,
    why: 'A broker that does not know the KRaft controller would be left without a controller.',
    ...migrating,
    harm: 'data',
    trigger: 'fault',
    source: [`${DRIVER}#areZkBrokersReadyForMigration`],
  }),
  'MIG-004': must({
    title: 'Before the metadata is copied the controller only handles membership',
    text: `Until the metadata is copied, the controller MUST return NOT_CONTROLLER (41) to requests that change the
      metadata, and BROKER_ID_NOT_REGISTERED (102) to the registration of a broker in KRaft mode.`,
    why: 'Decisions that it made without the metadata could conflict with it.',
    ...migrating,
    harm: 'data',
    trigger: 'fault',
    source: [`${ACTIVATION}#recordsForEmptyLog`, REGISTRATION],
  }),
  'MIG-005': must({
    title: 'The KRaft controller replaces /controller by a persistent znode',
    text: `A KRaft controller MUST take over the cluster by one atomic write that replaces /controller by a persistent znode with
      its id and its quorum epoch in kraftControllerEpoch, and raises the number in /controller_epoch by one.`,
    why: `The higher epoch fences the requests and writes of the previous controller. A persistent znode stays while the
      quorum elects another leader, so that no broker becomes controller.`,
    ...migrating,
    harm: 'data',
    trigger: 'fault',
    source: [`${CLIENT}#tryRegisterKRaftControllerAsActiveController`, 'KIP-866'],
  }),
  'MIG-006': must({
    title: 'A former KRaft controller does not take over again',
    text: `A KRaft controller MUST NOT replace /controller if its kraftControllerEpoch is the same as its own quorum epoch or
      later.`,
    why: 'A controller that was paused may still believe that it leads the quorum.',
    ...migrating,
    harm: 'data',
    trigger: 'fault',
    source: [`${CLIENT}#tryRegisterKRaftControllerAsActiveController`],
  }),
  'MIG-007': must({
    title: 'The metadata is copied in one transaction',
    text: `The controller MUST write topics with their ids, partitions with replicas, leader, ISR and epochs, configurations, and delegation
      tokens from ZooKeeper to the metadata log in one metadata transaction, which also sets the migration state to 1.`,
    why: 'A controller that fails in between leaves a transaction that the next one aborts, and not half of a cluster.',
    ...migrating,
    harm: 'data',
    trigger: 'fault',
    source: [`${COPY}#readAllMetadata`, 'KIP-866', 'KIP-868'],
  }),
  'MIG-008': must({
    title: 'Topics that are being deleted are not copied',
    text: 'The controller MUST NOT copy topics in /admin/delete_topics, and MUST remove them from ZooKeeper after the copy.',
    why: 'KRaft has no unfinished deletions.',
    ...migrating,
    harm: 'data',
    trigger: 'fault',
    source: [`${MIGRATION_PACKAGE}/ZkTopicMigrationClient.scala#iterateTopics`, 'KAFKA-16120'],
  }),
  'MIG-009': must({
    title: 'No producer id is given out again after the migration',
    text: `The first producer id that the KRaft controller gives out MUST be higher than all in the block in
      /latest_producer_id_block.`,
    why: 'Two producers with one id would have their batches treated as duplicates.',
    ...migrating,
    harm: 'data',
    trigger: 'fault',
    source: [`${COPY}#migrateProducerId`, 'KAFKA-15552'],
  }),
  'MIG-010': must({
    title: 'Changes are written to ZooKeeper after the metadata log',
    text: `From the copy to the end of the migration the controller MUST write each committed change of topics, partitions,
      configurations and producer ids to ZooKeeper, together with checks that /controller_epoch and /migration have the
      versions of its own last writes.`,
    why: 'The cluster can go back to ZooKeeper mode without a loss, and a former controller cannot overwrite newer state.',
    ...migrating,
    harm: 'data',
    trigger: 'fault',
    source: [`${CLIENT}#retryMigrationRequestsUntilConnected`, 'KIP-866'],
  }),
  'MIG-011': must({
    title: 'A new controller writes /migration first',
    text: `After it has replaced /controller, a KRaft controller MUST write /migration without a check of its version, before it
      makes any other change.`,
    why: 'Writes that a former controller has sent expect the version before, and fail from then on.',
    ...migrating,
    harm: 'data',
    trigger: 'fault',
    source: [DRIVER, 'KAFKA-16171', 'KAFKA-16667'],
  }),
  'MIG-012': must({
    title: '/migration contains the last offset that was written to ZooKeeper',
    text: `After each change that it has written to ZooKeeper the controller MUST store the offset of the metadata record in
      /migration, with its id and its quorum epoch.`,
    why: 'An operator sees there whether ZooKeeper is up to date before the cluster goes back.',
    ...migrating,
    harm: 'data',
    trigger: 'fault',
    source: [`${CLIENT}#updateMigrationState`],
    observed: [
      '3.9.2: {"version":0,"kraft_metadata_offset":…,"kraft_controller_id":…,"kraft_metadata_epoch":…,"kraft_controller_epoch":…}',
    ],
  }),
  'MIG-013': must({
    title: 'A new controller compares ZooKeeper with all metadata',
    text: `A KRaft controller that continues a migration MUST bring ZooKeeper to the state of the metadata log before it
      writes individual changes.`,
    why: 'Its predecessor may have committed changes that it could not write to ZooKeeper any more.',
    ...migrating,
    harm: 'data',
    trigger: 'fault',
    source: [
      'kafka@3.9.2:metadata/src/main/java/org/apache/kafka/metadata/migration/KRaftMigrationZkWriter.java',
    ],
  }),
  'MIG-014': must({
    title: 'A migrating broker follows the KRaft controller',
    text: `A broker in ZooKeeper mode with zookeeper.metadata.migration.enable MUST register with the KRaft controllers. It MUST
      carry out their LeaderAndIsr, UpdateMetadata and StopReplica, whose broker epoch is that of this registration, and from
      then on send AlterPartition and the administrative requests of clients to them.`,
    why: 'The brokers keep serving while they are moved to KRaft mode one after another.',
    ...migrating,
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '3.4', until: '4.0' },
    source: [`${SERVER_PACKAGE}/ZkBrokerEpochManager.scala`, 'KIP-866'],
  }),
  'MIG-015': must({
    title: 'The KRaft controller sends each change to the brokers in ZooKeeper mode',
    text: `While brokers run in ZooKeeper mode, the KRaft controller MUST send them LeaderAndIsr, UpdateMetadata and StopReplica
      for each change, with is_kraft_controller, the controller epoch of its take-over, and at least the brokers that are not fenced. A
      broker MUST NOT get them while it is fenced, and MUST get the state of all partitions when it is unfenced.`,
    why: 'These brokers do not read the metadata log.',
    ...migrating,
    harm: 'client',
    trigger: 'fault',
    source: ['kafka@3.9.2:core/src/main/scala/kafka/migration/MigrationPropagator.scala', 'KIP-866'],
  }),
  'MIG-016': must({
    title: 'Replicas that are missing from the first LeaderAndIsr become strays',
    text: `The first LeaderAndIsr of a KRaft controller to a broker in ZooKeeper mode MUST have type 2 and name all replicas of the
      broker. The broker MUST NOT serve other replicas from then on, and MUST keep their files in directories that end in
      -stray.`,
    why: 'Their topics were deleted, or about to be, when the metadata was copied.',
    ...migrating,
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '3.7', until: '4.0' },
    source: [`${SERVER_PACKAGE}/ReplicaManager.scala#becomeLeaderOrFollower`, 'KAFKA-16120', 'KAFKA-16121'],
  }),
  'MIG-017': must({
    title: 'A controller with migration disabled rejects brokers in ZooKeeper mode',
    text: `A controller without zookeeper.metadata.migration.enable MUST return BROKER_ID_NOT_REGISTERED (102) to a
      BrokerRegistration with is_migrating_zk_broker.`,
    why: 'It sends no requests to brokers, and such a broker would never learn of its partitions.',
    ...migrating,
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.4' },
    seenBy: ['wire'],
    source: [REGISTRATION],
  }),
  'MIG-018': must({
    title: 'The migration ends when a controller with migration disabled is elected',
    text: `A controller without zookeeper.metadata.migration.enable that is elected after the metadata was copied MUST
      set the migration state to 3, and MUST NOT write to ZooKeeper.`,
    why: 'From then on ZooKeeper is outdated, and no controller may continue the migration.',
    ...migrating,
    harm: 'data',
    trigger: 'fault',
    source: [`${ACTIVATION}#recordsForNonEmptyLog`, 'KIP-866'],
  }),
  'MIG-019': must({
    title: 'A cluster that was created in KRaft mode is not migrated',
    text: `A controller with zookeeper.metadata.migration.enable MUST refuse to lead a quorum whose metadata log was begun without
      it.`,
    why: 'It would overwrite the metadata in ZooKeeper with that of another cluster.',
    ...migrating,
    harm: 'other',
    trigger: 'fault',
    source: [`${ACTIVATION}#recordsForNonEmptyLog`],
  }),
  'MIG-020': must({
    title: 'Brokers elect a controller again when the znode of the KRaft controller is deleted',
    text: `While /controller has a kraftControllerEpoch of 0 or more, brokers in ZooKeeper mode MUST NOT elect a
      controller, even when no controller answers. When the znode is deleted they MUST elect one, with a higher controller
      epoch.`,
    why: 'This is how an operator rolls the cluster back to ZooKeeper mode.',
    ...migrating,
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '3.4', until: '4.0' },
    seenBy: ['wire'],
    source: [
      'kafka@3.9.2:core/src/main/scala/kafka/controller/KafkaController.scala#elect',
      'Apache Kafka 3.9 documentation, "ZooKeeper to KRaft Migration"',
    ],
  }),
  'MIG-021': must({
    title: 'A broker forgets the topics that were deleted while it was fenced',
    text: `A broker in ZooKeeper mode that was fenced while a topic was deleted MUST NOT show this topic in Metadata once the
      next KRaft controller has become active.`,
    why: 'Clients of this broker would write to a topic that does not exist, and a new topic of this name would be mistaken for it.',
    ...migrating,
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.7', until: '4.0' },
    source: [
      `${SERVER_PACKAGE}/metadata/ZkMetadataCache.scala#transformKRaftControllerFullMetadataRequest`,
      'KAFKA-16180',
    ],
  }),
  'MIG-022': must({
    title: 'Brokers are notified of what the controller writes to ZooKeeper',
    text: `After it has changed the znode of a configuration, a quota, a SCRAM credential or the ACLs of a resource, the KRaft
      controller MUST create a notification that names it.`,
    why: 'Brokers in ZooKeeper mode read these znodes again only after a notification.',
    ...migrating,
    harm: 'client',
    trigger: 'fault',
    source: [`${MIGRATION_PACKAGE}/ZkConfigMigrationClient.scala`, 'KIP-866'],
  }),
  'MIG-023': must({
    title: 'The migration begins when all nodes are ready',
    text: `When every voter and every broker has registered as MIG-002 and MIG-003 say, the active controller MUST take
      over the cluster, copy the metadata, and record an offset in /migration.`,
    why: 'The operator has no command that would begin it.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: migrating.applies,
    seenBy: ['wire'],
    source: [DRIVER, 'KIP-866'],
  }),
  'MIG-024': must({
    title: 'The cluster is available after each later step of the migration',
    text: `A broker that starts in KRaft mode on the directories that it had in ZooKeeper mode MUST come back into the ISR of its
      partitions. When the migration has ended, the cluster MUST create topics.`,
    why: 'The operator restarts one broker after the other, and waits each time until its replicas are in sync.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: migrating.applies,
    seenBy: ['wire'],
    source: ['KIP-866'],
  }),
});

/**
 * Requirements of lost brokers in ZooKeeper mode: what the controller does when a broker goes and when it
 * returns.
 *
 * Shape   spliced by id into `spec/text/33-broker-failure.md`.
 */
import { area, must } from './define.ts';

const CONTROLLER = 'kafka@3.9.2:core/src/main/scala/kafka/controller/KafkaController.scala';
const REPLICAS = 'kafka@3.9.2:core/src/main/scala/kafka/controller/ReplicaStateMachine.scala';
const zk = { modes: ['zk'], since: '2.8', until: '4.0' } as const;

/** Append only: a number is never given twice. */
export const fai = area('FAI', {
  'FAI-001': must({
    title: 'Partitions of a lost broker get new leaders',
    text: `When the znode of a broker disappears, the controller MUST elect the first live in-sync replica in
      assignment order for each partition that this broker led, remove the broker from the ISR, and raise the
      leader epoch by one. A new controller that finds the broker missing, as after the loss of the former
      controller, may raise the epoch by more (FOV-004). This does not apply to a partition without a live
      in-sync replica (FAI-003), or to a topic that is being deleted.`,
    why: 'Every acknowledged record is on all in-sync replicas, so any of them can continue.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'lifecycle'],
    source: [
      `${CONTROLLER}#onBrokerFailure`,
      'kafka@3.9.2:core/src/main/scala/kafka/controller/Election.scala#leaderForOffline',
    ],
    observed: ['3.9.2: as stated; a new controller raises the epoch by two'],
  }),
  'FAI-002': must({
    title: 'A lost follower leaves the ISR at once',
    text: `When the znode of a broker disappears, the controller MUST remove it from the ISR of each partition in
      which it was an in-sync follower, and raise the leader epoch by one, without waiting for
      replica.lag.time.max.ms. If other replicas of the partition are lost too, the epoch may rise once for
      all of them.`,
    why: 'Producers with acks=all would otherwise wait for a broker that is down.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'lifecycle'],
    source: [`${REPLICAS}#doRemoveReplicasFromIsr`],
    observed: ['3.9.2: as stated'],
  }),
  'FAI-003': must({
    title: 'The last in-sync replica stays in the ISR',
    text: `If the lost broker was the only in-sync replica, the controller MUST set the leader to −1, raise the
      leader epoch and keep the broker in the ISR, unless unclean.leader.election.enable lets it elect another
      live replica (ELE-032), or the topic is being deleted.`,
    why: 'Only the last in-sync replica has all acknowledged records, and only it may lead the partition when it returns.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'lifecycle'],
    source: [`${REPLICAS}#doRemoveReplicasFromIsr`],
    observed: ['3.9.2: as stated'],
  }),
  'FAI-004': must({
    title: 'Brokers agree on the leader within the session timeout',
    text: `When the controller has changed the state znode of a partition that is not being deleted, Metadata of
      every live broker that it can reach MUST show its leader, leader epoch and ISR within
      zookeeper.session.timeout.ms.`,
    why: 'ZooKeeper, the controller and the brokers change one after the other. Until then clients ask the wrong broker.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'time'],
    source: [`${CONTROLLER}#sendUpdateMetadataRequest`, 'KAFKA-9212'],
    observed: ['3.9.2: after 10 to 60 ms'],
  }),
  'FAI-005': must({
    title: 'A returning broker follows the current leaders',
    text: `When a broker returns, the partitions that it holds MUST keep their leader, if they have one, and their replicas.
      The broker MUST get LeaderAndIsr with them, and MUST join the ISR when it has caught up.`,
    why: 'The log of a returning broker may be missing records, or have some that were never acknowledged.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'lifecycle'],
    source: [`${CONTROLLER}#onBrokerStartup`],
    observed: ['3.9.2: as stated; leaders move back only by the election of preferred leaders'],
  }),
  'FAI-006': must({
    title: 'A leader that has lost its ZooKeeper session does not acknowledge writes with acks=all',
    text: `If a leader loses its ZooKeeper session but still reaches the other brokers, and one of them is in the
      ISR, the controller MUST elect another leader, and the former one MUST NOT acknowledge records with
      acks=all once the new one leads. When it reaches ZooKeeper again, it MUST join the ISR without these
      records, or, if it was the only in-sync replica, lead again with all records that it has acknowledged
      meanwhile.`,
    why: 'The former leader does not know that it was replaced, and clients with old metadata still write to it.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'lifecycle'],
    source: [`${CONTROLLER}#onBrokerFailure`, 'KIP-497'],
    observed: ['3.9.2: as stated'],
  }),
  'FAI-007': must({
    title: 'A broker reports a failed log directory',
    text: `When a log directory fails and the broker does not exit (RCV-011), it MUST create a sequential znode
      /log_dir_event_notification/log_dir_event_<number> with version 1, its id in broker and the event 1.`,
    why: "The broker's ZooKeeper session stays alive, so the controller would not otherwise notice that replicas are lost.",
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'disk'],
    source: [
      'kafka@3.9.2:core/src/main/scala/kafka/zk/ZkData.scala#LogDirEventNotificationSequenceZNode',
      'KIP-112',
    ],
    observed: ['3.9.2: as stated'],
  }),
  'FAI-008': must({
    title: 'The controller asks a broker with a failed log directory for its replicas',
    text: `For each znode in /log_dir_event_notification the controller MUST send LeaderAndIsr with all replicas of the broker
      that it names, and MUST delete the znode.`,
    why: 'The broker answers KAFKA_STORAGE_ERROR for the replicas that are lost (CTL-004).',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#processLogDirEventNotification`, 'KIP-112'],
    observed: ['3.9.2: as stated'],
  }),
  'FAI-009': must({
    title: 'A requested unclean election elects any live replica',
    text: `An unclean election by ElectLeaders MUST elect a live replica of a partition without a live leader, make
      it the whole ISR, raise the leader epoch by one, and tell it to recover (from
      inter.broker.protocol.version 3.2 on). It MUST return ELECTION_NOT_NEEDED (84) while the leader is live,
      and ELIGIBLE_LEADERS_NOT_AVAILABLE (83) if no replica is. This does not apply to a partition that has
      never had a leader (STM-004), or to a topic that is being deleted (STM-020).`,
    why: 'The replica that had all records may never return.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '3.9' },
    seenBy: ['wire'],
    source: [`${CONTROLLER}#processReplicaLeaderElection`, 'KIP-460', 'KIP-704'],
    observed: ['3.9.2: a request for a partition that has never had a leader gets no response'],
  }),
});

/**
 * Requirements of cluster membership in ZooKeeper mode: how a broker registers, and how the others learn of
 * it.
 *
 * Shape   spliced by id into `spec/text/29-zookeeper-membership.md`.
 * Units   a broker epoch is the czxid of the broker's znode.
 */
import { area, must } from './define.ts';

const CLIENT = 'kafka@3.9.2:core/src/main/scala/kafka/zk/KafkaZkClient.scala';
const DATA = 'kafka@3.9.2:core/src/main/scala/kafka/zk/ZkData.scala';
const SERVER = 'kafka@3.9.2:core/src/main/scala/kafka/server/KafkaServer.scala';
const CONTROLLER = 'kafka@3.9.2:core/src/main/scala/kafka/controller/KafkaController.scala';
const zk = { modes: ['zk'], since: '2.8', until: '4.0' } as const;

/** Append only: a number is never given twice. */
export const mem = area('MEM', {
  'MEM-001': must({
    title: 'The first broker creates the cluster id',
    text: `If /cluster/id does not exist, a starting broker MUST create it with a new random id, as
      {"version":"1","id":"…"}. Otherwise it MUST use the id that it finds there.`,
    why: 'Brokers and clients recognise their cluster by the cluster id. Two brokers that start together must agree on one.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CLIENT}#createOrGetClusterId`, `${DATA}#ClusterIdZNode`, 'KIP-78'],
    observed: ['3.9.2: as stated; version is a string'],
  }),
  'MEM-002': must({
    title: 'A broker without an id gets one from ZooKeeper',
    text: `If broker.id is negative and no log directory contains an id, a broker MUST write to /brokers/seqid and use
      the new version of this znode plus reserved.broker.max.id as its id.`,
    why: 'The version of /brokers/seqid rises with each write, so two brokers never get the same id.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['lifecycle', 'disk'],
    source: [`${CLIENT}#generateBrokerSequenceId`, `${SERVER}#generateBrokerId`],
  }),
  'MEM-003': must({
    title: 'A running broker has an ephemeral znode',
    text: `While a broker runs, /brokers/ids/<id> MUST be an ephemeral znode that contains version 5, the
      advertised listeners in endpoints and listener_security_protocol_map, and host and port of the first
      PLAINTEXT listener. With an inter.broker.protocol.version from 0.10.0 to 2.6 the version is 4, and
      before that the znode has an older format.`,
    why: 'Controllers, brokers of other releases and tools read the registration znode to find the broker.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { ...zk, since: '2.8' },
    seenBy: ['wire'],
    source: [`${DATA}#BrokerIdZNode`, `${CLIENT}#registerBroker`, 'KIP-584'],
    observed: ['3.9.2: as stated; without a PLAINTEXT listener host is null and port is −1'],
  }),
  'MEM-004': must({
    title: 'A second process with the same broker id does not start',
    text: `If /brokers/ids/<id> belongs to the session of another process, a starting broker MUST exit, and MUST NOT change
      the znode.`,
    why: 'Two processes with one id would both believe that they lead the same partitions.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'lifecycle'],
    source: [`${CLIENT}#CheckedEphemeral`, 'KAFKA-1387', 'KAFKA-7165'],
  }),
  'MEM-005': must({
    title: 'A broker that stops cleanly unregisters at once',
    text: `When a broker has stopped cleanly, /brokers/ids/<id> MUST be gone before the session timeout.`,
    why: 'The controller would otherwise consider the broker alive until its session expires.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'lifecycle'],
    source: [`${SERVER}#shutdown`],
  }),
  'MEM-006': must({
    title: 'A broker registers again after its session has expired',
    text: `A broker whose ZooKeeper session has expired MUST open a new one and register again with a higher broker epoch.`,
    why: 'The broker still runs, but the controller has given its partitions to others.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'lifecycle'],
    source: [`${CONTROLLER}#processRegisterBrokerAndReelect`, 'KAFKA-7165'],
    observed: ['3.9.2: as stated, 1.4 to 2 s after the process continues'],
  }),
  'MEM-007': must({
    title: 'The controller sends the list of live brokers to all brokers',
    text: `When a znode in /brokers/ids appears or disappears, the controller MUST send every live broker an
      UpdateMetadata request with the live brokers.`,
    why: 'Only the controller watches /brokers/ids. The other brokers answer clients from the metadata that it sends.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'lifecycle'],
    source: [`${CONTROLLER}#processBrokerChange`, `${CONTROLLER}#onBrokerStartup`],
    observed: ['3.9.2: as stated'],
  }),
  'MEM-008': must({
    title: 'A new broker gets UpdateMetadata before LeaderAndIsr',
    text: `The controller MUST send a new broker UpdateMetadata with all partitions, and then LeaderAndIsr with every
      partition that has a replica on it.`,
    why: "A follower needs its leader's address from UpdateMetadata before it can start fetching.",
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#onBrokerStartup`, 'KAFKA-1647'],
    observed: ['3.9.2: as stated'],
  }),
  'MEM-009': must({
    title: 'A broker that registers again gets the full state again',
    text: `If a znode in /brokers/ids was deleted and created again, the controller MUST treat the broker as a new one,
      even if it never saw the znode missing.`,
    why: 'The broker may have restarted between two reads by the controller, and then has no state for its partitions.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#processBrokerChange`, 'KIP-380', 'KAFKA-7235'],
  }),
  'MEM-010': must({
    title: 'The controller accepts the registrations of older brokers',
    text: `The controller MUST accept registrations of the JSON versions 1 to 5, and MUST ignore fields that it does not
      know.`,
    why: 'During an upgrade brokers of several releases are in one cluster.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${DATA}#BrokerIdZNode.decode`],
  }),
  'MEM-011': must({
    title: 'A malformed registration does not crash the controller',
    text: `If a znode in /brokers/ids is malformed, the active controller MUST stay the controller, and the cluster
      MUST have a controller that handles new brokers when this znode is gone. Until then the controller may
      overlook brokers that join or leave, and a broker that wins an election may resign at once.`,
    why: 'Any tool with access to ZooKeeper can write to /brokers/ids. One mistake must not leave the cluster without a controller.',
    profile: 'internal',
    harm: 'crash',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${DATA}#BrokerIdZNode.decode`, `${CONTROLLER}#process`],
    observed: [
      '3.9.2: after an election with the registration {}, the broker resigned and was elected again more than 80 times in two seconds',
    ],
  }),
  'MEM-012': must({
    title: 'Brokers serve clients while ZooKeeper is unavailable',
    text: `While ZooKeeper does not answer, brokers MUST continue to serve Produce and Fetch for the partitions that they
      lead, even for longer than the session timeout. When it answers again, each broker MUST be registered, and new topics
      MUST get leaders.`,
    why: 'Only ZooKeeper expires sessions. If brokers stopped themselves, a restart of ZooKeeper would take all partitions offline.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'lifecycle'],
    source: [`${CLIENT}#retryRequestsUntilConnected`],
    observed: ['3.9.2: as stated'],
  }),
  'MEM-013': must({
    title: 'A changed registration reaches all brokers',
    text: `When the endpoints in the znode of a registered broker change, Metadata MUST eventually list the broker with
      the new ones.`,
    why: 'advertised.listeners can be changed while a broker runs.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '2.8', until: '4.0' },
    seenBy: ['wire'],
    source: [`${CONTROLLER}#processBrokerModification`],
  }),
  'MEM-014': must({
    title: 'A broker applies configuration changes that it missed without a session',
    text: `A broker MUST apply the settings of each topic that is named by a notification of version 1 or 2 in
      /config/changes, even if the notification was written while the broker had no session. Brokers delete a
      notification after 15 minutes, so a broker that is away for longer can miss it.`,
    why: 'The watches of a broker end with its session.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '2.8', until: '4.0' },
    seenBy: ['wire'],
    source: ['kafka@3.9.2:core/src/main/scala/kafka/common/ZkNodeChangeNotificationListener.scala'],
  }),
  'MEM-015': must({
    title: 'A lost response of ZooKeeper stops no partition',
    text: `If ZooKeeper applies the write that registers a broker, elects a controller or a leader, or removes a stopped
      broker from an ISR, and the connection closes before the response, the running replicas MUST still form the ISR and
      acknowledge records.`,
    why: 'The repeated write fails because of the first one. A node that takes this for the write of another node gives up, or keeps an outdated state.',
    profile: 'isr',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '3.9', until: '4.0' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${CLIENT}#retryRequestsUntilConnected`],
  }),
  'MEM-016': must({
    title: 'A replica joins the ISR although the response to that write is lost',
    text: `If ZooKeeper applies the write that adds a replica to an ISR, and the connection closes before the response,
      Metadata MUST eventually show that ISR, and the partition MUST acknowledge records.`,
    why: 'Otherwise the leader keeps the smaller ISR, and refuses writes for as long as that is below min.insync.replicas.',
    profile: 'isr',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '3.9' },
    seenBy: ['wire', 'lifecycle'],
    source: [`${CONTROLLER}#tryProcessAlterPartition`],
  }),
});

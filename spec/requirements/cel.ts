/**
 * Requirements of the controller election in ZooKeeper mode: which broker is the controller, and since when.
 *
 * Shape   spliced by id into `spec/text/30-controller-election.md`.
 * Units   a controller epoch counts elections, from 1.
 */
import { area, must } from './define.ts';

const CLIENT = 'kafka@3.9.2:core/src/main/scala/kafka/zk/KafkaZkClient.scala';
const CONTROLLER = 'kafka@3.9.2:core/src/main/scala/kafka/controller/KafkaController.scala';
const ZK_DATA = 'kafka@3.9.2:core/src/main/scala/kafka/zk/ZkData.scala';
const zk = { modes: ['zk'], since: '2.8', until: '4.0' } as const;

/** Append only: a number is never given twice. */
export const cel = area('CEL', {
  'CEL-001': must({
    title: 'The controller owns the znode /controller',
    text: `The active controller MUST own the ephemeral znode /controller, whose field brokerid is its broker id.
      Metadata of every broker MUST eventually name this broker as the controller.`,
    why: 'Clients, brokers and tools find the controller by it.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${ZK_DATA}#ControllerZNode`, `${CONTROLLER}#elect`],
    observed: ['3.9.2: {"version":2,"brokerid":1,"timestamp":"…","kraftControllerEpoch":-1}'],
  }),
  'CEL-002': must({
    title: 'Each election raises the controller epoch by one',
    text: `A broker MUST become controller by one atomic write that creates /controller and raises the number in
      /controller_epoch by one. The epoch of the first controller is 1.`,
    why: 'Brokers and ZooKeeper recognise a former controller by its lower epoch, and reject its requests.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CLIENT}#registerControllerAndIncrementControllerEpoch`, 'KAFKA-6082'],
    observed: ['3.9.2: as stated'],
  }),
  'CEL-003': must({
    title: 'A missing controller is replaced',
    text: `When /controller disappears, the live brokers MUST elect one of them as the controller, unless
      /controller_epoch is malformed (CEL-009).`,
    why: 'Without a controller partitions of lost brokers stay without a leader.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'lifecycle'],
    source: [`${CONTROLLER}#processReelect`, 'KAFKA-4229'],
    observed: ['3.9.2: also if another client deletes the znode of a running controller'],
  }),
  'CEL-004': must({
    title: 'A controller that is no longer named in /controller resigns',
    text: `If /controller names a broker other than the active controller, this controller MUST resign, and the brokers
      MUST NOT elect a new one while the znode exists.`,
    why: 'Two controllers that both send requests would contradict each other.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#processControllerChange`, `${CONTROLLER}#maybeResign`],
  }),
  'CEL-005': must({
    title: 'A former controller cannot change a partition',
    text: `The controller MUST write the state of a partition only together with a check that /controller_epoch has the
      version of its own election. If this check fails, the state MUST NOT change.`,
    why: 'A controller that was paused still thinks it is the controller until it reads ZooKeeper again.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CLIENT}#retryRequestsUntilConnected`, 'KAFKA-6082'],
    observed: [
      '3.9.2: as stated for partition states; the znodes of topics and configurations are written without the check',
    ],
  }),
  'CEL-006': must({
    title: 'A controller whose session expired during a pause follows the new one',
    text: `A controller whose ZooKeeper session has expired MUST resign, and MUST follow the broker that was elected in the
      meantime. The controller epoch MUST NOT rise because of its return.`,
    why: 'Long pauses of a process are common. They must not lead to a second election or to conflicting requests.',
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'lifecycle'],
    source: [`${CONTROLLER}#processExpire`, 'KAFKA-6879'],
    observed: ['3.9.2: as stated'],
  }),
  'CEL-007': must({
    title: 'A malformed /controller does not crash the brokers',
    text: `Brokers MUST continue to serve clients while /controller is malformed, and MUST elect a controller when it is
      deleted.`,
    why: 'Any tool with access to ZooKeeper can write there.',
    profile: 'internal',
    harm: 'crash',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${ZK_DATA}#ControllerZNode.decode`],
  }),
  'CEL-008': must({
    title: 'Other brokers reject requests that are meant for the controller',
    text: `A broker that is not the controller MUST answer CreateTopics, CreatePartitions, DeleteTopics, ElectLeaders,
      AlterPartitionReassignments and ListPartitionReassignments with NOT_CONTROLLER (41), and MUST NOT change a znode for them.`,
    why: 'The client then asks Metadata for the controller.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '3.9' },
    seenBy: ['wire'],
    source: ['kafka@3.9.2:core/src/main/scala/kafka/server/KafkaApis.scala#handleCreateTopicsRequest'],
  }),
  'CEL-009': must({
    title: 'No controller is elected while the controller epoch is malformed',
    text: `While /controller_epoch is not a 32-bit decimal number, a broker MUST NOT become the controller, and MUST continue
      serving its partitions. When /controller is deleted after a correction, the election MUST continue from the corrected
      epoch.`,
    why: 'A guessed epoch could be lower than one that brokers have seen.',
    profile: 'internal',
    harm: 'crash',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CLIENT}#registerControllerAndIncrementControllerEpoch`],
  }),
  'CEL-010': must({
    title: 'A controller that resigns drops its queued requests',
    text: `A controller that has resigned MUST NOT send the requests that were still queued for a broker.`,
    why: 'A broker that has not heard of the next controller would carry them out.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#onControllerResignation`],
  }),
});

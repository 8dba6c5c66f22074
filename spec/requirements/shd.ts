/**
 * Requirements of the controlled shutdown in ZooKeeper mode: how a broker hands over its partitions before it
 * stops.
 *
 * Shape   spliced by id into `spec/text/33-broker-failure.md`.
 */
import { area, must } from './define.ts';

const CONTROLLER = 'kafka@3.9.2:core/src/main/scala/kafka/controller/KafkaController.scala';
const SERVER = 'kafka@3.9.2:core/src/main/scala/kafka/server/KafkaServer.scala';
const zk = { modes: ['zk'], since: '2.8', until: '4.0' } as const;

/** Append only: a number is never given twice. */
export const shd = area('SHD', {
  'SHD-001': must({
    title: 'A broker asks the controller before it stops',
    text: `A broker that stops cleanly MUST send ControlledShutdown to the controller, and MUST serve its partitions
      until the controller has answered.`,
    why: 'Partitions move while their old leader still works, so clients wait for milliseconds and not for a session timeout.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire', 'lifecycle'],
    source: [`${SERVER}#controlledShutdown`],
    observed: ['3.9.2: as stated'],
  }),
  'SHD-002': must({
    title: 'ControlledShutdown moves the leaders of a broker',
    text: `For ControlledShutdown the controller MUST elect another live in-sync replica for each partition that the broker
      leads, remove the broker from the ISR of all its partitions that have another in-sync replica, and return the
      partitions with several replicas that the broker still leads.`,
    why: 'The response tells the broker which partitions it still leads, so that it can retry before it stops.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#doControlledShutdown`],
  }),
  'SHD-003': must({
    title: 'ControlledShutdown is refused for a stale or unknown broker, and by a non-controller',
    text: `ControlledShutdown MUST return STALE_BROKER_EPOCH (77) for a broker epoch below that of the registration,
      BROKER_NOT_AVAILABLE (8) for a broker that is not registered if the broker epoch is −1, and STALE_CONTROLLER_EPOCH
      (11) at a broker that is not the controller.`,
    why: 'A delayed request of the former process would take the partitions from the new one.',
    profile: 'internal',
    harm: 'other',
    trigger: 'fault',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#doControlledShutdown`, 'KIP-380'],
  }),
});

/**
 * Requirements of the failover in ZooKeeper mode: what a new controller does first.
 *
 * Shape   spliced by id into `spec/text/30-controller-election.md`.
 */
import { area, must } from './define.ts';

const CONTROLLER = 'kafka@1eb7644:core/src/main/scala/kafka/controller/KafkaController.scala';
const zk = { modes: ['zk'], since: '2.8', until: '4.0' } as const;

/** Append only: a number is never given twice. */
export const fov = area('FOV', {
  'FOV-001': must({
    title: 'A new controller first names the live brokers',
    text: `The first request of a new controller to each broker MUST be UpdateMetadata with the live brokers.`,
    why: 'A follower that does not know the address of its leader cannot follow it.',
    profile: 'internal',
    harm: 'client',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#onControllerFailover`],
    observed: ['3.9.2: as stated, without partitions'],
  }),
  'FOV-002': must({
    title: 'A new controller sends each broker its replicas again',
    text: `After its election a controller MUST send each live broker LeaderAndIsr with every partition that has a replica
      on it, and UpdateMetadata with all partitions.`,
    why: 'The former controller may have ended between its write to ZooKeeper and its request to the broker.',
    profile: 'internal',
    harm: 'client',
    applies: zk,
    seenBy: ['wire'],
    source: [
      `${CONTROLLER}#onControllerFailover`,
      'kafka@1eb7644:core/src/main/scala/kafka/controller/ReplicaStateMachine.scala#startup',
    ],
    observed: [
      '3.9.2: as stated; a broker answers STALE_CONTROLLER_EPOCH for each partition that it knows already',
    ],
  }),
  'FOV-003': must({
    title: 'A new controller completes what was begun',
    text: `After its election a controller MUST elect leaders for partitions of /brokers/topics that have no state yet,
      delete the topics in /admin/delete_topics, and continue the reassignments that the topic znodes contain.`,
    why: 'The former controller may have ended in the middle of each of them.',
    profile: 'apache',
    harm: 'client',
    applies: zk,
    seenBy: ['wire'],
    source: [`${CONTROLLER}#initializeControllerContext`, `${CONTROLLER}#onControllerFailover`],
  }),
});

/**
 * Requirements of purgatory: where a request waits for an event or for its timeout, whichever comes first.
 *
 * Shape   spliced by id into `spec/text/03-purgatory.md`.
 * Units   waits are milliseconds.
 */
import { area, must, should } from './define.ts';

const DELAYED_FETCH = 'kafka@4.3.1:core/src/main/scala/kafka/server/DelayedFetch.scala';
const REPLICA_MANAGER = 'kafka@4.3.1:core/src/main/scala/kafka/server/ReplicaManager.scala';
const TIMER = 'kafka@4.3.1:server-common/src/main/java/org/apache/kafka/server/util/timer/SystemTimer.java';
const DELAYED_OPERATION_PURGATORY =
  'kafka@4.3.1:server-common/src/main/java/org/apache/kafka/server/purgatory/DelayedOperationPurgatory.java';
const bothModes = { modes: ['zk', 'kraft'], since: '2.8' } as const;

/** Append only: a number is never given twice. */
export const purg = area('PURG', {
  'PURG-001': must({
    title: 'A waiting request gets exactly one response',
    text: `A waiting request MUST be answered exactly once, either by the event that it waits for or by its
      timeout, whichever comes first.`,
    why: `With a second response, the client would match every later response on that connection to the wrong
      request.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [
      'kafka@4.3.1:server-common/src/main/java/org/apache/kafka/server/purgatory/DelayedOperation.java#forceComplete',
    ],
  }),
  'PURG-002': must({
    title: 'A waiting request does not time out early',
    text: `A waiting request whose condition is not met MUST NOT be answered before its maximum wait has passed. A
      Fetch MUST then get the available records and no error.`,
    why: 'A wait that ends early turns a long poll into a busy loop.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [`${TIMER}#add`, `${DELAYED_FETCH}#onComplete`],
    observed: [
      '4.3.1: a Fetch with a maximum wait of 500 ms at the end of a log returns after 506 ms, empty and without an error',
    ],
  }),
  'PURG-003': should({
    title: 'A timed-out request is answered within 100 ms',
    text: 'The response to a request whose maximum wait has passed SHOULD be sent within 100 ms.',
    why: 'Consumers plan their heartbeats and polls around the maximum wait that they request.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [`${TIMER}#advanceClock`],
    observed: ['4.3.1: 6 ms late for 500 ms'],
  }),
  'PURG-004': must({
    title: 'A condition that becomes true while a request starts to wait is not missed',
    text: `A waiting request MUST be answered when its condition becomes true, without waiting for its timeout,
      even when that happens while the request is being registered.`,
    why: `Records can be appended between the first check and the registration. The broker therefore has to check
      again after registering the request.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [`${DELAYED_OPERATION_PURGATORY}#tryCompleteElseWatch`],
  }),
  'PURG-005': must({
    title: 'A request whose condition is already true does not wait',
    text: 'A request whose condition is true when it arrives MUST be answered without waiting.',
    why: `The maximum wait is meant for consumers at the end of the log, not for those that are behind.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [`${DELAYED_OPERATION_PURGATORY}#tryCompleteElseWatch`],
  }),
  'PURG-006': must({
    title: 'A request for several partitions is answered by an event in any of them',
    text: 'An event in any partition of a waiting request MUST cause its condition to be checked.',
    why: 'Consumers wait for all of their partitions with one request.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [`${DELAYED_OPERATION_PURGATORY}#tryCompleteElseWatch`],
  }),
  'PURG-007': must({
    title: 'A waiting Fetch is answered only when min_bytes are available',
    text: `An event that does not make the condition true MUST leave the request waiting. An append does not answer
      a Fetch while fewer than min_bytes are available and its response has room for more. Earlier appends MUST count when the next one arrives.`,
    why: 'min_bytes exists to make responses fewer and larger.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [`${DELAYED_FETCH}#tryComplete`],
  }),
  'PURG-008': must({
    title: 'Deleting a partition completes the Fetch requests that wait for it',
    text: `When a partition is deleted, a waiting Fetch for it MUST be answered with an error for that partition,
      without waiting for its timeout.`,
    why: 'No records will ever be appended to a deleted partition, and the consumer has to refresh its metadata.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [`${REPLICA_MANAGER}#completeDelayedOperationsWhenNotPartitionLeader`],
    observed: ['4.3.1: UNKNOWN_TOPIC_OR_PARTITION (3) a few milliseconds after DeleteTopics'],
  }),
  'PURG-009': must({
    title: 'An election completes the Fetch requests that the former leader cannot serve',
    text: `When a broker ceases to lead a partition, it MUST answer a waiting Fetch without waiting for its timeout: with
      FENCED_LEADER_EPOCH (74) if the Fetch names the former leader epoch, and with NOT_LEADER_OR_FOLLOWER (6) if it
      names no leader epoch and is below version 11. When its replica is removed, a waiting Fetch without a leader
      epoch MUST get NOT_LEADER_OR_FOLLOWER (6) or UNKNOWN_TOPIC_OR_PARTITION (3) in the same way.`,
    why: 'The consumer would otherwise read nothing until max_wait_ms has passed.',
    profile: 'isr',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '3.9' },
    seenBy: ['wire', 'time'],
    source: [`${DELAYED_FETCH}#tryComplete`],
  }),
});

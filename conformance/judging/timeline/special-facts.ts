/**
 * States facts that help to explain a failure, as sentences for the report: that its write was a retry or
 * began a producer epoch, or that records or the topic had been deleted. `facts.ts` collects them.
 */
import type { Contradiction, TimelineEvent } from '../acknowledged/state/events.ts';
import type { PartitionScope } from '../acknowledged/state/partition-scope.ts';
import type { NodeStates } from './node-states.ts';

type RetryFacts = Partial<Record<'retried' | 'acknowledgedRetry' | 'onlyRetry', string | false>>;

/** No leader gives up a follower sooner than this after a cut. */
const shortestLagMs = 1_000;

/**
 * States whether this acknowledgement was that of a retry. If a replica was out of reach, it also states
 * whether the node has treated the retry differently from first attempts.
 */
export function retryFacts(
  { roles, events, replicas = [] }: PartitionScope,
  write: TimelineEvent,
  nodes: NodeStates,
): RetryFacts {
  const { node, atMs } = write;
  const first = write.kind === 'write' ? roles.firstAttemptOf(atMs) : undefined;
  if (first === undefined) return {};
  const retried = `The write was a retry of a batch that node ${first.node} had got ${Math.round(atMs - first.sentMs)} ms earlier.`;

  const isOutOfReach = (other: number): boolean => other !== node && nodes.areApart(node, other, atMs);
  const isWaitingForReplica = replicas.some(
    (other) => isOutOfReach(other) && roles.viewAt(atMs)?.isr.includes(other),
  );
  if (first.node !== node || !roles.isUnconfirmed(first) || !isWaitingForReplica) return { retried };

  // A leader that has given up its followers acknowledges first attempts too.
  const untilMs = nodes.nextChangeMs(atMs);
  const isLater = (ms: number): boolean => atMs < ms && ms < untilMs;
  const hasAcknowledgedOthers = events.some(
    (each) => each.node === node && each.offsets && isLater(each.atMs) && !roles.firstAttemptOf(each.atMs),
  );
  if (hasAcknowledgedOthers) return { retried };

  const isEarly = atMs - nodes.lastChangeMs(atMs) < shortestLagMs;
  const hasHeldOthers = roles
    .unconfirmedWritesTo(node)
    .some(({ sentMs, isDurable, firstAttempt }) => isDurable && !firstAttempt && isLater(sentMs));
  const sentence = `Node ${node} acknowledged the retry while an in-sync replica was out of reach, and had not acknowledged the first attempt as replicated.`;
  return isEarly || hasHeldOthers
    ? { retried, acknowledgedRetry: sentence }
    : { retried, onlyRetry: sentence };
}

/**
 * States whether one of two contradicting writes was the first of its producer in a new epoch. Its sequence
 * numbers then begin anew, so a broker that ignores the epoch takes it for a retry.
 */
export function producerEpochFacts(
  { events }: PartitionScope,
  { earlier, event }: Contradiction,
): Record<'newProducerEpoch', string | undefined> {
  const beginsEpoch = ({ producerId, producerEpoch, atMs }: TimelineEvent): boolean => {
    if (producerEpoch === undefined) return false;
    const former = events.findLast((each) => each.producerId === producerId && each.atMs < atMs);
    return (former?.producerEpoch ?? producerEpoch) < producerEpoch;
  };
  const write = [event, earlier].find(beginsEpoch);
  return {
    newProducerEpoch:
      write && `The write was the first of producer ${write.producerId} in its epoch ${write.producerEpoch}.`,
  };
}

/** States that a write got an offset below the start of the log that DeleteRecords had confirmed. */
export function endBelowStart(
  { events, topic }: PartitionScope,
  { event, offset }: Contradiction,
): string | undefined {
  const deletion = events.findLast(
    ({ logStartOffset, atMs }) => logStartOffset !== undefined && atMs < event.atMs,
  );
  if (event.kind !== 'write' || offset === undefined || deletion === undefined) return undefined;
  if (offset >= deletion.logStartOffset! || topic.recreatedMs < event.atMs) return undefined;
  return `DeleteRecords had moved the start of the log to offset ${deletion.logStartOffset}, and its end has then gone back to offset ${offset}.`;
}

/** States what had been deleted in the partition by this time, and who has written after a deletion. */
export function deletionFacts(
  { topic, roles }: PartitionScope,
  atMs: number,
  write: TimelineEvent | undefined,
): Record<'recreated' | 'hadProducer' | 'recordsDeleted', string | false> {
  const isRecreated = topic.recreatedMs < atMs;
  return {
    recreated: isRecreated && 'The topic was deleted and created again.',
    // A broker may take the write for a retry of one to the deleted topic.
    hadProducer:
      isRecreated && write?.producerId !== undefined && `The write had the producer id ${write.producerId}.`,
    recordsDeleted: roles.firstDeletionMs < atMs && 'DeleteRecords was sent for the partition.',
  };
}

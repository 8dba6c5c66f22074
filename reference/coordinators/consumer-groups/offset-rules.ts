/**
 * Who may commit offsets for a consumer group, and ask for them.
 *
 * Shape   pure functions of the request and the group.
 * Units   epochs of the group; −1 is that of clients outside of it.
 * Errors  UNKNOWN_MEMBER_ID, UNSUPPORTED_VERSION, FENCED_INSTANCE_ID and STALE_MEMBER_EPOCH.
 *         ILLEGAL_GENERATION replaces the last one for members with the classic protocol, and inside a
 *         transaction.
 * Source  Apache Kafka 4.3.1,
 *         org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroup#validateOffsetCommit,
 *         #validateOffsetFetch
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Committer } from '../committed-offsets/commit-rule.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import type { ConsumerMember } from './member.ts';

/** A partition for which an offset is committed. */
export interface CommittedPartition {
  readonly topicId: string;
  readonly partition: number;
}

/** From this version on OffsetCommit has a member epoch. */
const MEMBER_EPOCH_SINCE = 9;

/** `apiVersion` is that of OffsetCommit, `undefined` inside a transaction. @requirement CGP-010 */
export function mayCommitAsConsumer(
  group: ConsumerGroup,
  { memberId, instanceId, generation }: Committer,
  partitions: readonly CommittedPartition[],
  apiVersion: number | undefined,
): number {
  if (generation < 0 && group.members.size === 0) return errorCodes.NONE; // CGP-031
  const namesNobody = generation === -1 && memberId === '' && instanceId === null;
  if (apiVersion === undefined && namesNobody) return errorCodes.NONE; // CGP-043
  const member = group.members.get(memberId);
  if (member === undefined) return errorCodes.UNKNOWN_MEMBER_ID;
  const isTooOld = apiVersion !== undefined && apiVersion < MEMBER_EPOCH_SINCE;
  if (member.classic === null && isTooOld) return errorCodes.UNSUPPORTED_VERSION; // CGP-042
  if (generation === member.epoch) return errorCodes.NONE; // CGP-040
  // The member may not know of its next epoch yet. What it has had since then is still its own.
  const isItsOwn = partitions.every(({ topicId, partition }) => {
    const since =
      member.assigned.get(topicId)?.get(partition) ?? member.revoking.get(topicId)?.get(partition);
    return since !== undefined && generation >= since;
  });
  if (generation < member.epoch && isItsOwn) return errorCodes.NONE; // CGP-041
  return apiVersion === undefined ? errorCodes.ILLEGAL_GENERATION : staleFor(member); // TXN-013
}

/** @requirement CGP-010 */
export function mayFetchAsConsumer(
  group: ConsumerGroup,
  memberId: string | null,
  memberEpoch: number,
): number {
  if (memberId === null && memberEpoch < 0) return errorCodes.NONE;
  const member = memberId === null ? undefined : group.members.get(memberId);
  if (member === undefined) return errorCodes.UNKNOWN_MEMBER_ID;
  return memberEpoch === member.epoch ? errorCodes.NONE : staleFor(member);
}

const staleFor = ({ classic }: ConsumerMember): number =>
  classic === null ? errorCodes.STALE_MEMBER_EPOCH : errorCodes.ILLEGAL_GENERATION;

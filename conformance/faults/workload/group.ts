/**
 * A consumer group that commits offsets during faults, either as its only member or without joining, and
 * remembers which offsets the coordinator may have.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import { firstErrorOf } from '../../driver/responses/wrong-response.ts';
import type { Coordinator } from '../../testkit/cluster/coordinator.ts';
import type { Partition } from '../../testkit/cluster/partition-requests.ts';
import { mustSucceed } from '../../testkit/cluster/retries.ts';
import { ClassicRequests } from '../../testkit/groups/classic-requests.ts';
import {
  commitRequest,
  fetchedOffset,
  offsetFetchRequest,
  topicsToCommit,
} from '../../testkit/groups/commits.ts';
import type { Check } from './context.ts';
import type { KnownLog } from './known-log.ts';
import type { Rules } from './rules.ts';
import { nameOf } from './writers.ts';

/** The longest that all known brokers accept. */
const sessionTimeoutMs = 300_000;
/** A consumer's assignment of version 0, without partitions and user data. */
const assignment = Uint8Array.of(0, 0, 0, 0, 0, 0, 255, 255, 255, 255);

export class Group {
  readonly coordinator: Coordinator;
  /**
   * For each partition the last acknowledged offset, and those of the commits without an acknowledgement,
   * which may take effect late.
   */
  readonly offsets = new Map<Partition, { readonly last: bigint; readonly repeated: readonly bigint[] }>();
  readonly #check: Check;
  readonly #member: ClassicRequests;
  #heardAtMs = Number.NEGATIVE_INFINITY;
  #offset = 0n;

  constructor(coordinator: Coordinator, check: Check) {
    this.coordinator = coordinator;
    this.#check = check;
    this.#member = new ClassicRequests(coordinator.key, { sessionTimeoutMs, rebalanceTimeoutMs: 1_000 });
  }

  /** Commits the next offset for the partition after a heartbeat, and remembers it. */
  async commit({ partition, rules }: KnownLog): Promise<void> {
    const { coordinator } = this;
    const { brokers } = coordinator;
    await this.heartbeat(rules);
    const offset = ++this.#offset;
    const version = brokers.client.version('OffsetCommit', 8);
    const topics = topicsToCommit(partition.topic, partition.index, offset);
    const request = this.#member.commitRequest(version, partition.topic, offset, { topics });
    const first = await coordinator.tryAsk(request);
    const errorCode = errorCodeOf('OffsetCommit', first ?? (await coordinator.ask(request)));
    mustSucceed('OffsetCommit', errorCode);
    const repeated = [...(this.offsets.get(partition)?.repeated ?? []), ...(first ? [] : [offset])];
    this.offsets.set(partition, { last: offset, repeated });
  }

  /**
   * Sends the next offset for the partition to this node once, as no member. Returns whether the node
   * acknowledges it.
   */
  async commitAt(node: number, partition: Partition): Promise<boolean> {
    const { brokers, key } = this.coordinator;
    const offset = ++this.#offset;
    const request = commitRequest(brokers, key, topicsToCommit(partition.topic, partition.index, offset));
    const response = await brokers.ask(node, ...request);
    const isAcknowledged = response !== undefined && !firstErrorOf(response);

    const { last = -1n, repeated = [] } = this.offsets.get(partition) ?? {};
    const known = isAcknowledged ? { last: offset, repeated } : { last, repeated: [...repeated, offset] };
    this.offsets.set(partition, known);
    return isAcknowledged;
  }

  /** Returns the committed offset of the partition, if this node answers without an error. */
  async offsetAt(node: number, { topic, index }: Partition): Promise<bigint | undefined> {
    const { brokers, key } = this.coordinator;
    const response = await brokers.ask(node, ...offsetFetchRequest(brokers, key, topic, [index]));
    return response && !firstErrorOf(response) ? fetchedOffset(response, index) : undefined;
  }

  /**
   * Sends a heartbeat and checks its result, or joins if the member has no session that is certain to last.
   * It does nothing if the subject lacks the APIs of members.
   */
  async heartbeat(rules: Rules): Promise<void> {
    const { client } = this.coordinator.brokers;
    if (!['JoinGroup', 'SyncGroup', 'Heartbeat'].every((api) => client.versions(api))) return;
    const { monotonicMs } = await client.now();
    if (monotonicMs - this.#heardAtMs > sessionTimeoutMs / 2) await this.#join();
    else {
      const request = this.#member.heartbeatRequest(client.version('Heartbeat', 4));
      const { errorCode } = await this.coordinator.ask(request);
      this.#check(rules.keepsMember, 'the error of a heartbeat in a stable group', nameOf(errorCode), 'NONE');
    }
    this.#heardAtMs = monotonicMs;
  }

  /**
   * Joins and syncs until the group is stable. It starts again after an error, because a fault can interrupt
   * the rebalance.
   */
  async #join(): Promise<void> {
    const { coordinator } = this;
    const { brokers } = coordinator;
    const member = this.#member;
    const attempt = async (): Promise<number> => {
      const joined = await coordinator.ask(member.joinRequest(brokers.client.version('JoinGroup', 7)));
      member.id = joined.errorCode === errorCodes.UNKNOWN_MEMBER_ID ? '' : joined.memberId || member.id;
      if (joined.errorCode !== errorCodes.NONE) return joined.errorCode;
      member.generation = joined.generationId;
      const assignments = [{ memberId: member.id, assignment }];
      const version = brokers.client.version('SyncGroup', 5);
      const request = member.syncRequest(version, joined.protocolName, { assignments });
      return (await coordinator.ask(request)).errorCode;
    };
    await brokers.waitFor(coordinator.awaited('a stable group'), attempt, (code) => code === errorCodes.NONE);
  }
}

/** The committed offset, if the coordinator answers without an error. An unknown group has the offset −1. */
export async function committedOffset(
  coordinator: Coordinator,
  { topic, index }: Partition,
): Promise<bigint | undefined> {
  const { brokers, key } = coordinator;
  const response = await coordinator.tryAsk(
    offsetFetchRequest(brokers, key, topic, [index], { isStable: false }),
  );
  if (response?.errorCode === errorCodes.GROUP_ID_NOT_FOUND) return -1n;
  if (response === undefined || errorCodeOf('OffsetFetch', response) !== errorCodes.NONE) return undefined;
  return response.topics?.[0]?.partitions[0]?.committedOffset;
}

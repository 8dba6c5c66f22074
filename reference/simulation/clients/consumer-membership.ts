/**
 * A member with the consumer protocol (KIP-848). Like real clients, it leaves out the fields that have not
 * changed.
 *
 * Errors  `Violation` if the coordinator calls a heartbeat invalid.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { TopicImage } from '../../cluster/metadata/image.ts';
import { Violation } from '../violation.ts';
import { GROUP, type Membership, REBALANCE_MS, type Subscription } from './membership.ts';
import type { Script, ScriptedClient } from './scripted-client.ts';

type Owned = readonly { readonly topicId: string; readonly partitions: readonly number[] }[];

const JOINS = 0;
const LEAVES = -1;
/**
 * A heartbeat without an answer can still arrive and undo a later one, so that the next ones have all fields.
 */
const FULL_AFTER_SILENCE = 10;
/** It has to join again. The group is not found if it has become a classic one without this member. */
const NO_MEMBER: ReadonlySet<number | undefined> = new Set([
  errorCodes.UNKNOWN_MEMBER_ID,
  errorCodes.FENCED_MEMBER_EPOCH,
  errorCodes.GROUP_ID_NOT_FOUND,
]);

export class ConsumerMembership implements Membership {
  readonly #client: ScriptedClient;
  readonly #memberId: string;
  #epoch = JOINS;
  #owned: Owned = [];
  /** What the coordinator has been told. */
  #told: (Subscription & { readonly owned: Owned }) | undefined;
  #fullLeft = 0;

  constructor(client: ScriptedClient, memberId: string) {
    this.#client = client;
    this.#memberId = memberId;
  }

  owns({ id }: TopicImage, partition: number): boolean {
    return this.#owned.some(({ topicId, partitions }) => topicId === id && partitions.includes(partition));
  }

  *heartbeat(coordinator: number, { topics, expression }: Subscription): Script<boolean> {
    const told = this.#fullLeft-- > 0 ? undefined : this.#told;
    const owned = this.#owned;
    const answer = yield* this.#client.call(coordinator, 'ConsumerGroupHeartbeat', 1, {
      groupId: GROUP,
      memberId: this.#memberId,
      memberEpoch: this.#epoch,
      rebalanceTimeoutMs: told === undefined ? REBALANCE_MS : -1,
      subscribedTopicNames: topics === told?.topics ? null : topics,
      subscribedTopicRegex: expression === told?.expression ? null : expression,
      topicPartitions: owned === told?.owned ? null : owned,
    });
    if (answer?.errorCode !== errorCodes.NONE) return this.#failed(answer?.errorCode);
    this.#told = { topics, expression, owned };
    this.#epoch = answer.memberEpoch;
    if (answer.assignment === null) return true;
    this.#owned = answer.assignment.topicPartitions;
    this.#client.context.counts.assignments++;
    return true;
  }

  *leave(coordinator: number): Script {
    this.#owned = [];
    const body = { groupId: GROUP, memberId: this.#memberId, memberEpoch: LEAVES };
    yield* this.#client.call(coordinator, 'ConsumerGroupHeartbeat', 1, body);
  }

  #failed(errorCode: number | undefined): boolean {
    if (errorCode === errorCodes.INVALID_REQUEST)
      throw new Violation(`the coordinator rejects a heartbeat of ${this.#memberId} as invalid`);
    this.#told = undefined;
    if (errorCode === undefined) this.#fullLeft = FULL_AFTER_SILENCE;
    if (!NO_MEMBER.has(errorCode)) return false;
    this.#epoch = JOINS;
    this.#owned = [];
    return true;
  }
}

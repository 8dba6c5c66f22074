/**
 * A consumer with the classic protocol: it resolves expressions itself, gives up all partitions when it
 * joins, and assigns them if it leads.
 *
 * Errors  none.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { TopicImage } from '../../cluster/metadata/image.ts';
import { readAssignment, readSubscription } from '../../coordinators/groups/consumer-protocol.ts';
import { versioned } from '../../coordinators/log/record-keys.ts';
import { codec, type Messages } from '../../core/protocol/codec.ts';
import { GROUP, includesTopic, type Membership, REBALANCE_MS, type Subscription } from './membership.ts';
import type { Script, ScriptedClient } from './scripted-client.ts';

type Owned = readonly { readonly topic: string; readonly partitions: readonly number[] }[];
type Joined = Messages['JoinGroupResponse'];

const SESSION_MS = 6_000;

export class ClassicMembership implements Membership {
  readonly #client: ScriptedClient;
  #memberId = '';
  #generationId = -1;
  #owned: Owned = [];
  /** The subscription and the topics with which it has got its partitions; `undefined` if it has to join. */
  #joinedWith: string | undefined;

  constructor(client: ScriptedClient) {
    this.#client = client;
  }

  owns({ name }: TopicImage, partition: number): boolean {
    return this.#owned.some(({ topic, partitions }) => topic === name && partitions.includes(partition));
  }

  *heartbeat(coordinator: number, subscription: Subscription): Script<boolean> {
    const known = new Map(this.#client.partitions.map(({ topic, topicId }) => [topic, topicId]));
    const topics = [...known.keys()].filter((topic) => includesTopic(subscription, topic)).sort();
    const situation = JSON.stringify([topics, [...known.values()].sort()]);
    if (situation !== this.#joinedWith) return yield* this.#join(coordinator, topics, situation);
    const body = { groupId: GROUP, generationId: this.#generationId, memberId: this.#memberId };
    const answer = yield* this.#client.call(coordinator, 'Heartbeat', 3, body);
    return answer?.errorCode === errorCodes.NONE || this.#failed(answer?.errorCode);
  }

  *leave(coordinator: number): Script {
    this.#owned = [];
    yield* this.#client.call(coordinator, 'LeaveGroup', 3, {
      groupId: GROUP,
      members: [{ memberId: this.#memberId }],
    });
  }

  *#join(coordinator: number, topics: readonly string[], situation: string): Script<boolean> {
    this.#owned = [];
    this.#joinedWith = undefined;
    // With other metadata than before, also a member that does not lead begins a rebalance.
    const userData = new TextEncoder().encode(situation);
    const metadata = versioned(0, codec('ConsumerProtocolSubscription', 0).encode({ topics, userData }));
    const joined = yield* this.#client.call(coordinator, 'JoinGroup', 7, {
      groupId: GROUP,
      memberId: this.#memberId,
      sessionTimeoutMs: SESSION_MS,
      rebalanceTimeoutMs: REBALANCE_MS,
      protocolType: 'consumer',
      protocols: [{ name: 'roundrobin', metadata }],
    });
    if (joined?.errorCode === errorCodes.MEMBER_ID_REQUIRED) {
      this.#memberId = joined.memberId;
      return yield* this.#join(coordinator, topics, situation);
    }
    if (joined?.errorCode !== errorCodes.NONE) return this.#failed(joined?.errorCode);
    const { memberId, generationId } = joined;
    this.#memberId = memberId;
    this.#generationId = generationId;
    const body = { groupId: GROUP, generationId, memberId, assignments: this.#assign(joined) };
    const synced = yield* this.#client.call(coordinator, 'SyncGroup', 3, body);
    if (synced?.errorCode !== errorCodes.NONE) return this.#failed(synced?.errorCode);
    this.#owned = readAssignment(synced.assignment)!.assignedPartitions;
    this.#joinedWith = situation;
    this.#client.context.counts.assignments++;
    return true;
  }

  /** Only the leader sees the members. */
  #assign({ members }: Joined): { readonly memberId: string; readonly assignment: Uint8Array }[] {
    const ownerOf = (topic: string, partition: number): string | undefined => {
      const readers = members.filter(({ metadata }) => readSubscription(metadata)!.topics.includes(topic));
      return readers[partition % readers.length]?.memberId;
    };
    return members.map(({ memberId }) => {
      const own = this.#client.partitions.filter(
        ({ topic, partition }) => ownerOf(topic, partition) === memberId,
      );
      const assignedPartitions = [...new Set(own.map(({ topic }) => topic))].map((topic) => ({
        topic,
        partitions: own.filter((one) => one.topic === topic).map(({ partition }) => partition),
      }));
      return {
        memberId,
        assignment: versioned(0, codec('ConsumerProtocolAssignment', 0).encode({ assignedPartitions })),
      };
    });
  }

  #failed(errorCode: number | undefined): boolean {
    this.#owned = [];
    this.#joinedWith = undefined;
    if (errorCode === errorCodes.UNKNOWN_MEMBER_ID) this.#memberId = '';
    return errorCode === errorCodes.REBALANCE_IN_PROGRESS || errorCode === errorCodes.ILLEGAL_GENERATION;
  }
}

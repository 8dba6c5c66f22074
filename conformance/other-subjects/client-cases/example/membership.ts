/**
 * The example client as a member of a classic group: it joins, assigns partitions as the leader, and reads
 * and commits offsets. An id such as `CLT-066` names the requirement for clients that its line meets.
 */

import { asList } from '../../../driver/client/destinations.ts';
import type { ClientArgs } from '../../../driver/subject/client-adapter.ts';
import { encodeSubscription } from '../../../testkit/groups/classic-requests.ts';
import { joinBytes } from '../../../wire/bytes.ts';
import { decodeMessage, encodeMessage } from '../../../wire/codec.ts';
import type { Tree } from '../../../wire/tree.ts';
import type { Cluster } from './cluster.ts';
import { nameOf, throwIfError } from './errors.ts';

const endsGeneration = ['REBALANCE_IN_PROGRESS', 'ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID'];

export class Membership {
  /** `undefined` while it has to join. */
  assigned: readonly number[] | undefined;
  readonly #cluster: Cluster;
  readonly #groupId: string;
  readonly #topic: string;
  readonly #sessionTimeoutMs: number;
  #memberId = '';
  #generationId = -1;
  #partitionsAtJoin = 0;

  constructor(cluster: Cluster, { group, topic, sessionTimeoutMs = 30_000 }: ClientArgs<'consumer.open'>) {
    this.#cluster = cluster;
    this.#groupId = group;
    this.#sessionTimeoutMs = sessionTimeoutMs;
    this.#topic = topic;
  }

  /** Joins the group, assigns the partitions if it is the leader, and learns its own. */
  async join(): Promise<void> {
    const protocols = [{ name: 'round-robin', metadata: encodeSubscription(this.#topic) }];
    const joined = await this.#ask('JoinGroup', {
      sessionTimeoutMs: this.#sessionTimeoutMs,
      rebalanceTimeoutMs: 300_000,
      protocolType: 'consumer',
      protocols,
    });
    this.#memberId = joined.memberId as string;
    this.#check(joined.errorCode);
    this.#generationId = joined.generationId as number;
    this.#partitionsAtJoin = this.#cluster.leaders.size;
    const assignments = asList(joined.members).map(({ memberId }, at, all) => ({
      memberId: memberId!,
      assignment: this.#share(at, all.length),
    }));
    const synced = await this.#ask('SyncGroup', { generationId: this.#generationId, assignments });
    this.#check(synced.errorCode); // CLT-066
    const bytes = synced.assignment as Uint8Array;
    const own =
      bytes.length === 0 ? {} : decodeMessage('ConsumerProtocolAssignment', 0, bytes, { start: 2 }).value;
    this.assigned = asList(own.assignedPartitions).flatMap(({ partitions }) => partitions as number[]);
  }

  /** Sends a heartbeat, or gives up the assignment if the number of partitions has changed. */
  async heartbeat(): Promise<void> {
    if (this.#cluster.leaders.size !== this.#partitionsAtJoin)
      this.assigned = undefined; // CLT-015
    else this.#check((await this.#ask('Heartbeat', { generationId: this.#generationId })).errorCode);
  }

  /** Fetches the committed offset of a partition; −1 if the group has none. */
  async committed(partition: number): Promise<bigint> {
    const coordinator = await this.#cluster.coordinator(this.#groupId, 0);
    const topics = [{ name: this.#topic, partitionIndexes: [partition] }];
    const requireStable = coordinator.version('OffsetFetch') >= 7;
    const answer = await coordinator.ask('OffsetFetch', { groupId: this.#groupId, topics, requireStable });
    throwIfError(answer.errorCode); // CLT-061
    const [row = { errorCode: 0, committedOffset: -1n }] = asList(asList(answer.topics)[0]?.partitions);
    throwIfError(row.errorCode); // CLT-062
    return row.committedOffset as bigint;
  }

  async commit(partitionIndex: number, committedOffset: bigint): Promise<void> {
    const topics = [{ name: this.#topic, partitions: [{ partitionIndex, committedOffset }] }];
    const answer = await this.#ask('OffsetCommit', { generationIdOrMemberEpoch: this.#generationId, topics });
    this.#check(asList(asList(answer.topics)[0]!.partitions)[0]!.errorCode); // CLT-087, CLT-088
  }

  /** Encodes the partitions that round robin gives one member. */
  #share(member: number, members: number): Uint8Array {
    const partitions = [...this.#cluster.leaders.keys()].filter(
      (partition) => partition % members === member, // CLT-104
    );
    const assignedPartitions = [{ topic: this.#topic, partitions }];
    return joinBytes([
      new Uint8Array(2),
      encodeMessage('ConsumerProtocolAssignment', 0, { assignedPartitions }),
    ]);
  }

  /**
   * Throws for an error code, after it has dropped the member id or assignment that the error invalidates.
   */
  #check(errorCode: unknown): void {
    if (nameOf(errorCode) === 'UNKNOWN_MEMBER_ID') this.#memberId = ''; // CLT-065
    if (endsGeneration.includes(nameOf(errorCode))) this.assigned = undefined;
    throwIfError(errorCode);
  }

  /** Sends a request of this member to the coordinator. */
  async #ask(api: string, body: Tree): Promise<Tree> {
    const coordinator = await this.#cluster.coordinator(this.#groupId, 0);
    return await coordinator.ask(api, { groupId: this.#groupId, memberId: this.#memberId, ...body });
  }
}

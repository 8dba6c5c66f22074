/** The cycles of consumer groups: their members, and their committed and deleted offsets. */
import { MEMBER_ID_REQUIRED, NONE } from '../../../../spec/protocol/generated/error-codes.ts';
import { bytes, ClassicRequests, subscription } from '../../../testkit/groups/classic-requests.ts';
import { commitRequest, offsetFetchRequest } from '../../../testkit/groups/commits.ts';
import type { RoundSession } from '../session.ts';
import {
  acceptance,
  type Cycle,
  type CycleKind,
  outcome,
  type Question,
  question,
  type Step,
} from './cycle.ts';

/** The longest that all known brokers accept. */
const sessionTimeoutMs = 300_000;

/** Returns a consumer's assignment without partitions, whose user data differ in each generation. */
function assignmentOf(generation: number): Uint8Array {
  const userData = bytes(`generation ${generation}`);
  return Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 0, 0, userData.length, ...userData);
}

/**
 * The only member of a classic group. A coordinator need keep only the generations that have become stable.
 */
class Membership implements Cycle {
  readonly steps: readonly Step[];
  readonly expiresAfterMs = sessionTimeoutMs / 2;
  readonly #session: RoundSession;
  readonly #member: ClassicRequests;
  readonly #at: Step['at'];
  #isStable = false;

  constructor(session: RoundSession, key: string) {
    const at = { keyType: 'group', key } as const;
    this.#session = session;
    this.#member = new ClassicRequests(key, { sessionTimeoutMs });
    this.#at = at;

    const rebalance: Step = { at, send: async (node) => (await this.#join(node)) && this.#sync(node) };
    this.steps = [
      rebalance,
      { ...rebalance, growsOld: true },
      { at, send: (node) => this.#join(node) },
      rebalance,
      { at, send: (node) => this.#leave(node), apis: { LeaveGroup: 4 } },
    ];
  }

  questions(): Question[] {
    if (!this.#isStable) return [];
    const member = this.#member;
    const { judge, partition } = this.#session;
    const about = { requirement: 'GUA-032', at: this.#at } as const;
    const earlier = { generationIdOrMemberEpoch: member.generation - 1 };

    const heartbeat = question({
      ...about,
      what: 'the heartbeat of a member of a stable group',
      request: member.heartbeatRequest(judge.client.version('Heartbeat', 4)),
      read: outcome,
      expected: 'accepted',
    });
    const staleCommit = question({
      ...about,
      what: 'a commit with an earlier generation',
      request: member.commitRequest(judge.client.version('OffsetCommit', 8), partition.topic, 0n, earlier),
      read: acceptance,
      expected: 'refused',
    });
    return [
      heartbeat,
      ...(member.generation > 1 ? [staleCommit] : []),
      ...(this.#session.offers({ DescribeGroups: 5 }) ? [this.#description()] : []),
    ];
  }

  /** Builds the question that DescribeGroups shows the stable group with this member and its assignment. */
  #description(): Question {
    const { id, groupId, generation } = this.#member;
    const version = this.#session.judge.client.version('DescribeGroups', 5);
    const hex = (field: Uint8Array): string => Buffer.from(field).toString('hex');
    return question({
      requirement: 'GRP-022',
      what: 'the description of a stable group',
      at: this.#at,
      request: ['DescribeGroups', version, { groups: [groupId] }],
      read: ({ groups: [group] }) => ({
        state: group?.groupState,
        protocol: [group?.protocolType, group?.protocolData],
        members: group?.members.map((each) => [
          each.memberId,
          hex(each.memberMetadata),
          hex(each.memberAssignment),
        ]),
      }),
      expected: {
        state: 'Stable',
        protocol: ['consumer', 'range'],
        members: [[id, hex(subscription('ktck')), hex(assignmentOf(generation))]],
      },
    });
  }

  /** Joins the group, a second time if it needs a member id, and returns whether that has succeeded. */
  async #join(node: number): Promise<boolean> {
    const member = this.#member;
    const isNew = member.id === '';
    const version = this.#session.judge.client.version('JoinGroup', 7);
    this.#isStable = false;

    const response = await this.#session.ask(node, member.joinRequest(version));
    if (!response?.memberId) return false;
    member.id = response.memberId;
    member.generation = response.generationId;
    return isNew && response.errorCode === MEMBER_ID_REQUIRED
      ? this.#join(node)
      : response.errorCode === NONE;
  }

  /** Assigns to itself with SyncGroup, and returns whether the group is now stable. */
  async #sync(node: number): Promise<boolean> {
    const member = this.#member;
    const assignments = [{ memberId: member.id, assignment: assignmentOf(member.generation) }];
    const version = this.#session.judge.client.version('SyncGroup', 5);
    const response = await this.#session.succeed(node, member.syncRequest(version, 'range', { assignments }));
    this.#isStable = response !== undefined;
    return this.#isStable;
  }

  #leave(node: number): Promise<unknown> {
    const version = this.#session.judge.client.version('LeaveGroup', 4);
    this.#isStable = false;
    return this.#session.succeed(node, this.#member.leaveRequest(version));
  }
}

/**
 * The offsets of a group without members, for two partitions. Apache Kafka before 4.0 acknowledges a deletion
 * before it is replicated, so a commit for the other partition follows each one.
 */
class Offsets implements Cycle {
  readonly steps: readonly Step[];
  readonly #session: RoundSession;
  readonly #at: { readonly keyType: 'group'; readonly key: string };
  /** By partition; −1 after a deletion. */
  readonly #offsets = new Map<number, number>();
  #commits = 0;
  #deletedBy: Question['requirement'] = 'GOF-012';

  constructor(session: RoundSession, key: string) {
    const at = { keyType: 'group', key } as const;
    this.#session = session;
    this.#at = at;

    const { client } = session.judge;
    const topics = [{ name: session.secondTopic, partitions: [{ partitionIndex: 0 }] }];
    const deleteOffset = (node: number): Promise<unknown> =>
      session.succeed(node, ['OffsetDelete', 0, { groupId: key, topics }]);
    const deleteGroup = (node: number): Promise<unknown> =>
      session.succeed(node, ['DeleteGroups', client.version('DeleteGroups', 2), { groupsNames: [key] }]);
    const deletion = (requirement: Question['requirement'], send: Step['send']): Step => ({
      at,
      growsOld: true,
      send: async (node) => {
        this.#offsets.set(0, -1);
        this.#deletedBy = requirement;
        return (await send(node)) && this.#commit(node, 1);
      },
    });

    const commit: Step = { at, send: (node) => this.#commit(node, 0) };
    this.steps = [
      { ...commit, growsOld: true },
      { ...deletion('GOF-012', deleteOffset), apis: { OffsetDelete: 0 } },
      commit,
      { ...deletion('GRP-021', deleteGroup), apis: { DeleteGroups: 2 } },
    ];
  }

  questions(): Question[] {
    const { judge, secondTopic } = this.#session;
    return [...this.#offsets].flatMap(([partition, offset]) => {
      const asked = {
        at: this.#at,
        request: offsetFetchRequest(judge, this.#at.key, secondTopic, [partition]),
      };
      const ofOffset = question({
        ...asked,
        requirement: offset < 0 ? this.#deletedBy : 'GUA-030',
        what: offset < 0 ? 'a deleted offset' : 'the last committed offset',
        read: ({ topics }) => Number(topics?.[0]?.partitions[0]?.committedOffset ?? -1),
        expected: offset,
      });
      const ofDetails = question({
        ...asked,
        requirement: 'GOF-004',
        what: 'the metadata and the leader epoch of a commit',
        read: ({ topics }) => {
          const row = topics?.[0]?.partitions[0];
          return [row?.metadata, this.#hasEpochs ? row?.committedLeaderEpoch : offset];
        },
        expected: [`commit ${offset}`, offset],
      });
      return offset < 0 ? [ofOffset] : [ofOffset, ofDetails];
    });
  }

  get #hasEpochs(): boolean {
    const { client } = this.#session.judge;
    return client.version('OffsetCommit', 8) >= 6 && client.version('OffsetFetch', 7) >= 5;
  }

  /**
   * Commits the next offset for the partition, and expects it from now on. Returns the response of a success.
   */
  #commit(node: number, partitionIndex: number): Promise<unknown> {
    const { judge, secondTopic: name } = this.#session;
    const offset = ++this.#commits;
    const row = {
      partitionIndex,
      committedOffset: BigInt(offset),
      committedMetadata: `commit ${offset}`,
      ...(this.#hasEpochs && { committedLeaderEpoch: offset }),
    };
    this.#offsets.set(partitionIndex, offset);
    return this.#session.succeed(node, commitRequest(judge, this.#at.key, [{ name, partitions: [row] }]));
  }
}

export const members: CycleKind = {
  name: 'members of groups',
  needs: 'commits',
  apis: { JoinGroup: 7, SyncGroup: 5, Heartbeat: 4 },
  newClient:
    ({ session, newName }) =>
    () =>
      new Membership(session, newName()),
};

export const offsets: CycleKind = {
  name: 'changes of committed offsets',
  needs: 'commits',
  newClient:
    ({ session, newName }) =>
    () =>
      new Offsets(session, newName()),
};

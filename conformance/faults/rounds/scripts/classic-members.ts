/**
 * The script of a member of a group with the classic protocol: it joins, rebalances, meets a second member,
 * and leaves. A new coordinator must know its generation, its assignment and its timeouts.
 *
 * The member takes one step in each round of faults. After it come its *questions*: requests whose right
 * answer it knows (`script.ts`).
 */
import {
  MEMBER_ID_REQUIRED,
  NONE,
  UNKNOWN_MEMBER_ID,
} from '../../../../spec/protocol/generated/error-codes.ts';
import { ClassicRequests, encodeSubscription, encodeText } from '../../../testkit/groups/classic-requests.ts';
import type { Request, ResponseOf } from '../../../wire/messages.ts';
import type { RoundSession } from '../session.ts';
import {
  acceptance,
  outcome,
  type Question,
  question,
  type Script,
  type ScriptKind,
  type ScriptStep,
} from './script.ts';

/** The longest session timeout that all known brokers accept. */
const sessionTimeoutMs = 300_000;
/** Heartbeats do not extend it, so it outlasts a whole sequence of rounds. */
const rebalanceTimeoutMs = 3_600_000;
/** The rebalance timeout of a second member, and the time for which it waits for a response. */
const newcomerMs = 300;
const groupStates: readonly unknown[] = [
  'Empty',
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
];

/** Returns the client id and the host of each member. */
const originsIn = ({ groups: [group] }: ResponseOf<'DescribeGroups'>): string[] =>
  (group?.members ?? []).map(({ clientId, clientHost }) => `${clientId} at ${clientHost}`);

/** Returns a consumer's assignment without partitions, whose user data differ in each generation. */
function assignmentOf(generation: number): Uint8Array {
  const userData = encodeText(`generation ${generation}`);
  return Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 0, 0, userData.length, ...userData);
}

/**
 * The first member of a group. A coordinator has to keep only the generations that have become stable, so
 * little is asked during a rebalance.
 */
class Membership implements Script {
  readonly steps: readonly ScriptStep[];
  readonly expiresAfterMs = sessionTimeoutMs / 2;
  readonly #session: RoundSession;
  readonly #member: ClassicRequests;
  readonly #at: ScriptStep['at'];
  /** While it is `awaited`, a rebalance may be waiting for its JoinGroup. */
  #state: 'unknown' | 'stable' | 'awaited' = 'unknown';
  /** What DescribeGroups has shown when the group became stable. */
  #origins: string[] | undefined;

  constructor(session: RoundSession, key: string) {
    const at = { keyType: 'group', key } as const;
    this.#session = session;
    this.#member = new ClassicRequests(key, { sessionTimeoutMs, rebalanceTimeoutMs });
    this.#at = at;

    const rebalance: ScriptStep = { at, send: async (node) => (await this.#join(node)) && this.#sync(node) };
    this.steps = [
      rebalance,
      { ...rebalance, growsOld: true },
      { at, send: (node) => this.#join(node) },
      rebalance,
      { at, send: (node) => this.#addNewcomer(node) },
      { at, send: (node) => this.#leave(node), apis: { LeaveGroup: 4 }, growsOld: true },
    ];
  }

  questions(): Question[] {
    if (this.#state === 'awaited') return [this.#stillMember()];
    if (this.#state === 'unknown') return this.#origins ? [this.#validState()] : [];

    const member = this.#member;
    const { context, partition } = this.#session;
    const about = { requirement: 'GUA-032', at: this.#at } as const;
    const earlier = { generationIdOrMemberEpoch: member.generation - 1 };

    const heartbeat = question({
      ...about,
      withoutFault: 'GRP-029',
      what: 'the heartbeat of a member of a stable group',
      request: member.heartbeatRequest(context.client.version('Heartbeat', 4)),
      read: outcome,
      expected: 'accepted',
    });
    const staleCommit = question({
      ...about,
      withoutFault: 'GOF-005',
      what: 'a commit with an earlier generation',
      request: member.commitRequest(context.client.version('OffsetCommit', 8), partition.topic, 0n, earlier),
      read: acceptance,
      expected: 'refused',
      isFencedWrite: true,
    });
    return [
      heartbeat,
      ...(member.generation > 1 ? [staleCommit] : []),
      ...(this.#session.offers({ DescribeGroups: 5 }) ? [this.#description()] : []),
      ...(this.#origins ? [this.#sameOrigins()] : []),
    ];
  }

  get #describeRequest(): Request<'DescribeGroups'> {
    const version = this.#session.context.client.version('DescribeGroups', 5);
    return ['DescribeGroups', version, { groups: [this.#member.groupId] }];
  }

  /**
   * Asks that DescribeGroups shows any valid state. Nothing more is certain, because a coordinator may have
   * lost the last change.
   */
  #validState(): Question {
    const expected = 'a state of groups';
    return question({
      requirement: 'GRP-022',
      what: 'the state of a group that is rebalancing or empty',
      at: this.#at,
      mayLag: 'briefly',
      request: this.#describeRequest,
      read: ({ groups: [group] }) => (groupStates.includes(group?.groupState) ? expected : group?.groupState),
      expected,
    });
  }

  /** Asks that a rebalance has not removed the member before its rebalance timeout. */
  #stillMember(): Question {
    return question({
      requirement: 'GRP-039',
      what: 'a member for which a rebalance must wait',
      at: this.#at,
      request: this.#member.heartbeatRequest(this.#session.context.client.version('Heartbeat', 4)),
      read: ({ errorCode }) => (errorCode === UNKNOWN_MEMBER_ID ? 'removed' : 'in the group'),
      expected: 'in the group',
    });
  }

  /** Asks that the member has kept its client id and host. */
  #sameOrigins(): Question {
    return question({
      requirement: 'GRP-034',
      withoutFault: 'GRP-022',
      what: 'the client id and the host of a member',
      at: this.#at,
      mayLag: 'briefly',
      request: this.#describeRequest,
      read: originsIn,
      expected: this.#origins,
    });
  }

  /** Asks that DescribeGroups shows the stable group with this member and its assignment. */
  #description(): Question {
    const { id, generation } = this.#member;
    const hex = (field: Uint8Array): string => Buffer.from(field).toString('hex');
    return question({
      requirement: 'GRP-022',
      what: 'the description of a stable group',
      at: this.#at,
      mayLag: 'briefly',
      request: this.#describeRequest,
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
        members: [[id, hex(encodeSubscription('ktck')), hex(assignmentOf(generation))]],
      },
    });
  }

  /** Joins the group, a second time if it needs a member id, and returns whether that has succeeded. */
  async #join(node: number): Promise<boolean> {
    const member = this.#member;
    const isNew = member.id === '';
    const version = this.#session.context.client.version('JoinGroup', 7);
    this.#state = 'unknown';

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
    const version = this.#session.context.client.version('SyncGroup', 5);
    if (!(await this.#session.succeed(node, member.syncRequest(version, 'range', { assignments }))))
      return false;

    const canDescribe = this.#session.offers({ DescribeGroups: 5 });
    const described = canDescribe && (await this.#session.succeed(node, this.#describeRequest));
    const origins = described ? originsIn(described) : [];
    this.#origins = origins.length === 1 ? origins : undefined;
    this.#state = 'stable';
    return true;
  }

  /**
   * Begins a rebalance with a second member, which makes the coordinator use the stored timeout of the first.
   * The first one stays a member whether or not the request arrives, so this step always succeeds.
   */
  async #addNewcomer(node: number): Promise<boolean> {
    const session = this.#session;
    const version = session.context.client.version('JoinGroup', 7);
    const newcomer = new ClassicRequests(this.#member.groupId, { rebalanceTimeoutMs: newcomerMs });
    this.#state = 'awaited';

    const response = await session.ask(node, newcomer.joinRequest(version), newcomerMs);
    if (response?.errorCode === MEMBER_ID_REQUIRED)
      await session.ask(node, newcomer.joinRequest(version, { memberId: response.memberId }), newcomerMs);
    return true;
  }

  #leave(node: number): Promise<unknown> {
    const version = this.#session.context.client.version('LeaveGroup', 4);
    this.#state = 'unknown';
    return this.#session.succeed(node, this.#member.leaveRequest(version));
  }
}

export const classicMembers: ScriptKind = {
  name: 'members of groups',
  needs: 'commits',
  apis: { JoinGroup: 7, SyncGroup: 5, Heartbeat: 4 },
  newClient: (session, newName) => () => new Membership(session, newName()),
};

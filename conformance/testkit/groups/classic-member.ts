/**
 * Members of consumer groups for cases: each has a connection of its own to the coordinator.
 *
 *     const group = await findGroup(context);
 *     const a = await group.member();
 *     await a.join();                                        // with the round for its id
 *     await a.sync({ [a.id]: bytes('a') });
 *
 * Shape   requests use the highest common version unless the case sets one. `send…` does not wait, `…ed`
 *         receives the response.
 * Units   milliseconds.
 * Errors  a broker without group APIs ends the case as inapplicable; a coordinator that does not come as
 *         inconclusive.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import {
  COORDINATOR_NOT_AVAILABLE,
  MEMBER_ID_REQUIRED,
  NONE,
  REBALANCE_IN_PROGRESS,
  UNKNOWN_MEMBER_ID,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, Connection } from '../../driver/client/client.ts';
import type { Reply, RequestOptions } from '../../driver/client/replies.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import { coordinatorErrors, startingCoordinatorErrors } from '../../driver/client/retriable-errors.ts';
import { CaseEnded, unexpected, untestable } from '../../driver/endings.ts';
import type { Api, Request, RequestOf, ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { mustSucceed, untilDone } from '../cluster/retries.ts';
import { timeToArriveMs } from '../cluster/waiting-requests.ts';
import { bytes, ClassicRequests, type MemberOptions } from './classic-requests.ts';

export { bytes, type MemberOptions, subscription } from './classic-requests.ts';

export const groupApis = {
  FindCoordinator: 0,
  JoinGroup: 0,
  SyncGroup: 0,
  Heartbeat: 0,
  OffsetFetch: 1,
};
/** Longer than the first rebalance of a group waits with any usual setting. */
export const responseTimeoutMs = 40_000;
export const admittedAtOnce = 'the coordinator admits a new member without MEMBER_ID_REQUIRED (GRP-003)';
const maxJoins = 10;
const retryBackoffMs = 100;

/**
 * Repeats a commit that the case needs while the coordinator is not ready. `commit` returns the error codes.
 */
export async function untilCommitted(
  client: Client,
  commit: () => Promise<readonly unknown[]>,
): Promise<void> {
  const attempt = async () => {
    const failed = (await commit()).filter((code) => code !== NONE);
    return { errorCode: failed.length === 0 ? NONE : Number(failed[0]) };
  };
  await untilDone(client, 'OffsetCommit', attempt, coordinatorErrors, 100);
}

/** Decodes a field of bytes as UTF-8. */
export const text = (value: Tree[string] | undefined): string =>
  new TextDecoder().decode(value as Uint8Array);

type Joined = ResponseOf<'JoinGroup'>;
type Assignments = Readonly<Record<string, Uint8Array>>;

/** A member of a group with the classic protocol. The case sends each of its requests. */
export class Member extends ClassicRequests {
  /** The last response to JoinGroup. */
  joined: Partial<Joined> = {};
  readonly connection: Connection;
  readonly #client: Client;
  #followsCoordinator = false;
  #unsent: Request<'JoinGroup' | 'SyncGroup'> | undefined;
  /**
   * Its last request is a JoinGroup without member id: it is static, or the coordinator has admitted another
   * member at once.
   */
  #mayBeAskedForId = false;
  /** A reply that has arrived before the case asked for it. */
  #earlyReply: Reply | undefined;

  constructor(client: Client, connection: Connection, groupId: string, options: MemberOptions) {
    super(groupId, options);
    this.#client = client;
    this.connection = connection;
  }

  /**
   * Lets the client route and repeat the requests from now on, for the steps after a restart, when the
   * coordinator can move at any time. A JoinGroup or SyncGroup is then sent only when the case waits for its
   * response.
   */
  followCoordinator(): this {
    this.#followsCoordinator = true;
    return this;
  }

  get #header(): RequestOptions {
    const { clientId } = this.options;
    return clientId === undefined ? {} : { clientId };
  }

  get #joinVersion(): number {
    return this.options.joinVersion ?? this.#client.version('JoinGroup');
  }

  /** Joins, and returns the response of the generation, or the first error other than MEMBER_ID_REQUIRED. */
  async join(): Promise<Joined> {
    await this.sendJoin();
    return await this.receiveJoin();
  }

  /** Asks for the id that a new member without instance id has to join with. */
  async takeId(): Promise<void> {
    const { preconditions } = this.#client;
    if (preconditions.learnt.admitsAtOnce) return;
    const { errorCode, memberId } = await this.#client.within(
      5_000,
      async () => await this.#call(this.joinRequest(this.#joinVersion)),
      (response) => !startingCoordinatorErrors.has(response.errorCode),
    );
    if (errorCode === MEMBER_ID_REQUIRED) this.id = memberId;
    if (errorCode !== NONE) return;
    preconditions.learn({ admitsAtOnce: true });
    preconditions.startAgain(admittedAtOnce);
  }

  /** Sends a JoinGroup that will be answered when the rebalance ends; a new member gets its id first. */
  async sendJoin(): Promise<void> {
    const isDynamic = this.options.instanceId === undefined;
    if (this.id === '' && isDynamic && this.#joinVersion >= 4) await this.takeId();
    await this.#send(this.joinRequest(this.#joinVersion));
    this.#mayBeAskedForId = this.id === '' && (!isDynamic || this.#joinVersion >= 4);
  }

  /** Whether an error has arrived for a request whose response the case has not asked for yet. */
  get isRefused(): boolean {
    return this.#earlyReply?.kind === 'answer' && this.#earlyReply.body.errorCode !== NONE;
  }

  /** Repeats the first JoinGroup of a member with an id, if the coordinator has asked for that. */
  async joinAgainIfAsked(): Promise<void> {
    if (!this.#mayBeAskedForId || this.#followsCoordinator) return;
    const reply = await this.#reply(1);
    if (reply.kind !== 'timeout') this.#earlyReply = reply;
  }

  /** Waits for the response to `sendJoin`, and takes the member id and the generation from it. */
  async receiveJoin(): Promise<Joined> {
    return this.took(await this.#receive('JoinGroup', this.#joinVersion));
  }

  /** Remembers a response to JoinGroup. */
  took(response: Tree): Joined {
    const joined = response as Joined;
    this.joined = joined;
    if (joined.errorCode === NONE) {
      this.id = joined.memberId;
      this.generation = joined.generationId;
    }
    return joined;
  }

  /** Sends SyncGroup and returns its response. The leader passes `assignments`, by member id. */
  async sync(assignments?: Assignments, changes?: RequestOf<'SyncGroup'>): Promise<ResponseOf<'SyncGroup'>> {
    await this.sendSync(assignments, changes);
    return await this.receiveSync();
  }

  /** Sends SyncGroup without waiting for its response. */
  async sendSync(byMember: Assignments = {}, changes: RequestOf<'SyncGroup'> = {}): Promise<void> {
    const version = this.#client.version('SyncGroup');
    const assignments = Object.entries(byMember).map(([memberId, assignment]) => ({ memberId, assignment }));
    await this.#send(
      this.syncRequest(version, this.joined.protocolName ?? null, { assignments, ...changes }),
    );
  }

  /** The response to the request that waits, if it comes within this time. */
  async poll(timeoutMs: number): Promise<Tree | undefined> {
    const reply = await this.#reply(timeoutMs);
    if (reply.kind === 'closed')
      unexpected('closed', `the connection of a member of ${this.groupId} was closed`);
    return reply.kind === 'answer' ? reply.body : undefined;
  }

  /** Waits for the response to `sendSync`. */
  async receiveSync(): Promise<ResponseOf<'SyncGroup'>> {
    return await this.#receive('SyncGroup', this.#client.version('SyncGroup'));
  }

  /** Sends one Heartbeat, and returns its error code. */
  async heartbeat(changes?: RequestOf<'Heartbeat'>): Promise<number> {
    return (await this.#call(this.heartbeatRequest(this.#client.version('Heartbeat'), changes))).errorCode;
  }

  /**
   * Sends heartbeats until one fails and returns its error, or NONE after five seconds: a request on another
   * connection may take a moment to have its effect. It gives up once the JoinGroup of `newcomer` is
   * refused, because no rebalance follows then.
   */
  async heartbeatUntilError(newcomer?: Member): Promise<number> {
    const beat = async (): Promise<number> => {
      const code = await this.heartbeat();
      if (code === NONE) await newcomer?.joinAgainIfAsked();
      return code;
    };
    return await this.#client.within(5_000, beat, (code) => code !== NONE || newcomer?.isRefused === true);
  }

  /** Sends LeaveGroup, and returns the error code of the request, or else that of this member. */
  async leave(): Promise<number | undefined> {
    const version = this.#client.version('LeaveGroup');
    const response = await this.#call(this.leaveRequest(version));
    return version >= 3 && !response.errorCode ? response.members?.[0]?.errorCode : response.errorCode;
  }

  /** Joins as a preparation: after an error the case is inconclusive. */
  async mustJoin(): Promise<void> {
    mustSucceed('JoinGroup', (await this.join()).errorCode);
  }

  /** Syncs as a preparation: after an error the case is inconclusive. */
  async mustSync(assignments?: Assignments): Promise<void> {
    mustSucceed('SyncGroup', (await this.sync(assignments)).errorCode);
  }

  /** Leaves as a preparation: after an error the case is inconclusive. */
  async mustLeave(): Promise<void> {
    mustSucceed('LeaveGroup', await this.leave());
  }

  /**
   * Joins and syncs once, and tolerates all errors except those of an unavailable coordinator. Repeat it
   * until the group is stable, because another rebalance may begin meanwhile.
   */
  async tryRebalance(): Promise<void> {
    const joined = await this.join();
    if (coordinatorErrors.has(joined.errorCode)) mustSucceed('JoinGroup', joined.errorCode);
    const synced = await this.sync();
    if (coordinatorErrors.has(synced.errorCode)) mustSucceed('SyncGroup', synced.errorCode);
  }

  /** Commits an offset of partition 0 and returns its error code. */
  async commit(topic: string, offset: bigint, changes?: RequestOf<'OffsetCommit'>): Promise<number> {
    const version = this.#client.version('OffsetCommit', 9);
    return errorCodeOf('OffsetCommit', await this.#call(this.commitRequest(version, topic, offset, changes)));
  }

  /** Commits an offset of partition 0 that the case needs, and retries while the coordinator is not ready. */
  async storeOffset(topic: string, offset: bigint): Promise<void> {
    await untilCommitted(this.#client, async () => [await this.commit(topic, offset)]);
  }

  /** Sends a request on the member's connection, or to the current coordinator if the member follows it. */
  async #call<Name extends Api>(request: Request<Name>): Promise<ResponseOf<Name>> {
    const requester = this.#followsCoordinator ? this.#client : this.connection;
    return await requester.call(...request, { ...this.#header, timeoutMs: responseTimeoutMs });
  }

  /** Sends the request without waiting, or keeps it for `#reply` if the member follows the coordinator. */
  async #send(request: Request<'JoinGroup' | 'SyncGroup'>): Promise<void> {
    if (this.#followsCoordinator) this.#unsent = request;
    else await this.connection.send(...request, this.#header);
  }

  /**
   * Waits for the reply to the last request. If a coordinator asks the member to take an id first (GRP-003,
   * GRP-049), it joins again with that id, as clients do.
   */
  async #reply(timeoutMs: number): Promise<Reply> {
    const reply = await this.#nextReply(timeoutMs);
    if (!this.#mayBeAskedForId || reply.kind === 'timeout') return reply;

    this.#mayBeAskedForId = false;
    if (reply.kind !== 'answer' || reply.body.errorCode !== MEMBER_ID_REQUIRED) return reply;
    this.id = (reply.body as Joined).memberId;
    await this.#send(this.joinRequest(this.#joinVersion));
    return await this.#nextReply(timeoutMs);
  }

  /** Waits for the next reply, after sending the request that `#send` has kept, if any. */
  async #nextReply(timeoutMs: number): Promise<Reply> {
    const [early, request] = [this.#earlyReply, this.#unsent];
    this.#earlyReply = undefined;
    this.#unsent = undefined;
    if (early) return early;
    return await (request
      ? this.#client.tryRequest(...request, { ...this.#header, timeoutMs })
      : this.connection.receive(timeoutMs));
  }

  /** Returns the next response, or ends the case if none comes. */
  async #receive<Name extends Api>(api: Name, version: number): Promise<ResponseOf<Name>> {
    const reply = await this.#reply(responseTimeoutMs);
    if (reply.kind === 'answer') return reply.body as ResponseOf<Name>;
    if (reply.kind === 'closed')
      unexpected('closed', `the connection was closed instead of answering ${api} v${version}`);
    return unexpected('no-answer', `a member of ${this.groupId} got no response to ${api} v${version}`);
  }
}

/** A group with the classic protocol and its coordinator, as `findGroup` returns it. */
export class Group {
  readonly id: string;
  readonly #client: Client;
  readonly #node: number;

  constructor(client: Client, id: string, node: number) {
    this.#client = client;
    this.id = id;
    this.#node = node;
  }

  /** Creates a member with its own connection to the coordinator. It has not joined yet. */
  async member(options: MemberOptions = {}): Promise<Member> {
    return new Member(this.#client, await this.#client.connect(this.#node), this.id, options);
  }

  /**
   * Creates a member for each of the options, and makes the group stable with the assignments `m0`, `m1` and
   * so on.
   */
  async stable(...options: readonly MemberOptions[]): Promise<Member[]> {
    const members: Member[] = [];
    for (const each of options) members.push(await this.member(each));
    await this.gather(members).catch((error: unknown) => {
      const ending = error instanceof CaseEnded ? error.ending : undefined;
      if (ending?.kind !== 'unexpected' || ending.diagnosis !== 'no-answer') throw error;
      untestable('declined', `several members cannot join one group (GRP-004): ${ending.message}`);
    });
    if (new Set(members.map(({ generation }) => generation)).size > 1)
      untestable('declined', 'the members of the group are never in one generation (GRP-004)');
    if (!members.some(({ id, joined }) => joined.leader === id))
      unexpected('no-leader', 'the leader in the JoinGroup response is not a member');
    const assignments = Object.fromEntries(members.map(({ id }, index) => [id, bytes(`m${index}`)]));
    for (const member of members)
      await member.sendSync(member.joined.leader === member.id ? assignments : {});
    for (const member of members) {
      const { errorCode } = await member.receiveSync();
      // A coordinator that has stalled or moved could not store the assignment.
      const isUnstored = coordinatorErrors.has(errorCode) || errorCode === REBALANCE_IN_PROGRESS;
      if (errorCode === UNKNOWN_MEMBER_ID || (isUnstored && member.joined.leader === member.id)) {
        const reason = `the group did not become stable: SyncGroup returned ${errorName(errorCode)}`;
        throw new CaseEnded({ kind: 'inconclusive', cause: 'refused', reason });
      }
      if (errorCode !== NONE && !isUnstored)
        unexpected('error-answer', `SyncGroup returned ${errorName(errorCode)}`, 'error');
    }
    return members;
  }

  /** Lets new members join one after the other, until all are in one generation. It sends no SyncGroup. */
  async gather(members: readonly Member[]): Promise<void> {
    for (const [index, newcomer] of members.entries()) {
      await admit(newcomer, members.slice(0, index));
      if (index === 0) await rejoinIfGroupDeleted(this.#client, newcomer);
    }
    const refusal = members.find(({ joined }) => joined.errorCode !== NONE)?.joined.errorCode;
    // A member that has expired on a slow broker says nothing about it.
    if (refusal === UNKNOWN_MEMBER_ID || coordinatorErrors.has(refusal ?? NONE))
      mustSucceed('JoinGroup', refusal);
    if (refusal !== undefined) unexpected('no-leader', `JoinGroup returned ${errorName(refusal) ?? refusal}`);
  }

  /**
   * Returns the response to the member's last request, or `undefined` once that request is seen to wait. To
   * see that, it sends further requests as an unknown member.
   */
  async responseUnlessWaiting(member: Member, api: 'JoinGroup' | 'SyncGroup'): Promise<Tree | undefined> {
    // A broker that admits an unknown member must not add it to this group.
    const group = api === 'JoinGroup' ? new Group(this.#client, `${this.id}-other`, this.#node) : this;
    const unknown = Object.assign(await group.member(), { id: 'ktck-nobody', generation: member.generation });
    const askAgain = async () => await (api === 'JoinGroup' ? unknown.join() : unknown.sync());
    return await member.poll(await timeToArriveMs(this.#client, askAgain));
  }

  /**
   * Returns once the member's last request is seen to wait. An early response ends the case without a
   * verdict.
   */
  async requireWaiting(member: Member, api: 'JoinGroup' | 'SyncGroup'): Promise<void> {
    const early = await this.responseUnlessWaiting(member, api);
    // A coordinator that has moved ends every wait, and a retry can still decide the case.
    if (coordinatorErrors.has(early?.errorCode)) mustSucceed(api, early?.errorCode);
    if (early)
      untestable('declined', `the ${api} did not wait for the event that the case was going to cause`);
  }

  /** Makes sure that the member's SyncGroup request is waiting. */
  async requireWaitingSync(member: Member): Promise<void> {
    await this.requireWaiting(member, 'SyncGroup');
  }

  /** The group in DescribeGroups. */
  async describe(): Promise<ResponseOf<'DescribeGroups'>['groups'][number]> {
    return (await this.#client.call('DescribeGroups', { groups: [this.id] })).groups[0]!;
  }
}

/** Lets a new member join: the present ones notice the rebalance, and all join again. */
async function admit(newcomer: Member, present: readonly Member[]): Promise<void> {
  await newcomer.sendJoin();
  for (const member of present) await member.heartbeatUntilError(newcomer);
  for (const member of present) await member.sendJoin();
  for (const member of [...present, newcomer]) await member.receiveJoin();
}

/**
 * Repeats the first member's JoinGroup if the coordinator has deleted the group meanwhile. Between the
 * request for its id and the next one the first member is not in the group, so a coordinator may delete the
 * group as unused. JoinGroup gets COORDINATOR_NOT_AVAILABLE during the deletion, and UNKNOWN_MEMBER_ID after
 * it. Clients then ask for another id.
 */
export async function rejoinIfGroupDeleted(client: Client, member: Member): Promise<void> {
  for (let attempt = 0; attempt < maxJoins; attempt++) {
    const { errorCode } = member.joined;
    if (errorCode === COORDINATOR_NOT_AVAILABLE) await client.sleep(retryBackoffMs);
    else if (errorCode !== UNKNOWN_MEMBER_ID) return;
    member.id = '';
    await member.join();
  }
}

type Surroundings = Pick<CaseContext, 'client' | 'topicName' | 'untestable'>;

/** Names a new group, and waits until its coordinator answers. Without one the case is untestable. */
export async function findGroup(
  { client, topicName, untestable }: Surroundings,
  suffix = 'group',
): Promise<Group> {
  const id = topicName(suffix);
  const find = async (): Promise<number | undefined> => {
    const version = client.version('FindCoordinator', 3);
    const { errorCode, nodeId } = await client.call('FindCoordinator', version, { key: id });
    return errorCode === NONE && (await isReady(client, id, nodeId!)) ? nodeId : undefined;
  };
  const node = await client.within(30_000, find, (found) => found !== undefined);
  return node === undefined ? untestable('no coordinator can be found') : new Group(client, id, node);
}

/** Notes the group's coordinator, and returns a step that ends the case as inconclusive if it has moved. */
export async function watchCoordinator(client: Client, groupId: string): Promise<() => Promise<void>> {
  const first = await client.coordinatorOf('group', groupId);
  return async () => {
    if ((await client.coordinatorOf('group', groupId)) === first) return;
    throw new CaseEnded({ kind: 'inconclusive', cause: 'leader-moved', reason: 'the coordinator has moved' });
  };
}

/** Whether this node answers OffsetFetch for the group without an error of the coordinator. */
async function isReady(client: Client, groupId: string, node: number): Promise<boolean> {
  const connection = await client.connect(node);
  const version = client.version('OffsetFetch', 7);
  // Any topic will do, if the account may ask for it.
  const topics = [{ name: groupId, partitionIndexes: [0] }];
  const answer = await connection.call('OffsetFetch', version, { groupId, topics });
  await connection.close();
  const [topic] = answer.topics!;
  const [partition] = topic?.partitions ?? [];
  return !coordinatorErrors.has(version >= 2 ? answer.errorCode : partition?.errorCode);
}

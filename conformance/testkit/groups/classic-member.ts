/**
 * A member of a group with the classic protocol, whose requests the case sends one by one. The coordinator
 * holds JoinGroup and SyncGroup until other members have acted. So each member has a connection of its own,
 * and can send such a request (`sendJoin`) and receive its response later (`receiveJoin`).
 *
 * Shape   requests use the highest common version unless the case sets one.
 * Units   milliseconds.
 */

import { MEMBER_ID_REQUIRED, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { Client, Connection } from '../../driver/client/client.ts';
import type { Reply, RequestOptions } from '../../driver/client/replies.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import { coordinatorErrors, startingCoordinatorErrors } from '../../driver/client/retriable-errors.ts';
import { unexpected } from '../../driver/endings.ts';
import type { Api, Request, RequestOf, ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { mustSucceed, untilSucceeded } from '../cluster/retries.ts';
import { ClassicRequests, type MemberOptions } from './classic-requests.ts';

/** Longer than the first rebalance of a group waits with any usual setting. */
export const responseTimeoutMs = 40_000;
export const admittedAtOnce = 'the coordinator admits a new member without MEMBER_ID_REQUIRED (GRP-003)';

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
  await untilSucceeded(client, 'OffsetCommit', attempt, coordinatorErrors, 100);
}

/** Decodes a field of bytes as UTF-8. */
export const decodeText = (value: Tree[string] | undefined): string =>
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
   * Whether its last request was a JoinGroup without a member id, which may still get MEMBER_ID_REQUIRED.
   * That is so for a static member, and if the coordinator has admitted another member without asking for an
   * id.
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

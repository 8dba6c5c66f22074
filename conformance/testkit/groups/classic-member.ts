/**
 * Members of consumer groups for cases: each has a connection of its own to the coordinator.
 *
 *     const group = await findGroup(context);
 *     const a = await group.member();
 *     await a.join();                                        // with the round for its id
 *     await a.sync({ [a.id]: bytes('a') });
 *
 * Shape   requests use the highest common version unless the case sets one. `send…` does not wait, `…ed` receives the response.
 * Units   milliseconds.
 * Errors  a broker without group APIs ends the case as inapplicable; a coordinator that does not come as inconclusive.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, Connection } from '../../driver/client.ts';
import { CaseEnded, unexpected, untestable } from '../../driver/endings.ts';
import { coordinatorErrors } from '../../driver/retriable-errors.ts';
import type { Tree } from '../../wire/tree.ts';

export const groupApis = {
  FindCoordinator: 0,
  JoinGroup: 0,
  SyncGroup: 0,
  Heartbeat: 0,
  LeaveGroup: 0,
  OffsetFetch: 1,
};
/** Longer than the first rebalance of a group waits with any usual setting. */
const patienceMs = 40_000;
const mostCommits = 300;
const mostJoins = 10;
const unknownMember = 25;

/**
 * Repeats a commit that the case needs while the coordinator is not ready. The case is inconclusive if the offsets are not stored; `commit`
 * returns their error codes.
 */
export async function untilCommitted(
  client: Pick<Client, 'sleep'>,
  commit: () => Promise<readonly unknown[]>,
): Promise<void> {
  for (let attempt = 0; ; attempt++) {
    const refused = (await commit()).find((code) => code !== 0);
    if (refused === undefined) return;
    if (attempt === mostCommits || !coordinatorErrors.has(refused)) {
      const reason = `the offsets that the case needs were not committed: ${errorName(Number(refused)) ?? refused}`;
      throw new CaseEnded({ kind: 'inconclusive', reason });
    }
    await client.sleep(100);
  }
}

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
export const text = (value: Tree[string] | undefined): string =>
  new TextDecoder().decode(value as Uint8Array);

/** The metadata of a consumer: version 0, its topics, no user data. */
export function subscription(...topics: readonly string[]): Uint8Array {
  const names = topics.map(bytes);
  const size = 2 + 4 + names.reduce((sum, name) => sum + 2 + name.length, 0) + 4;
  const view = new DataView(new ArrayBuffer(size));
  view.setInt32(2, names.length);
  let at = 6;
  for (const name of names) {
    view.setInt16(at, name.length);
    new Uint8Array(view.buffer).set(name, at + 2);
    at += 2 + name.length;
  }
  view.setInt32(at, -1);
  return new Uint8Array(view.buffer);
}

export interface MemberOptions {
  readonly instanceId?: string;
  readonly protocolType?: string;
  readonly protocols?: readonly { readonly name: string; readonly metadata: Uint8Array }[];
  readonly sessionTimeoutMs?: number;
  readonly rebalanceTimeoutMs?: number;
  readonly joinVersion?: number;
}

export class Member {
  /** The member id, once the coordinator has given one. */
  id = '';
  generation = -1;
  /** The last response to JoinGroup. */
  joined: Tree = {};
  options: MemberOptions;
  readonly connection: Connection;
  readonly #client: Client;
  readonly #groupId: string;

  constructor(client: Client, connection: Connection, groupId: string, options: MemberOptions) {
    this.#client = client;
    this.connection = connection;
    this.#groupId = groupId;
    this.options = options;
  }

  get #joinVersion(): number {
    return this.options.joinVersion ?? this.#client.version('JoinGroup');
  }

  /** Joins, and returns the response of the generation, or the first error other than 79. */
  async join(): Promise<Tree> {
    await this.sendJoin();
    return await this.receiveJoin();
  }

  /** Asks for the id that a new member without instance id has to join with. */
  async takeId(): Promise<void> {
    const { errorCode, memberId } = await this.#request('JoinGroup', this.#joinVersion, this.#joinBody());
    if (errorCode === 79) this.id = memberId as string;
  }

  /** Sends a JoinGroup that will be answered when the rebalance ends; a new member gets its id first. */
  async sendJoin(): Promise<void> {
    const isDynamic = this.options.instanceId === undefined;
    if (this.id === '' && isDynamic && this.#joinVersion >= 4) await this.takeId();
    await this.connection.send('JoinGroup', this.#joinVersion, this.#joinBody());
  }

  async receiveJoin(): Promise<Tree> {
    return this.took(await this.#receive('JoinGroup', this.#joinVersion));
  }

  /** Remembers a response to JoinGroup. */
  took(joined: Tree): Tree {
    this.joined = joined;
    if (this.joined.errorCode === 0) {
      this.id = this.joined.memberId as string;
      this.generation = this.joined.generationId as number;
    }
    return this.joined;
  }

  #joinBody(): Tree {
    const { instanceId, protocolType = 'consumer', sessionTimeoutMs = 60_000 } = this.options;
    const protocols = this.options.protocols ?? [{ name: 'range', metadata: subscription('ktck') }];
    return {
      groupId: this.#groupId,
      memberId: this.id,
      protocolType,
      protocols,
      sessionTimeoutMs,
      ...(this.#joinVersion >= 1 ? { rebalanceTimeoutMs: this.options.rebalanceTimeoutMs ?? 60_000 } : {}),
      ...(instanceId === undefined ? {} : { groupInstanceId: instanceId }),
    };
  }

  /** `assignments` by member id, from the leader. */
  async sync(assignments: Readonly<Record<string, Uint8Array>> = {}, changes: Tree = {}): Promise<Tree> {
    await this.sendSync(assignments, changes);
    return await this.receiveSync();
  }

  async sendSync(assignments: Readonly<Record<string, Uint8Array>> = {}, changes: Tree = {}): Promise<void> {
    const version = this.#client.version('SyncGroup');
    const { protocolType = 'consumer' } = this.options;
    const protocolName = (this.joined.protocolName ?? null) as string | null;
    await this.connection.send('SyncGroup', version, {
      ...this.#name(version >= 3),
      ...(version >= 5 ? { protocolType, protocolName } : {}),
      assignments: Object.entries(assignments).map(([memberId, assignment]) => ({ memberId, assignment })),
      ...changes,
    });
  }

  /** The response to the request that waits, if it comes within this time. */
  async poll(timeoutMs: number): Promise<Tree | undefined> {
    const reply = await this.connection.receive(timeoutMs);
    if (reply.kind === 'closed')
      unexpected('closed', `the connection of a member of ${this.#groupId} was closed`);
    return reply.kind === 'answer' ? reply.body : undefined;
  }

  async receiveSync(): Promise<Tree> {
    return await this.#receive('SyncGroup', this.#client.version('SyncGroup'));
  }

  /** The error code. */
  async heartbeat(changes: Tree = {}): Promise<unknown> {
    const version = this.#client.version('Heartbeat');
    const body = { ...this.#name(version >= 3), ...changes };
    return (await this.#request('Heartbeat', version, body)).errorCode;
  }

  /** The first error code other than 0: a request on another connection may take a moment to have its effect. */
  async heartbeatUntilError(): Promise<unknown> {
    for (let attempt = 0; attempt < 50; attempt++) {
      const code = await this.heartbeat();
      if (code !== 0) return code;
      await this.#client.sleep(100);
    }
    return 0;
  }

  /** The error code of this member. */
  async leave(): Promise<unknown> {
    const version = this.#client.version('LeaveGroup');
    const { id: memberId } = this;
    const groupId = this.#groupId;
    const body = version >= 3 ? { groupId, members: [{ memberId }] } : { groupId, memberId };
    const answer = await this.#request('LeaveGroup', version, body);
    return version >= 3 ? (answer.members as readonly Tree[])[0]?.errorCode : answer.errorCode;
  }

  /** Commits an offset of one partition and returns its error code. */
  async commit(topic: string, committedOffset: bigint, changes: Tree = {}): Promise<unknown> {
    const version = this.#client.version('OffsetCommit', 9);
    const { generationId, ...name } = this.#name(version >= 7);
    const partitions = [{ partitionIndex: 0, committedOffset, committedMetadata: '' }];
    const topics = [{ name: topic, partitions }];
    const body = { ...name, generationIdOrMemberEpoch: generationId!, topics, ...changes };
    const [answer] = (await this.#request('OffsetCommit', version, body)).topics as readonly Tree[];
    const [partition] = (answer?.partitions ?? []) as readonly Tree[];
    return partition?.errorCode;
  }

  /** Commits an offset that the case needs. */
  async storeOffset(topic: string, offset: bigint): Promise<void> {
    await untilCommitted(this.#client, async () => [await this.commit(topic, offset)]);
  }

  #name(hasInstance: boolean): Tree {
    const { instanceId } = this.options;
    return {
      groupId: this.#groupId,
      generationId: this.generation,
      memberId: this.id,
      ...(hasInstance && instanceId !== undefined ? { groupInstanceId: instanceId } : {}),
    };
  }

  async #request(api: string, version: number, body: Tree): Promise<Tree> {
    return await this.connection.request(api, version, body, { timeoutMs: patienceMs });
  }

  async #receive(api: string, version: number): Promise<Tree> {
    const reply = await this.connection.receive(patienceMs);
    if (reply.kind === 'answer') return reply.body;
    if (reply.kind === 'closed')
      unexpected('closed', `the connection was closed instead of answering ${api} v${version}`);
    return unexpected('no-answer', `a member of ${this.#groupId} got no response to ${api} v${version}`);
  }
}

export class Group {
  readonly id: string;
  readonly #client: Client;
  readonly #node: number;

  constructor(client: Client, id: string, node: number) {
    this.#client = client;
    this.id = id;
    this.#node = node;
  }

  async member(options: MemberOptions = {}): Promise<Member> {
    return new Member(this.#client, await this.#client.connect(this.#node), this.id, options);
  }

  /** Members of a stable group with the assignments `m0`, `m1` and so on. */
  async stable(...options: readonly MemberOptions[]): Promise<Member[]> {
    const members: Member[] = [];
    for (const each of options) members.push(await this.member(each));
    await this.gather(members).catch((error: unknown) => {
      const ending = error instanceof CaseEnded ? error.ending : undefined;
      if (ending?.kind !== 'unexpected' || ending.diagnosis !== 'no-answer') throw error;
      untestable('declined', `a group of several members does not come about (GRP-004): ${ending.message}`);
    });
    if (new Set(members.map(({ generation }) => generation)).size > 1)
      untestable('declined', 'the members of the group are never in one generation (GRP-004)');
    const assignments = Object.fromEntries(members.map(({ id }, index) => [id, bytes(`m${index}`)]));
    for (const member of members)
      await member.sendSync(member.joined.leader === member.id ? assignments : {});
    for (const member of members) await member.receiveSync();
    return members;
  }

  /** New members join one after the other, until all are in one generation. Nobody has sent SyncGroup for it. */
  async gather(members: readonly Member[]): Promise<void> {
    for (const [index, newcomer] of members.entries()) {
      const present = members.slice(0, index);
      await newcomer.sendJoin();
      for (const member of present) await member.heartbeatUntilError();
      for (const member of present) await member.sendJoin();
      for (const member of [...present, newcomer]) await member.receiveJoin();
      if (index === 0) await joinAgainIfForgotten(newcomer);
    }
  }

  /** The group in DescribeGroups. */
  async describe(): Promise<Tree> {
    const version = this.#client.version('DescribeGroups');
    const connection = await this.#client.connect(this.#node);
    const answer = await connection.call('DescribeGroups', version, { groups: [this.id] });
    await connection.close();
    return answer.groups[0]!;
  }
}

/**
 * Between the request for its id and the next one the first member is not in the group, and a coordinator that looks for unused groups may
 * delete it. Clients ask for another id then.
 */
async function joinAgainIfForgotten(member: Member): Promise<void> {
  for (let attempt = 0; attempt < mostJoins && member.joined.errorCode === unknownMember; attempt++) {
    member.id = '';
    await member.join();
  }
}

type Surroundings = Pick<CaseContext, 'client' | 'topicName' | 'untestable'>;

/** A new group and its coordinator, once that answers. */
export async function findGroup(
  { client, topicName, untestable }: Surroundings,
  suffix = 'group',
): Promise<Group> {
  const id = topicName(suffix);
  for (let attempt = 0; attempt < 300; attempt++) {
    const { errorCode, nodeId } = await client.call('FindCoordinator', client.version('FindCoordinator', 3), {
      key: id,
    });
    if (errorCode === 0 && (await isReady(client, id, nodeId!))) return new Group(client, id, nodeId!);
    await client.sleep(100);
  }
  return untestable('no coordinator can be found');
}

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

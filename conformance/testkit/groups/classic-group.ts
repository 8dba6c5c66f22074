/**
 * A group with the classic protocol. Most cases about groups begin with members that have finished a
 * rebalance, which takes several requests of each in the right order. A `Group` brings its members that far.
 *
 *     const group = await findGroup(context);
 *     const [first, second] = await group.stable({}, {});
 *
 * Errors  a broker without group APIs ends the case as inapplicable; a coordinator that does not come as
 *         inconclusive.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import {
  COORDINATOR_NOT_AVAILABLE,
  NONE,
  REBALANCE_IN_PROGRESS,
  UNKNOWN_MEMBER_ID,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { coordinatorErrors } from '../../driver/client/retriable-errors.ts';
import { CaseEnded, unexpected, untestable } from '../../driver/endings.ts';
import type { ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { mustSucceed } from '../cluster/retries.ts';
import { timeToArriveMs } from '../cluster/waiting-requests.ts';
import { Member } from './classic-member.ts';
import { encodeText, type MemberOptions } from './classic-requests.ts';

/** The APIs that a group with the classic protocol needs, for `apis` of a case. */
export const groupApis = {
  FindCoordinator: 0,
  JoinGroup: 0,
  SyncGroup: 0,
  Heartbeat: 0,
  OffsetFetch: 1,
};

const maxJoins = 10;
const retryBackoffMs = 100;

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
    const assignments = Object.fromEntries(members.map(({ id }, index) => [id, encodeText(`m${index}`)]));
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

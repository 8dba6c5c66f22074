/**
 * Members of a consumer group over raw connections, which send nothing but what a rebalance needs.
 *
 * Shape   `GroupOfMembers.join` forms the group; `rebalance` lets its leader join again, and all others follow.
 * Errors  an error code that is not part of a rebalance throws with the name of the API.
 * Source  the order of the requests is that of Apache Kafka's Java client.
 */

import { coordinatorErrors } from '../../conformance/driver/retriable-errors.ts';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import {
  MEMBER_ID_REQUIRED,
  NONE,
  REBALANCE_IN_PROGRESS,
} from '../../spec/protocol/generated/error-codes.ts';

/** A subscription of version 0 to no topic. Brokers only pass it on. */
const subscription = new Uint8Array(10);

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Waits until the broker coordinates the group. */
export async function findCoordinator(client: RawClient, group: string): Promise<void> {
  for (;;) {
    const { errorCode } = await client.call('FindCoordinator', 2, { key: group, keyType: 0 });
    if (errorCode === NONE) return;
    if (!coordinatorErrors.has(errorCode as number))
      throw new Error(`FindCoordinator answered error ${errorCode}`);
    await pause(20);
  }
}

class Member {
  requests = 0;
  isLeader = false;
  #id = '';
  #generationId = -1;
  readonly #client: RawClient;
  readonly #group: string;

  constructor(client: RawClient, group: string) {
    this.#client = client;
    this.#group = group;
  }

  /** Joins until the member has an assignment. */
  async settle(): Promise<void> {
    for (;;) {
      const joined = await this.#join();
      this.isLeader = joined.leader === this.#id;
      const members = this.isLeader ? (joined.members as readonly Tree[]) : [];
      const assignments = members.map(({ memberId }) => ({ memberId: memberId!, assignment: subscription }));
      if (await this.#isCurrent('SyncGroup', { assignments })) return;
    }
  }

  /** True while the group is stable. */
  heartbeat(): Promise<boolean> {
    return this.#isCurrent('Heartbeat', {});
  }

  close(): void {
    this.#client.close();
  }

  async #join(): Promise<Tree> {
    for (;;) {
      const answer = await this.#ask('JoinGroup', 5, {
        groupId: this.#group,
        memberId: this.#id,
        groupInstanceId: null,
        protocolType: 'consumer',
        sessionTimeoutMs: 60_000,
        rebalanceTimeoutMs: 60_000,
        protocols: [{ name: 'range', metadata: subscription }],
      });
      this.#id = (answer.memberId as string) || this.#id;
      this.#generationId = answer.generationId as number;
      const errorCode = answer.errorCode as number;
      if (errorCode === NONE) return answer;
      if (coordinatorErrors.has(errorCode)) await pause(20);
      else if (errorCode !== MEMBER_ID_REQUIRED) throw new Error(`JoinGroup answered error ${errorCode}`);
    }
  }

  async #isCurrent(api: 'SyncGroup' | 'Heartbeat', more: Tree): Promise<boolean> {
    const who = { generationId: this.#generationId, memberId: this.#id, groupInstanceId: null };
    const { errorCode } = await this.#ask(api, 3, { groupId: this.#group, ...who, ...more });
    if (errorCode === NONE || errorCode === REBALANCE_IN_PROGRESS) return errorCode === NONE;
    throw new Error(`${api} answered error ${errorCode}`);
  }

  #ask(api: string, version: number, body: Tree): Promise<Tree> {
    this.requests++;
    return this.#client.call(api, version, body);
  }
}

export class GroupOfMembers {
  readonly #members: readonly Member[];

  private constructor(members: readonly Member[]) {
    this.#members = members;
  }

  static async join(bootstrap: string, group: string, size: number): Promise<GroupOfMembers> {
    const clients = await Promise.all(Array.from({ length: size }, () => RawClient.connect(bootstrap)));
    await findCoordinator(clients[0]!, group);
    const made = new GroupOfMembers(clients.map((client) => new Member(client, group)));
    await made.#settle(new Set(made.#members));
    await made.#untilStable();
    return made;
  }

  /** The leader joins again; the others learn it from their heartbeats. */
  async rebalance(): Promise<{ readonly ms: number; readonly requests: number }> {
    await this.#untilStable();
    const requests = this.#requests();
    const began = performance.now();
    const leader = this.#members.find((member) => member.isLeader)!;
    const follow = async (member: Member): Promise<void> => {
      while (await member.heartbeat());
      await member.settle();
    };
    const others = this.#members.filter((member) => member !== leader);
    await Promise.all([leader.settle(), ...others.map(follow)]);
    return { ms: performance.now() - began, requests: this.#requests() - requests };
  }

  close(): void {
    for (const member of this.#members) member.close();
  }

  #requests(): number {
    return this.#members.reduce((sum, member) => sum + member.requests, 0);
  }

  /** Members that came late make the group rebalance once more. */
  async #untilStable(): Promise<void> {
    for (;;) {
      const isStable = await Promise.all(this.#members.map((member) => member.heartbeat()));
      if (!isStable.includes(false)) return;
      await this.#settle(new Set(this.#members.filter((_, index) => !isStable[index])));
    }
  }

  /** Settles these members. Until the last one has, all others follow each rebalance, which would wait for them. */
  async #settle(unsettled: Set<Member>): Promise<void> {
    const follow = async (member: Member): Promise<void> => {
      if (unsettled.has(member)) await member.settle();
      unsettled.delete(member);
      while (unsettled.size > 0) {
        if (await member.heartbeat()) await pause(20);
        else await member.settle();
      }
    };
    await Promise.all(this.#members.map(follow));
  }
}

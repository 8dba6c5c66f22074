/**
 * Members of a consumer group over raw connections, which send nothing but what a rebalance needs.
 *
 * Shape   `GroupOfMembers.join` forms the group; `rebalance` lets its leader join again, and all others
 *         follow. The requests are the test kit's; raw connections keep the load generator from being the
 *         bottleneck.
 * Errors  an error code that is not part of a rebalance throws with the name of the API.
 * Source  the order of the requests is that of Apache Kafka's Java client.
 */

import { setTimeout as pause } from 'node:timers/promises';
import { coordinatorErrors } from '../../conformance/driver/client/retriable-errors.ts';
import { waitInRealTime } from '../../conformance/driver/real-time-waits.ts';
import { ClassicRequests } from '../../conformance/testkit/groups/classic-requests.ts';
import type { Api, Request, ResponseOf } from '../../conformance/wire/messages.ts';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import {
  MEMBER_ID_REQUIRED,
  NONE,
  REBALANCE_IN_PROGRESS,
} from '../../spec/protocol/generated/error-codes.ts';

/** A subscription of version 0 to no topic. Brokers only pass it on. */
const subscription = new Uint8Array(10);

/** Waits until the broker coordinates the group. */
export async function findCoordinator(client: RawClient, group: string): Promise<void> {
  await waitInRealTime(`a coordinator of ${group}`, async () => {
    const { errorCode } = await client.call('FindCoordinator', 2, { key: group, keyType: 0 });
    if (errorCode === NONE || coordinatorErrors.has(errorCode)) return errorCode === NONE;
    throw new Error(`FindCoordinator answered error ${errorCode}`);
  });
}

class Member extends ClassicRequests {
  requests = 0;
  isLeader = false;
  readonly #client: RawClient;

  constructor(client: RawClient, group: string) {
    super(group, { protocols: [{ name: 'range', metadata: subscription }] });
    this.#client = client;
  }

  /** Joins until the member has an assignment. */
  async settle(): Promise<void> {
    for (;;) {
      const joined = await this.#join();
      this.isLeader = joined.leader === this.id;
      const members = this.isLeader ? joined.members : [];
      const assignments = members.map(({ memberId }) => ({ memberId, assignment: subscription }));
      if (await this.#isCurrent(this.syncRequest(3, null, { assignments }))) return;
    }
  }

  /** True while the group is stable. */
  heartbeat(): Promise<boolean> {
    return this.#isCurrent(this.heartbeatRequest(3));
  }

  close(): void {
    this.#client.close();
  }

  async #join(): Promise<ResponseOf<'JoinGroup'>> {
    for (;;) {
      const answer = await this.#ask(this.joinRequest(5));
      this.id = answer.memberId || this.id;
      this.generation = answer.generationId;
      const { errorCode } = answer;
      if (errorCode === NONE) return answer;
      if (coordinatorErrors.has(errorCode)) await pause(20);
      else if (errorCode !== MEMBER_ID_REQUIRED) throw new Error(`JoinGroup answered error ${errorCode}`);
    }
  }

  async #isCurrent(request: Request<'SyncGroup' | 'Heartbeat'>): Promise<boolean> {
    const { errorCode } = await this.#ask(request);
    if (errorCode === NONE || errorCode === REBALANCE_IN_PROGRESS) return errorCode === NONE;
    throw new Error(`${request[0]} answered error ${errorCode}`);
  }

  #ask<Name extends Api>([api, version, body]: Request<Name>): Promise<ResponseOf<Name>> {
    this.requests++;
    return this.#client.call(api, version, body as Tree) as Promise<ResponseOf<Name>>;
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

  /**
   * Settles these members. Until the last one has, all others follow each rebalance, which would wait for
   * them.
   */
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

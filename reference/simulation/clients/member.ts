/**
 * A member of a classic consumer group: joins, gets its share, and leaves again now and then.
 *
 * Errors  `Violation` if two members have the same share in one generation.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import { Violation } from '../violation.ts';
import { Client, type ClientContext } from './client.ts';

/** Generation and share → the member that has it. */
export type Owners = Map<string, string>;

interface Joined {
  readonly generationId: number;
  /** What the leader of the group gives to everybody; nothing from other members. */
  readonly assignments: Messages['SyncGroupRequest']['assignments'];
}

const GROUP = 'workers';
const GROUP_KEY = 0;
const SHARES = ['a', 'b', 'c', 'd'];
const SESSION_MS = 6_000;
/** Below the time after which a client gives up a request. */
const REBALANCE_MS = 1_000;
const HEARTBEAT_MS = 300;
const RETRY_MS = 50;
/** Instead of one heartbeat in so many it leaves. */
const LEAVES_ONE_IN = 20;

export class Member extends Client {
  readonly #owners: Owners;
  #coordinator: number | undefined;
  #memberId = '';
  #joined: Joined | undefined;
  #isStable = false;

  constructor(name: string, context: ClientContext, owners: Owners) {
    super(name, context);
    this.#owners = owners;
  }

  act(): void {
    if (this.#coordinator === undefined) this.#findCoordinator();
    else if (this.#joined === undefined) this.#join(this.#coordinator);
    else if (!this.#isStable) this.#sync(this.#coordinator, this.#joined);
    else if (this.draw('leave', LEAVES_ONE_IN) === 0) this.#leave(this.#coordinator);
    else this.#heartbeat(this.#coordinator, this.#joined);
  }

  #findCoordinator(): void {
    this.ask(this.anyBroker(), 'FindCoordinator', 3, { key: GROUP, keyType: GROUP_KEY }, (answer, now) => {
      if (answer?.errorCode === errorCodes.NONE) this.#coordinator = answer.nodeId;
      this.wakeAtMs = now.monotonicMs + RETRY_MS;
    });
  }

  #join(coordinator: number): void {
    const protocols = [{ name: 'shares', metadata: new Uint8Array(0) }];
    const times = { sessionTimeoutMs: SESSION_MS, rebalanceTimeoutMs: REBALANCE_MS };
    const body = { groupId: GROUP, ...times, memberId: this.#memberId, protocolType: 'workers', protocols };
    this.ask(coordinator, 'JoinGroup', 7, body, (answer, now) => {
      if (answer?.errorCode === errorCodes.MEMBER_ID_REQUIRED) this.#memberId = answer.memberId;
      else if (answer?.errorCode !== errorCodes.NONE) this.#failed(answer?.errorCode);
      else this.#joined = { generationId: answer.generationId, assignments: this.#shareOut(answer) };
      this.wakeAtMs = now.monotonicMs + (this.#joined === undefined ? RETRY_MS : 1);
    });
  }

  /** The leader is the only one that sees the members. */
  #shareOut({ members }: Messages['JoinGroupResponse']): Joined['assignments'] {
    return members.map(({ memberId }, at) => {
      const shares = SHARES.filter((_, share) => share % members.length === at);
      return { memberId, assignment: new TextEncoder().encode(shares.join('')) };
    });
  }

  #sync(coordinator: number, { generationId, assignments }: Joined): void {
    const body = { groupId: GROUP, generationId, memberId: this.#memberId, assignments };
    this.ask(coordinator, 'SyncGroup', 3, body, (answer, now) => {
      if (answer?.errorCode === errorCodes.NONE)
        this.#own(generationId, new TextDecoder().decode(answer.assignment));
      else this.#failed(answer?.errorCode);
      this.wakeAtMs = now.monotonicMs + (this.#isStable ? HEARTBEAT_MS : RETRY_MS);
    });
  }

  #own(generation: number, shares: string): void {
    this.#isStable = true;
    for (const share of shares) {
      const key = `${generation} ${share}`;
      const owner = this.#owners.get(key) ?? this.#memberId;
      this.#owners.set(key, owner);
      if (owner !== this.#memberId)
        throw new Violation(
          `${owner} and ${this.#memberId} both have share ${share} of ${GROUP} in generation ${generation}`,
        );
    }
  }

  #heartbeat(coordinator: number, { generationId }: Joined): void {
    const body = { groupId: GROUP, generationId, memberId: this.#memberId };
    this.ask(coordinator, 'Heartbeat', 3, body, (answer, now) => {
      if (answer?.errorCode !== errorCodes.NONE) this.#failed(answer?.errorCode);
      this.wakeAtMs = now.monotonicMs + (this.#isStable ? HEARTBEAT_MS : RETRY_MS);
    });
  }

  #leave(coordinator: number): void {
    const members = [{ memberId: this.#memberId }];
    this.ask(coordinator, 'LeaveGroup', 3, { groupId: GROUP, members }, (_, now: Now) => {
      this.#joined = undefined;
      this.#isStable = false;
      this.#memberId = '';
      this.wakeAtMs = now.monotonicMs + HEARTBEAT_MS;
    });
  }

  /** Joins again, with another coordinator or as another member if need be. */
  #failed(errorCode: number | undefined): void {
    this.#joined = undefined;
    this.#isStable = false;
    if (errorCode === errorCodes.UNKNOWN_MEMBER_ID) this.#memberId = '';
    else if (errorCode !== errorCodes.REBALANCE_IN_PROGRESS && errorCode !== errorCodes.ILLEGAL_GENERATION)
      this.#coordinator = undefined;
  }
}

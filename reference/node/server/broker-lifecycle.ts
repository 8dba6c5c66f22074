/**
 * The lifecycle of a broker whose controller is elsewhere: it learns the metadata, opens its logs, registers, serves, and leaves.
 *
 * Shape   the states below; an actor moves from one to the next when the controller has answered.
 * Units   monotonic milliseconds; the metadata offset is that of the last record applied.
 * Errors  a controller that does not answer is asked again. A registration that can never succeed is a `MetadataFault`, one that
 *         takes too long is `NodeUnavailable`.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/server/BrokerLifecycleManager.scala, BrokerServer.scala#startup, #shutdown
 */
import { errorCodes, errorName } from '../../../spec/protocol/errors.ts';
import { MetadataFault } from '../../cluster/metadata/record-framing.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { later, type MonotonicMs, monotonicMs } from '../../core/base/ids.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { Sender } from '../../network/channels/channel.ts';
import { isDisconnected } from '../../network/channels/disconnected.ts';
import { NodeUnavailable } from './node.ts';

/**
 * `learning`: the metadata log is read. `registering`: the controller has to accept this process. `joining`: it is
 * registered, and applies its own registration. `running`: clients are served. `leaving`: others take over what it leads.
 */
export type LifeState = 'learning' | 'registering' | 'joining' | 'running' | 'leaving' | 'stopped';

export interface BrokerLifeOptions {
  readonly controller: Sender;
  readonly brokerId: number;
  /** Without the epoch of the last process, which is in `load`. */
  readonly registration: Draft<Messages['BrokerRegistrationRequest']>;
  readonly heartbeatIntervalMs: () => number;
  readonly hasLearned: () => boolean;
  readonly metadataOffset: () => number;
  /** Opens the logs, and tells with which epoch they were closed cleanly; −1 if they were not. */
  readonly load: (now: Now) => number;
  /** The replicas follow the metadata from now on. */
  readonly follow: (now: Now) => void;
  /** So many controllers have stopped that nobody can answer. */
  readonly isDeserted: () => boolean;
  /**
   * `initial.broker.registration.timeout.ms`. Absent for a broker in ZooKeeper mode: it serves without this registration, and goes on
   * asking for it.
   */
  readonly registrationTimeoutMs?: number;
}

/** While something is to change soon the controller hears from the broker this often. */
const SOON_MS = 10;
const REGISTER_AGAIN_MS = 500;
/** A broker that finds no controller leaves without it. */
const LEAVE_FOR_MS = 5_000;
/** Refusals that no repetition changes. */
const NEVER: ReadonlySet<number> = new Set([
  errorCodes.INCONSISTENT_CLUSTER_ID,
  errorCodes.INVALID_REGISTRATION,
  errorCodes.UNSUPPORTED_VERSION,
]);

export class BrokerLifecycle implements Actor {
  readonly name = 'broker-lifecycle';
  readonly #options: BrokerLifeOptions;
  #state: LifeState = 'learning';
  #lastEpoch = -1;
  #epoch = -1;
  #asks = false;
  #wakeAt: MonotonicMs | undefined = monotonicMs(0);
  #follows = false;
  #hasBegun = false;
  /** Why the last attempt to register has failed. */
  #obstacle = 'no active controller has answered. Start the controllers, and check their addresses';
  /** When the state cannot go on any longer. */
  #endsAt: MonotonicMs | undefined;

  constructor(options: BrokerLifeOptions) {
    this.#options = options;
  }

  get state(): LifeState {
    return this.#state;
  }

  /** −1 before the registration. */
  get epoch(): number {
    return this.#epoch;
  }

  /** Begins to leave; the state is `stopped` when the process may end. */
  stop(now: Now): void {
    if (this.#state === 'leaving' || this.#state === 'stopped') return;
    const isKnown = this.#epoch >= 0;
    this.#state = isKnown ? 'leaving' : 'stopped';
    this.#endsAt = isKnown ? later(now.monotonicMs, LEAVE_FOR_MS) : undefined;
    this.#wakeAt = now.monotonicMs;
  }

  /** A broker that has known its cluster waits: another process may have taken the port of a controller. */
  foreignCluster(): void {
    if (this.#state === 'learning') this.#refused(errorCodes.INCONSISTENT_CLUSTER_ID);
  }

  hasMail(): boolean {
    const { hasLearned, isDeserted } = this.#options;
    return (
      (this.#state === 'learning' && (!this.#hasBegun || hasLearned())) ||
      (this.#state === 'leaving' && isDeserted())
    );
  }

  nextDeadline(): MonotonicMs | undefined {
    if (this.#state === 'stopped') return undefined;
    return this.#asks || this.#state === 'learning' ? this.#endsAt : this.#wakeAt;
  }

  turn(now: Now): void {
    if (this.#isBeforeRegistration && !this.#hasBegun) this.#limitRegistration(now);
    if (this.#state === 'learning' && this.#options.hasLearned()) {
      this.#lastEpoch = this.#options.load(now);
      this.#state = 'registering';
      this.#hasBegun = false; // The time for the logs does not count.
      return;
    }
    if (this.#state === 'leaving' && this.#options.isDeserted()) this.#giveUp();
    if (this.#endsAt !== undefined && now.monotonicMs >= this.#endsAt) this.#giveUp();
    if (this.#asks || this.#state === 'learning' || this.#state === 'stopped') return;
    if (this.#state === 'registering') this.#register();
    else if (this.#state === 'joining' && this.#options.metadataOffset() < this.#epoch)
      this.#wakeAt = later(now.monotonicMs, SOON_MS);
    else this.#beat(now);
  }

  get #isBeforeRegistration(): boolean {
    return this.#state === 'learning' || (this.#state === 'registering' && this.#epoch < 0);
  }

  #limitRegistration(now: Now): void {
    const { registrationTimeoutMs } = this.#options;
    this.#hasBegun = true;
    if (registrationTimeoutMs !== undefined) this.#endsAt = later(now.monotonicMs, registrationTimeoutMs);
  }

  #refused(errorCode: number): void {
    this.#obstacle = `the controller has answered ${errorName(errorCode)}`;
    if (!NEVER.has(errorCode) || this.#options.registrationTimeoutMs === undefined) return;
    const isForeign = errorCode === errorCodes.INCONSISTENT_CLUSTER_ID;
    const hint = isForeign
      ? `. This broker has the cluster id ${this.#options.registration.clusterId}: give it that of the controller`
      : '';
    throw new MetadataFault(`the controller does not accept this broker: ${errorName(errorCode)}${hint}`);
  }

  /** Nobody has answered for too long. */
  #giveUp(): void {
    this.#endsAt = undefined;
    if (this.#state === 'leaving') this.#state = 'stopped';
    else {
      const limit = `initial.broker.registration.timeout.ms (${this.#options.registrationTimeoutMs} ms)`;
      throw new NodeUnavailable(`this broker was not registered within ${limit}: ${this.#obstacle}`);
    }
  }

  #register(): void {
    const body = { ...this.#options.registration, previousBrokerEpoch: this.#lastEpoch };
    this.#asks = true;
    this.#options.controller.send('BrokerRegistration', 4, body, (reply, now) => {
      this.#asks = false;
      if (this.#state !== 'registering') return;
      if (!isDisconnected(reply) && reply.errorCode === errorCodes.NONE) {
        this.#epoch = Number(reply.brokerEpoch);
        this.#state = 'joining';
        this.#endsAt = undefined;
        this.#wakeAt = now.monotonicMs;
        return;
      }
      if (!isDisconnected(reply)) this.#refused(reply.errorCode);
      this.#wakeAt = later(now.monotonicMs, REGISTER_AGAIN_MS); // REG-003: the last process may still have its session.
    });
  }

  #beat(now: Now): void {
    const { controller, brokerId, metadataOffset, follow } = this.#options;
    if (this.#state === 'joining' && !this.#follows) {
      follow(now);
      this.#follows = true;
    }
    this.#asks = true;
    const body = {
      brokerId,
      brokerEpoch: this.#epoch,
      currentMetadataOffset: metadataOffset(),
      wantFence: false,
      wantShutDown: this.#state === 'leaving',
    };
    controller.send('BrokerHeartbeat', 1, body, (reply, then) => {
      this.#asks = false;
      this.#wakeAt = later(then.monotonicMs, this.#heard(isDisconnected(reply) ? undefined : reply));
    });
  }

  /** Returns the time until the next heartbeat. */
  #heard(reply: Messages['BrokerHeartbeatResponse'] | undefined): number {
    // The channel waits before it connects again, and finds the next controller.
    if (reply === undefined || reply.errorCode === errorCodes.NOT_CONTROLLER) return SOON_MS;
    if (reply.errorCode === errorCodes.STALE_BROKER_EPOCH && this.#state !== 'leaving') {
      this.#state = 'registering'; // The controller does not know this process any more.
      return 0;
    }
    if (this.#state === 'leaving') {
      if (reply.shouldShutDown || reply.errorCode !== errorCodes.NONE) this.#state = 'stopped';
      return SOON_MS;
    }
    if (reply.errorCode !== errorCodes.NONE || reply.isFenced) return SOON_MS;
    this.#state = 'running';
    return this.#options.heartbeatIntervalMs();
  }
}

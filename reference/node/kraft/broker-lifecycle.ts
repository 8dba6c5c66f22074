/**
 * The lifecycle of a broker in KRaft mode: it learns the metadata, opens its logs, registers, serves, and
 * leaves.
 *
 * Shape   an actor that follows the table `TRANSITIONS`, mostly when the controller has answered.
 * Units   monotonic milliseconds; the metadata offset is that of the last record applied.
 * Errors  a controller that does not answer is asked again. A registration that can never succeed is a
 *         `MetadataError`, one that takes too long is `NodeUnavailable`.
 * Source  kafka@4.3.1:server/src/main/java/org/apache/kafka/server/BrokerLifecycleManager.java,
 *         BrokerServer.scala#startup, #shutdown
 */
import { errorCodes, errorName } from '../../../spec/protocol/errors.ts';
import { MetadataError } from '../../cluster/metadata/record-framing.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import { later, type MonotonicMs, monotonicMs } from '../../core/base/ids.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { Sender } from '../../network/channels/channel.ts';
import { isDisconnected } from '../../network/channels/disconnected.ts';
import { NodeUnavailable } from '../broker/node.ts';

export type BrokerState =
  /** The metadata log is read. */
  | 'NOT_RUNNING'
  /** The logs are loaded, and the controller has to accept this process. */
  | 'STARTING'
  /** It is registered and fenced, and applies its own registration. */
  | 'RECOVERY'
  /** Clients are served. */
  | 'RUNNING'
  /** Others take over what it leads. */
  | 'PENDING_CONTROLLED_SHUTDOWN'
  | 'SHUTTING_DOWN';

type BrokerEvent = 'loaded' | 'registered' | 'unfenced' | 'stale-epoch' | 'hand-over' | 'exit';

/** (state, event) → state. Other transitions cannot happen. */
const TRANSITIONS: Readonly<Record<BrokerState, Partial<Record<BrokerEvent, BrokerState>>>> = {
  NOT_RUNNING: { loaded: 'STARTING', exit: 'SHUTTING_DOWN' },
  STARTING: { registered: 'RECOVERY', 'hand-over': 'PENDING_CONTROLLED_SHUTDOWN', exit: 'SHUTTING_DOWN' },
  RECOVERY: { unfenced: 'RUNNING', 'stale-epoch': 'STARTING', 'hand-over': 'PENDING_CONTROLLED_SHUTDOWN' },
  RUNNING: { unfenced: 'RUNNING', 'stale-epoch': 'STARTING', 'hand-over': 'PENDING_CONTROLLED_SHUTDOWN' },
  PENDING_CONTROLLED_SHUTDOWN: { exit: 'SHUTTING_DOWN' },
  SHUTTING_DOWN: {},
};

export interface BrokerLifecycleOptions {
  readonly controller: Sender;
  readonly brokerId: number;
  /** Without the epoch of the last process, which is in `load`. */
  readonly registration: Draft<Messages['BrokerRegistrationRequest']>;
  readonly heartbeatIntervalMs: () => number;
  readonly isCaughtUp: () => boolean;
  readonly metadataOffset: () => number;
  /** Opens the logs, and tells with which epoch they were closed cleanly; −1 if they were not. */
  readonly load: (now: Now) => number;
  /** The replicas follow the metadata from now on. */
  readonly follow: (now: Now) => void;
  /**
   * The controller is still being told the log directories of the replicas, which its elections depend on.
   */
  readonly isReportingDirectories?: () => boolean;
  /** So many controllers have stopped that nobody can answer. */
  readonly isMajorityUnreachable: () => boolean;
  /**
   * `initial.broker.registration.timeout.ms`. Absent for a broker in ZooKeeper mode: it serves without this
   * registration, and goes on asking for it.
   */
  readonly registrationTimeoutMs?: number;
  readonly warn?: ((sentence: string) => void) | undefined;
}

/** While something is to change soon the controller hears from the broker this often. */
const SOON_MS = 10;
const REGISTER_AGAIN_MS = 500;
/** A start that has to wait for the session of an earlier process says so after this many refusals. */
const QUIET_REFUSALS = 3;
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
  readonly #options: BrokerLifecycleOptions;
  #state: BrokerState = 'NOT_RUNNING';
  #lastEpoch = -1;
  #epoch = -1;
  #isRequestInFlight = false;
  #wakeAt: MonotonicMs | undefined = monotonicMs(0);
  #isFollowingMetadata = false;
  #hasStartedTimeout = false;
  #duplicateRefusals = 0;
  #offlineLogDirs: readonly string[] = [];
  /** Why the last attempt to register has failed. */
  #obstacle =
    'no active controller has responded. Start the controllers, and check their addresses. With an authorizer, super.users must have the principals of all nodes';
  /** When the state cannot go on any longer. */
  #endsAt: MonotonicMs | undefined;

  constructor(options: BrokerLifecycleOptions) {
    this.#options = options;
  }

  get state(): BrokerState {
    return this.#state;
  }

  /** −1 before the registration. */
  get epoch(): number {
    return this.#epoch;
  }

  /** Begins to leave; the state is `SHUTTING_DOWN` when the process may end. */
  stop(now: Now): void {
    if (this.#state === 'PENDING_CONTROLLED_SHUTDOWN' || this.#state === 'SHUTTING_DOWN') return;
    const isKnown = this.#epoch >= 0;
    this.#move(isKnown ? 'hand-over' : 'exit');
    this.#endsAt = isKnown ? later(now.monotonicMs, LEAVE_FOR_MS) : undefined;
    this.#wakeAt = now.monotonicMs;
  }

  /** Reports the directory with this id at once, and in every later heartbeat. */
  directoryFailed(id: string, now: Now): void {
    this.#offlineLogDirs = [...this.#offlineLogDirs, id];
    this.#wakeAt = now.monotonicMs;
  }

  /** A broker that has known its cluster waits: another process may have taken the port of a controller. */
  foreignCluster(): void {
    if (this.#state === 'NOT_RUNNING') this.#refused(errorCodes.INCONSISTENT_CLUSTER_ID);
  }

  hasMail(): boolean {
    const { isCaughtUp, isMajorityUnreachable } = this.#options;
    return (
      (this.#state === 'NOT_RUNNING' && (!this.#hasStartedTimeout || isCaughtUp())) ||
      (this.#state === 'PENDING_CONTROLLED_SHUTDOWN' && isMajorityUnreachable())
    );
  }

  nextDeadline(): MonotonicMs | undefined {
    if (this.#state === 'SHUTTING_DOWN') return undefined;
    return this.#isRequestInFlight || this.#state === 'NOT_RUNNING' ? this.#endsAt : this.#wakeAt;
  }

  turn(now: Now): void {
    if (this.#isBeforeRegistration && !this.#hasStartedTimeout) this.#limitRegistration(now);
    if (this.#state === 'NOT_RUNNING' && this.#options.isCaughtUp()) {
      this.#lastEpoch = this.#options.load(now);
      this.#move('loaded');
      this.#hasStartedTimeout = false; // The time for the logs does not count.
      return;
    }
    if (this.#state === 'PENDING_CONTROLLED_SHUTDOWN' && this.#options.isMajorityUnreachable())
      this.#giveUp();
    if (this.#endsAt !== undefined && now.monotonicMs >= this.#endsAt) this.#giveUp();
    if (this.#isRequestInFlight || this.#state === 'NOT_RUNNING' || this.#state === 'SHUTTING_DOWN') return;
    if (this.#state === 'STARTING') this.#register();
    else if (this.#state === 'RECOVERY' && this.#options.metadataOffset() < this.#epoch)
      this.#wakeAt = later(now.monotonicMs, SOON_MS); // REG-046
    else this.#sendHeartbeat(now);
  }

  #move(event: BrokerEvent): void {
    const next = TRANSITIONS[this.#state][event];
    assert(next !== undefined, `a broker in the state ${this.#state} does not expect the event "${event}"`);
    this.#state = next;
  }

  get #isBeforeRegistration(): boolean {
    return this.#state === 'NOT_RUNNING' || (this.#state === 'STARTING' && this.#epoch < 0);
  }

  #limitRegistration(now: Now): void {
    const { registrationTimeoutMs } = this.#options;
    this.#hasStartedTimeout = true;
    if (registrationTimeoutMs !== undefined) this.#endsAt = later(now.monotonicMs, registrationTimeoutMs);
  }

  #refused(errorCode: number): void {
    this.#obstacle = `the controller returned ${errorName(errorCode)}`;
    if (
      errorCode === errorCodes.DUPLICATE_BROKER_REGISTRATION &&
      ++this.#duplicateRefusals === QUIET_REFUSALS
    )
      this.#options.warn?.(
        `Broker ${this.#options.brokerId} starts when the session of the last process with this id has ended (broker.session.timeout.ms). That process was killed, has stopped without a controller, or is still running`,
      );
    if (!NEVER.has(errorCode) || this.#options.registrationTimeoutMs === undefined) return;
    const { clusterId, features = [] } = this.#options.registration;
    const hints: Readonly<Record<number, string>> = {
      [errorCodes.INCONSISTENT_CLUSTER_ID]: `. This broker has the cluster id ${clusterId}: give it the cluster id of the controller`,
      [errorCodes.UNSUPPORTED_VERSION]: `. The cluster has a feature or a level that this broker lacks. It supports ${features.map(({ name, maxSupportedVersion }) => `${name} up to ${maxSupportedVersion}`).join(', ')}`,
    };
    const hint = hints[errorCode] ?? '';
    throw new MetadataError(`the controller does not accept this broker: ${errorName(errorCode)}${hint}`);
  }

  /** Stops waiting for a controller: a stopping broker exits, and a starting one throws. */
  #giveUp(): void {
    this.#endsAt = undefined;
    if (this.#state === 'PENDING_CONTROLLED_SHUTDOWN') this.#move('exit');
    else {
      const limit = `initial.broker.registration.timeout.ms (${this.#options.registrationTimeoutMs} ms)`;
      throw new NodeUnavailable(`this broker was not registered within ${limit}: ${this.#obstacle}`);
    }
  }

  #register(): void {
    const body = { ...this.#options.registration, previousBrokerEpoch: this.#lastEpoch }; // REG-013
    this.#isRequestInFlight = true;
    this.#options.controller.send('BrokerRegistration', 4, body, (reply, now) => {
      this.#isRequestInFlight = false;
      if (this.#state !== 'STARTING') return;
      if (!isDisconnected(reply) && reply.errorCode === errorCodes.NONE) {
        this.#epoch = Number(reply.brokerEpoch);
        this.#move('registered');
        this.#endsAt = undefined;
        this.#wakeAt = now.monotonicMs;
        return;
      }
      if (!isDisconnected(reply)) this.#refused(reply.errorCode);
      // REG-003: the last process may still have its session.
      this.#wakeAt = later(now.monotonicMs, REGISTER_AGAIN_MS);
    });
  }

  #sendHeartbeat(now: Now): void {
    const { controller, brokerId, metadataOffset, follow, isReportingDirectories } = this.#options;
    if (this.#state === 'RECOVERY' && !this.#isFollowingMetadata) {
      follow(now);
      this.#isFollowingMetadata = true;
    }
    this.#isRequestInFlight = true;
    const offlineCount = this.#offlineLogDirs.length;
    const body = {
      brokerId,
      brokerEpoch: this.#epoch,
      currentMetadataOffset: metadataOffset(),
      wantFence: this.#state === 'RECOVERY' && isReportingDirectories?.() === true,
      wantShutDown: this.#state === 'PENDING_CONTROLLED_SHUTDOWN',
      offlineLogDirs: this.#offlineLogDirs, // DIR-027
    };
    controller.send('BrokerHeartbeat', 1, body, (reply, then) => {
      this.#isRequestInFlight = false;
      if (this.#state === 'SHUTTING_DOWN') return; // The broker has stopped waiting for this response.
      this.#wakeAt = later(
        then.monotonicMs,
        this.#onHeartbeatResponse(isDisconnected(reply) ? undefined : reply),
      );
      if (this.#offlineLogDirs.length > offlineCount) this.#wakeAt = then.monotonicMs;
    });
  }

  /** Returns the time until the next heartbeat. */
  #onHeartbeatResponse(reply: Messages['BrokerHeartbeatResponse'] | undefined): number {
    // The channel waits before it connects again, and finds the next controller.
    if (reply === undefined || reply.errorCode === errorCodes.NOT_CONTROLLER) return SOON_MS;
    if (reply.errorCode === errorCodes.STALE_BROKER_EPOCH && this.#state !== 'PENDING_CONTROLLED_SHUTDOWN') {
      this.#move('stale-epoch'); // The controller does not know this process any more.
      return 0;
    }
    if (this.#state === 'PENDING_CONTROLLED_SHUTDOWN') {
      if (reply.shouldShutDown || reply.errorCode !== errorCodes.NONE) this.#move('exit');
      return SOON_MS;
    }
    if (reply.errorCode !== errorCodes.NONE || reply.isFenced) return SOON_MS;
    this.#move('unfenced');
    return this.#options.heartbeatIntervalMs(); // REG-019
  }
}

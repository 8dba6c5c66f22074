/**
 * The lifecycle of a broker in ZooKeeper mode: it learns who it is, opens its logs, registers, serves, and
 * leaves.
 *
 * Shape   an actor. Each new session after the first registers the broker again; it serves its clients all
 *         the time.
 * Units   the broker epoch is the czxid of its znode.
 * Errors  a refusal ends the node with a `MetadataError`.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/KafkaServer.scala#startup, #shutdown;
 *         controller/KafkaController.scala#processRegisterBrokerAndReelect
 */

import { isAtLeast } from '../../cluster/control-requests/request-versions.ts';
import { StepRunner, type Steps } from '../../cluster/zk-controller/steps.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { later, type MonotonicMs, monotonicMs } from '../../core/base/ids.ts';
import { authorizerSettings } from '../../core/config/authorizer-settings.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { MetadataCache } from '../../partitions/leader-and-isr/metadata-cache.ts';
import type { AclIndex } from '../../security/authorization/acl-index.ts';
import type { Refused } from '../../storage/directories/claimed-directories.ts';
import type { ZkSessionListener } from '../../zookeeper/api/zookeeper.ts';
import { type BrokerJsonVersion, encodeBroker } from '../../zookeeper/znodes/broker.ts';
import { failureOf, type Lifecycle, NodeUnavailable } from '../broker/node.ts';
import { endPointsOf } from '../broker/registration-body.ts';
import { checkStoredMetadata } from '../broker/stored-state.ts';
import { checkAccessRules } from './access-rules.ts';
import { type BrokerIdentity, identify } from './broker-identity.ts';
import { type OpenZkBroker, openZkBroker, type ZkBrokerOptions } from './open-zk-broker.ts';
import { checkAddresses, register } from './registration.ts';
import { loadAcls } from './stored-acls.ts';
import { loadSettings } from './stored-settings.ts';

export class ZkLifecycle implements Actor, ZkSessionListener {
  readonly name = 'broker-lifecycle';
  readonly #options: ZkBrokerOptions;
  readonly #steps: StepRunner;
  readonly #cache = new MetadataCache();
  #state: Lifecycle['state'] = 'starting';
  #broker: OpenZkBroker | undefined;
  /** As they were at the start. */
  #acls: AclIndex | undefined;
  #epoch = -1;
  #session: bigint | undefined;
  #previousSession: bigint | undefined;
  /** The znode is missing in the session of now. */
  #mustRegister = false;
  #isBusy = false;
  /** Until the first connection: when the broker gives up. */
  #connectBy: MonotonicMs | undefined = monotonicMs(0);
  /** Others have taken over what this broker led. */
  #hasLeft = false;

  constructor(options: ZkBrokerOptions) {
    this.#options = options;
    this.#steps = new StepRunner(options.zookeeper);
    options.zookeeper.listen(this);
    this.#prepare();
  }

  get state(): Lifecycle['state'] {
    return this.#state;
  }

  /** While its logs are open. */
  get broker(): OpenZkBroker | undefined {
    return this.#broker;
  }

  /** Begins to leave; the state is `stopped` when the process may end. */
  stop(now: Now): void {
    if (this.#state === 'stopping' || this.#state === 'stopped') return;
    const isRegistered = this.#state === 'running' && this.#broker !== undefined;
    this.#state = 'stopping';
    const hasLeft = (): void => {
      this.#hasLeft = true;
    };
    if (isRegistered) this.#broker!.shutdown.begin(now, hasLeft);
    else hasLeft();
  }

  /** Closes the logs, if that has not happened. */
  close(now: Now): void {
    const broker = this.#broker;
    this.#broker = undefined;
    broker?.close(now);
  }

  connected(isNew: boolean): void {
    this.#connectBy = undefined;
    if (!isNew) return;
    this.#previousSession = this.#session;
    this.#session = this.#options.zookeeper.sessionId;
    this.#mustRegister = this.#broker !== undefined; // MEM-006
  }

  /** Only ZooKeeper ends a session. @requirement MEM-012 */
  disconnected(): void {}

  expired(): void {}

  watched(): void {}

  hasMail(): boolean {
    return this.#steps.hasMail() || this.#hasLeft || (this.#mustRegister && !this.#isBusy);
  }

  nextDeadline(): MonotonicMs | undefined {
    return this.#connectBy;
  }

  turn(now: Now): void {
    if (this.#connectBy !== undefined) this.#awaitConnection(this.#connectBy, now);
    if (this.#hasLeft) this.#end(now);
    else if (this.#mustRegister && !this.#isBusy) this.#register(this.#broker!, now);
    this.#steps.turn(now);
  }

  #awaitConnection(until: MonotonicMs, now: Now): void {
    const { config } = this.#options;
    const timeoutMs = Number(
      config.value('zookeeper.connection.timeout.ms') ?? config.value('zookeeper.session.timeout.ms'),
    );
    if (until === 0) this.#connectBy = later(now.monotonicMs, timeoutMs);
    else if (now.monotonicMs >= until)
      throw new NodeUnavailable(`ZooKeeper did not respond within ${timeoutMs} ms`);
  }

  #prepare(): void {
    const prepared = (result: BrokerIdentity | Refused, now: Now): void => this.#open(accepted(result), now);
    this.#steps.run(this.#preparation(), prepared, () => this.#prepare());
  }

  *#preparation(): Steps<BrokerIdentity | Refused> {
    const identity = (yield* checkAccessRules(this.#options.config)) ?? (yield* identify(this.#options));
    if ('refused' in identity) return identity;
    yield* loadSettings(this.#cache.image, identity.nodeId);
    const unserved = checkStoredMetadata(this.#cache.image, { ...this.#options, nodeId: identity.nodeId });
    if (unserved !== undefined) return unserved;
    if (authorizerSettings(this.#options.config) !== undefined) this.#acls = yield* loadAcls();
    const taken = yield* checkAddresses(identity.nodeId, endPointsOf(this.#options));
    return taken ?? identity;
  }

  #open(prepared: BrokerIdentity, now: Now): void {
    if (this.#state !== 'starting') return;
    const cache = this.#cache;
    const brokerEpoch = (): number => this.#epoch;
    const isStopping = (): boolean => this.#state !== 'running' && this.#state !== 'starting';
    this.#broker = accepted(
      openZkBroker(this.#options, { ...prepared, cache, acls: this.#acls, brokerEpoch, isStopping }, now),
    );
    this.#mustRegister = true;
  }

  #register({ brokerId, controller }: OpenZkBroker, now: Now): void {
    this.#mustRegister = false;
    this.#isBusy = true;
    const { config } = this.#options;
    const rack = config.text('broker.rack') ?? undefined;
    const registration = { endpoints: endPointsOf(this.#options), rack, features: new Map() };
    const data = encodeBroker(registration, now.wallMs, jsonVersion(config)); // MEM-003
    const sessions = { current: () => this.#session, previous: () => this.#previousSession };
    const registered = (epoch: number | Refused): void => {
      this.#isBusy = false;
      this.#epoch = accepted(epoch);
      controller.registered();
      if (this.#state === 'starting') this.#state = 'running';
    };
    // If the session has expired, the next one registers.
    this.#steps.run(register(brokerId, data, sessions), registered, () => {
      this.#isBusy = false;
    });
  }

  /** The logs are closed before the znode goes, so that the next process with this id finds them complete. */
  #end(now: Now): void {
    this.#hasLeft = false;
    this.#steps.forgetAll();
    this.#mustRegister = false;
    this.close(now);
    // MEM-005
    this.#options.zookeeper.close(() => {
      this.#state = 'stopped';
    });
  }
}

/** A refusal ends the node. */
function accepted<Result extends object | number>(result: Result | Refused): Result {
  if (typeof result !== 'object' || !('refused' in result)) return result as Result;
  throw failureOf(result as Refused);
}

function jsonVersion(config: BrokerConfig): BrokerJsonVersion {
  const protocolVersion = config.text('inter.broker.protocol.version') ?? '';
  if (isAtLeast(protocolVersion, '2.7-IV0')) return 5;
  return isAtLeast(protocolVersion, '0.10.0-IV1') ? 4 : 2;
}

/**
 * Controlled shutdown: a broker asks the controller to move leadership of its partitions, and serves them
 * until then.
 *
 * Shape   an actor. `begin` sends ControlledShutdown up to `controlled.shutdown.max.retries` times.
 * Units   monotonic milliseconds.
 * Errors  none: after the last attempt the broker stops in any case.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/KafkaServer.scala#controlledShutdown
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Channel } from '../../network/channels/channel.ts';
import { isDisconnected } from '../../network/channels/disconnected.ts';

export interface ShutdownOptions {
  readonly controller: Channel;
  readonly brokerId: number;
  readonly brokerEpoch: () => number;
  readonly config: () => BrokerConfig;
}

const VERSION = 3;

export class ControlledShutdown implements Actor {
  readonly name = 'controlled-shutdown';
  readonly #options: ShutdownOptions;
  #attemptsLeft = 0;
  #retryAt: MonotonicMs | undefined;
  #done: (now: Now) => void = () => undefined;

  constructor(options: ShutdownOptions) {
    this.#options = options;
  }

  /** Calls `done` once, when the broker may stop. @requirement SHD-001 */
  begin(now: Now, done: (now: Now) => void): void {
    const config = this.#options.config();
    this.#attemptsLeft = config.number('controlled.shutdown.max.retries');
    this.#done = done;
    if (!config.boolean('controlled.shutdown.enable') || this.#attemptsLeft <= 0) done(now);
    else this.#ask();
  }

  hasMail(): boolean {
    return false;
  }

  nextDeadline(): MonotonicMs | undefined {
    return this.#retryAt;
  }

  turn(now: Now): void {
    if (this.#retryAt === undefined || now.monotonicMs < this.#retryAt) return;
    this.#retryAt = undefined;
    this.#options.controller.reconnect(now); // Another broker may be the controller now.
    this.#ask();
  }

  #ask(): void {
    const { controller, brokerId, brokerEpoch, config } = this.#options;
    this.#attemptsLeft -= 1;
    controller.send('ControlledShutdown', VERSION, { brokerId, brokerEpoch: brokerEpoch() }, (reply, now) => {
      const hasLeft =
        !isDisconnected(reply) &&
        reply.errorCode === errorCodes.NONE &&
        reply.remainingPartitions.length === 0;
      if (hasLeft || this.#attemptsLeft <= 0) this.#done(now);
      else this.#retryAt = later(now.monotonicMs, config().number('controlled.shutdown.retry.backoff.ms'));
    });
  }
}

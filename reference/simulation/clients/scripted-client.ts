/**
 * A client whose work is one function from top to bottom: a generator that pauses at each request and
 * each pause.
 *
 *     const answer = yield* this.call(broker, 'Heartbeat', 3, body);
 *
 * Units   virtual milliseconds.
 * Errors  a request without an answer gives `undefined`.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { PeerApi } from '../../network/channels/channel.ts';
import { Client, LASTING_TOPIC } from './client.ts';

export type Script<Result = void> = Generator<void, Result, void>;

const KEY_TYPES = { group: 0, transaction: 1 };
const RETRY_MS = 50;
const FOREVER_MS = Number.POSITIVE_INFINITY;

export abstract class ScriptedClient extends Client {
  nowMs = 0;
  protected wallMs = 0;
  #script: Script | undefined;

  /** Begins when the lasting topic exists. */
  protected abstract run(): Script;

  act(now: Now): void {
    this.nowMs = now.monotonicMs;
    this.wallMs = now.wallMs;
    this.#script ??= this.#whole();
    this.#script.next();
  }

  *#whole(): Script {
    while (!this.partitions.some(({ topic }) => topic === LASTING_TOPIC)) yield* this.refresh(RETRY_MS);
    yield* this.run();
    yield* this.pause(FOREVER_MS);
  }

  *call<Name extends PeerApi>(
    broker: number,
    name: Name,
    version: number,
    body: Draft<Messages[`${Name}Request`]>,
  ): Script<Messages[`${Name}Response`] | undefined> {
    let answer: Messages[`${Name}Response`] | undefined;
    this.ask(broker, name, version, body, (given, now) => {
      answer = given;
      this.act(now); // The bytes of an answer are valid only in this turn.
    });
    yield;
    return answer;
  }

  *pause(ms: number): Script {
    this.wakeAtMs = this.nowMs + ms;
    yield;
  }

  /** Asks for the metadata, and pauses. */
  *refresh(pauseMs = 1): Script {
    this.learn(pauseMs);
    yield;
  }

  /** Asks until a broker names one. */
  *coordinatorOf(type: keyof typeof KEY_TYPES, key: string): Script<number> {
    for (;;) {
      const answer = yield* this.call(this.anyBroker(), 'FindCoordinator', 3, {
        key,
        keyType: KEY_TYPES[type],
      });
      if (answer?.errorCode === errorCodes.NONE) return answer.nodeId;
      yield* this.pause(RETRY_MS);
    }
  }

  /** Most of them, but at least one: each seed leaves out others. */
  protected someOf<T>(what: string, among: readonly T[]): readonly T[] {
    const chosen = among.filter(() => this.draw(what, 4) > 0);
    return chosen.length > 0 ? chosen : among;
  }
}

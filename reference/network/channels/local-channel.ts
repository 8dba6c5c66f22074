/**
 * Requests to handlers of this node, without a connection: to its own coordinators, or to the controller of a
 * node that is the whole cluster.
 *
 * Shape   an actor. Requests and responses are encoded and decoded, so that both sides see what they would
 *         see on a connection.
 * Units   monotonic milliseconds.
 * Errors  every request is answered, unless the records of its response cannot be read.
 * Source  OURS: Apache Kafka connects to its own listeners.
 */
import { apiKeys } from '../../../spec/protocol/api-keys.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';
import { THIS_NODE } from '../../core/base/principal.ts';
import { DiskFault } from '../../core/ports/disk.ts';
import type { OutgoingPart } from '../../core/ports/network.ts';
import { codec, type Draft, type Messages } from '../../core/protocol/codec.ts';
import type { ApiRegistry } from '../requests/api-registry.ts';
import type { PeerApi, Replied, Sender } from './channel.ts';
import { Disconnected } from './disconnected.ts';

const NO_CLIENT = {
  connection: 0,
  correlationId: 0,
  clientId: '',
  principal: THIS_NODE,
  frame: new Uint8Array(0),
};
const BACKOFF_MS = 20;

export class LocalChannel implements Actor, Sender {
  readonly name = 'local-channel';
  readonly #apis: () => ApiRegistry;
  readonly #mail: ((now: Now) => void)[] = [];
  #backoffUntil: MonotonicMs | undefined;

  constructor(apis: () => ApiRegistry) {
    this.#apis = apis;
  }

  /**
   * Queues a request for a handler of this node. `replied` gets the response in a later turn. The node must
   * serve the API, and its handler must call `answer`; both are asserted.
   */
  send<Name extends PeerApi>(
    name: Name,
    apiVersion: number,
    draft: Draft<Messages[`${Name}Request`]>,
    replied: Replied<Name>,
  ): void {
    const answer = (response: never): void => {
      const reply = encodeAndDecode(`${name}Response`, apiVersion, response);
      this.#mail.push((now) => replied(reply, now));
    };
    const never = (): void => assert(false, `${name} is always answered`);

    this.#mail.push((now) => {
      const apiKey = apiKeys[name];
      const served = this.#apis().find(apiKey);
      assert(served !== undefined, `this node serves ${name}`);
      const body = encodeAndDecode(`${name}Request`, apiVersion, draft as never);
      const request = { ...NO_CLIENT, apiKey, apiVersion, receivedAt: now.monotonicMs, body };
      served.handler(request, { answer, answerParts: never, nothing: never, close: never }, now);
    });
  }

  /**
   * Pauses all deliveries briefly, so that a sender that retries backs off as it would for a new connection.
   */
  reconnect(now: Now): void {
    this.#backoffUntil = later(now.monotonicMs, BACKOFF_MS);
  }

  hasMail(): boolean {
    return this.#mail.length > 0 && this.#backoffUntil === undefined;
  }

  nextDeadline(): MonotonicMs | undefined {
    return this.#backoffUntil;
  }

  /** Ends the backoff, and delivers the queued requests and responses. */
  turn(now: Now): void {
    this.#backoffUntil = undefined;
    for (const deliver of this.#mail.splice(0)) deliver(now);
  }
}

/** Returns the message as its receiver would read it, or `Disconnected` if its records cannot be read. */
function encodeAndDecode(name: keyof Messages, version: number, draft: never): never {
  const message = codec(name, version);
  const bytes = joinParts(message.encodeParts(draft));
  return (bytes === undefined ? new Disconnected('closed') : message.decode(bytes).value) as never;
}

/**
 * Joins bytes and file regions into one array, and releases the regions. Returns `undefined` if records
 * cannot be read from their file; a connection would be closed then.
 */
function joinParts(parts: readonly OutgoingPart[]): Uint8Array | undefined {
  if (parts.length === 1 && parts[0] instanceof Uint8Array) return parts[0];

  const bytes = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  try {
    for (const part of parts) {
      const place = bytes.subarray(at, at + part.length);
      if (part instanceof Uint8Array) place.set(part);
      else if (part.file.read(part.position, place) < part.length) return undefined;
      at += part.length;
    }
    return bytes;
  } catch (error) {
    if (error instanceof DiskFault) return undefined;
    throw error;
  } finally {
    for (const part of parts) if (!(part instanceof Uint8Array)) part.release();
  }
}

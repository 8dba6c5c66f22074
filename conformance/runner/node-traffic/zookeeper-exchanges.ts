/**
 * Requests between brokers and ZooKeeper, from the frames on their connections, in the form of requests
 * between brokers.
 *
 * Shape   the API is the name of ZooKeeper's operation; data is text. The event of a watch is a request from
 *         ZooKeeper to the broker.
 */
import type { LinkFrame } from '../../driver/subject/operations.ts';
import type { Tree } from '../../wire/tree.ts';
import {
  decodeZkEvent,
  decodeZkReply,
  decodeZkRequest,
  isZkEvent,
  xidOf,
  type ZkOperationName,
  type ZkRequest,
} from '../../wire/zookeeper.ts';
import type { Exchange } from './exchange.ts';

/** The API name of an event. */
export const watchFired = 'watch';

export class ZooKeeperExchanges {
  readonly #waiting = new Map<string, Exchange>();

  /** The exchange that begins with this frame, or `undefined`. A reply completes an earlier one. */
  take({ from, to, connection, isRequest, atMs, frame }: LinkFrame): Exchange | undefined {
    const payload = Buffer.from(frame, 'base64');
    const exchange = { from, to, atMs, version: 0 };
    if (isRequest) {
      const request = decodeZkRequest(payload);
      // The first frame opens the session.
      if (request === undefined || request.op === 'ping') return undefined;
      const begun = { ...exchange, api: request.op, request: bodyOf(request) };
      this.#waiting.set(`${connection}/${request.xid}`, begun);
      return begun;
    }
    if (isZkEvent(payload))
      return {
        ...exchange,
        api: watchFired,
        request: decodeZkEvent(payload),
        response: {},
        answeredAtMs: atMs,
      };
    const asked = this.#waiting.get(`${connection}/${xidOf(payload)}`);
    if (asked === undefined) return undefined;
    const { error, fields, results = [] } = decodeZkReply(asked.api as ZkOperationName, payload);
    const errors = [error, ...results.map((result) => result.error)];
    asked.response = { error: errors.find((name) => name !== 'OK') ?? 'OK', ...readable(fields) };
    asked.answeredAtMs = atMs;
    return undefined;
  }
}

const bodyOf = ({ fields, operations }: ZkRequest): Tree => ({
  ...readable(fields),
  ...(operations ? { operations: operations.map((part) => ({ op: part.op, ...bodyOf(part) })) } : {}),
});

const readable = (fields: Tree): Tree =>
  Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [
      name,
      value instanceof Uint8Array ? new TextDecoder().decode(value) : value,
    ]),
  );

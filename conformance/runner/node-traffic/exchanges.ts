/**
 * Decodes the frames that were recorded between the nodes of a cluster, and pairs each request with its
 * response. A request without a response was lost or is still waiting. A frame that cannot be read throws
 * `WireError`, because nodes send each other only what the specification describes.
 */
import type { LinkFrame } from '../../driver/subject/operations.ts';
import { decodeRequest, decodeResponse } from '../../wire/request.ts';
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

/** A request from one node to another, with its response. Times count from the start of the recording. */
export interface Exchange {
  readonly from: number;
  readonly to: number;
  readonly atMs: number;
  readonly api: string;
  readonly version: number;
  readonly request: Tree;
  response?: Tree;
  answeredAtMs?: number;
}

/** Returns the exchanges in the order of their requests. `zookeeper` is the id of ZooKeeper's node. */
export function exchangesOf(frames: readonly LinkFrame[], zookeeper?: number): Exchange[] {
  const waiting = new Map<string, Exchange>();
  const withZooKeeper = new ZooKeeperExchanges();
  const exchanges: Exchange[] = [];
  for (const linkFrame of frames) {
    const { from, to, connection, isRequest, atMs, frame } = linkFrame;
    if (from === zookeeper || to === zookeeper) {
      exchanges.push(...[withZooKeeper.take(linkFrame) ?? []].flat());
      continue;
    }
    const payload = Buffer.from(frame, 'base64');
    if (isRequest) {
      const { header, body, api, version } = decodeRequest(payload);
      const exchange: Exchange = { from, to, atMs, api, version, request: body };
      waiting.set(`${connection}/${header.correlationId}`, exchange);
      exchanges.push(exchange);
      continue;
    }
    const exchange = waiting.get(`${connection}/${payload.readInt32BE(0)}`);
    if (!exchange) continue; // The request came before the recording.
    exchange.response = decodeResponse(exchange.api, exchange.version, payload).body;
    exchange.answeredAtMs = atMs;
  }
  return exchanges;
}

/** The name that stands for the API in the event of a watch. */
export const watchFired = 'watch';

/**
 * Decodes ZooKeeper's protocol into the same form. The API is the name of the operation, and data is text.
 * The event of a watch is a request from ZooKeeper to the broker.
 */
class ZooKeeperExchanges {
  readonly #waiting = new Map<string, Exchange>();

  /** Returns the exchange that begins with this frame, or `undefined`. A reply completes an earlier one. */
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

/**
 * Requests between the nodes of a cluster, from the frames on their connections.
 *
 * Shape   `exchangesOf(frames)` returns each request with its response, in the order of the requests. A
 *         request without a response was lost or is still waiting.
 * Units   milliseconds since the start of the recording.
 * Errors  a frame that cannot be read throws `WireError`: nodes send each other only what the specification
 *         describes.
 */
import type { LinkFrame } from '../../driver/subject/operations.ts';
import { decodeRequest, decodeResponse } from '../../wire/request.ts';
import type { Exchange } from './exchange.ts';
import { ZooKeeperExchanges } from './zookeeper-exchanges.ts';

/** `zookeeper` is the id of ZooKeeper, which speaks another protocol. */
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

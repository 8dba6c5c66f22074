/**
 * Sends the requests of the page's clients, each on a connection of its own.
 *
 * Shape   a script is a generator that yields while it waits. Requests and responses take as long as those
 *         between nodes.
 * Units   virtual milliseconds.
 */
import { type Messages as Bodies, codec, type Draft } from '../../../reference/core/protocol/codec.ts';
import { decodeResponseHeader, encodeRequest } from '../../../reference/core/protocol/headers.ts';
import type { SimCluster } from '../../../reference/hosts/sim/sim-cluster.ts';
import { apiKeys } from '../../../spec/protocol/api-keys.ts';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Messages } from './messages.ts';
import { LATENCY_MS } from './setup.ts';
import { CLIENT } from './view.ts';

const versions = {
  Produce: 9,
  Fetch: 12,
  Metadata: 12,
  CreateTopics: 7,
  IncrementalAlterConfigs: 1,
  FindCoordinator: 3,
  JoinGroup: 7,
  SyncGroup: 5,
  Heartbeat: 4,
  InitProducerId: 4,
  AddPartitionsToTxn: 3,
  EndTxn: 3,
} as const;

export const RETRY_MS = 200;

export type Script<Result = void> = Generator<void, Result>;

export class Requests {
  readonly #cluster: SimCluster;
  readonly #messages: Messages;
  #lastCorrelationId = 0;

  constructor(cluster: SimCluster, messages: Messages) {
    this.#cluster = cluster;
    this.#messages = messages;
  }

  get wallMs(): number {
    return this.#cluster.now().wallMs;
  }

  *sleep(ms: number): Script {
    const untilMs = this.#cluster.now().monotonicMs + ms;
    while (this.#cluster.now().monotonicMs < untilMs) yield;
  }

  /** `undefined` if the connection was closed. */
  *send<Api extends keyof typeof versions>(
    broker: number,
    api: Api,
    body: Draft<Bodies[`${Api}Request`]>,
  ): Script<Bodies[`${Api}Response`] | undefined> {
    const version = versions[api];
    const header = { correlationId: ++this.#lastCorrelationId, clientId: 'page' };
    const frame = yield* this.#exchange(broker, apiKeys[api], encodeRequest(api, version, header, body));
    if (frame === undefined) return undefined;
    const { end } = decodeResponseHeader(apiKeys[api], version, frame);
    return codec(`${api}Response`, version).decode(frame, end).value;
  }

  /**
   * Retries until there is one: the first request creates the internal topic. `keyType` is 0 for a group, 1
   * for a transactional id.
   */
  *findCoordinator(broker: number, key: string, keyType: 0 | 1): Script<number> {
    for (;;) {
      const found = yield* this.send(broker, 'FindCoordinator', { key, keyType });
      if (found?.errorCode === errorCodes.NONE) return found.nodeId;
      yield* this.sleep(RETRY_MS);
    }
  }

  *#exchange(broker: number, api: number, request: Uint8Array): Script<Uint8Array | undefined> {
    const cluster = this.#cluster;
    yield* this.#travel({ from: CLIENT, to: broker, api, isRequest: true }, request);
    if (!cluster.node(broker).alive) return undefined;
    const line = cluster.open(broker);
    cluster.send(line, request);
    let received = cluster.receive(line, 0);
    for (; 'timedOut' in received; received = cluster.receive(line, 0)) yield;
    cluster.close(line);
    if (!('frame' in received)) return undefined;
    const framed = Uint8Array.from([0, 0, 0, 0, ...received.frame]);
    new DataView(framed.buffer).setInt32(0, received.frame.length);
    yield* this.#travel({ from: broker, to: CLIENT, api, isRequest: false }, framed);
    return received.frame;
  }

  *#travel(way: { from: number; to: number; api: number; isRequest: boolean }, bytes: Uint8Array): Script {
    const sentMs = this.#cluster.now().monotonicMs;
    this.#messages.add({ ...way, bytes, sentMs, arrivesMs: sentMs + LATENCY_MS, isStart: true });
    yield* this.sleep(LATENCY_MS);
  }
}

/**
 * A connection of the example client to one broker, with the API versions of this broker. It sends one
 * request at a time. An id such as `CLT-005` names the requirement for clients that its line meets.
 */

import { asList } from '../../../driver/client/destinations.ts';
import { apiNameOf } from '../../../driver/subject/ranges.ts';
import { RawClient } from '../../../wire/raw-client.ts';
import { decodeResponse, encodeRequest, writtenVersion } from '../../../wire/request.ts';
import type { Tree } from '../../../wire/tree.ts';
import { Retriable } from './errors.ts';

/** The highest versions that this client knows. */
const known: Readonly<Record<string, number>> = {
  Produce: 11,
  Fetch: 12,
  ListOffsets: 10,
  Metadata: 9,
  OffsetCommit: 7,
  OffsetFetch: 7,
  FindCoordinator: 2,
  JoinGroup: 5,
  SyncGroup: 3,
  Heartbeat: 3,
  InitProducerId: 3,
  AddPartitionsToTxn: 1,
  EndTxn: 1,
};
const software = { clientSoftwareName: 'ktck-example', clientSoftwareVersion: '1' };

export class Broker {
  isClosed = false;
  readonly #socket: RawClient;
  readonly #timeoutMs: number;
  readonly #versions = new Map<string | undefined, number>(); // CLT-005
  /** The time at which the broker's last throttle time ends. */
  #readyMs = 0;

  private constructor(socket: RawClient, timeoutMs: number) {
    this.#socket = socket;
    this.#timeoutMs = timeoutMs;
  }

  /** Connects to a broker, and learns its API versions. */
  static async connect(address: string, timeoutMs: number): Promise<Broker> {
    const socket = await RawClient.connect(address).catch(() => {
      throw new Retriable(`no connection to ${address}`);
    });
    const broker = new Broker(socket, timeoutMs);
    let answer = await broker.#exchange('ApiVersions', 3, software);
    if (answer.errorCode !== 0) answer = await broker.#exchange('ApiVersions', 0, {}); // CLT-004
    for (const { apiKey, maxVersion } of asList(answer.apiKeys))
      broker.#versions.set(apiNameOf(apiKey as number), maxVersion as number);
    return broker;
  }

  /** The highest version of an API that the client and the broker share. */
  version(api: string): number {
    const advertised = this.#versions.get(api);
    if (advertised === undefined) throw new Retriable(`the broker does not serve ${api}`);
    return Math.min(known[api]!, advertised); // CLT-003
  }

  /** Sends a request once the broker's last throttle time has passed, and returns the response. */
  async ask(api: string, body: Tree): Promise<Tree> {
    const throttledMs = this.#readyMs - performance.now();
    if (throttledMs > 0) await new Promise((resolve) => setTimeout(resolve, throttledMs)); // CLT-069
    const answer = await this.#exchange(api, this.version(api), body);
    this.#readyMs = performance.now() + Number(answer.throttleTimeMs ?? 0);
    return answer;
  }

  /** Sends one request, and waits for its response until the request timeout. */
  async #exchange(api: string, version: number, body: Tree): Promise<Tree> {
    const request = encodeRequest(api, version, body, { correlationId: 0, clientId: 'example' });
    const timer = setTimeout(() => this.#socket.close(), this.#timeoutMs); // CLT-030, CLT-089, CLT-090
    const answer = await this.#socket.exchange(request).catch(() => undefined);
    clearTimeout(timer);
    this.isClosed = answer === undefined; // CLT-021
    if (answer === undefined) throw new Retriable(`no answer to ${api}`);
    return decodeResponse(api, writtenVersion({ api, version }, answer), answer).body;
  }
}

/** Sends each request to one broker after another, until the leader, coordinator or controller that it needs accepts it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import type { Draft, Messages } from '../../reference/core/protocol/codec.ts';
import type { PeerApi } from '../../reference/network/channels/channel.ts';
import { WireClient } from '../../reference/testing/wire-client.ts';
import { hasError } from '../support/has-error.ts';

const MOST_ROUNDS = 1_200;
const PAUSE_MS = 50;

export class Brokers {
  readonly #clients: readonly WireClient[];

  private constructor(clients: readonly WireClient[]) {
    this.#clients = clients;
  }

  static async connect(nodes: readonly { readonly port: number }[]): Promise<Brokers> {
    return new Brokers(await Promise.all(nodes.map(({ port }) => WireClient.connect(port))));
  }

  get count(): number {
    return this.#clients.length;
  }

  /** The first response that has no error code and is as wanted. */
  async call<Api extends PeerApi>(
    api: Api,
    version: number,
    body: Draft<Messages[`${Api}Request`]>,
    isWanted: (answer: Messages[`${Api}Response`]) => boolean = () => true,
  ): Promise<Messages[`${Api}Response`]> {
    let answer: Messages[`${Api}Response`] | undefined;
    for (let round = 0; round < MOST_ROUNDS; round++) {
      for (const client of this.#clients) {
        answer = await client.call(api, version, body);
        if (!hasError(answer) && isWanted(answer)) return answer;
      }
      await sleep(PAUSE_MS);
    }
    throw new Error(`No broker accepts ${api}: ${inspect(answer, { depth: 5 })}`);
  }

  close(): void {
    for (const client of this.#clients) client.close();
  }
}

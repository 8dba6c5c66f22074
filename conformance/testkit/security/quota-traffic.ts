/**
 * Produces and fetches under client ids of the case, without waiting for throttle times.
 *
 * Shape   a throttled connection is muted, so each request has a new one unless the case gives its own.
 * Units   bytes and milliseconds.
 */

import type { FetchResponse, ProduceResponse } from '../../../spec/protocol/generated/message-types.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, Connection } from '../../driver/client/client.ts';
import { type FetchAsked, fetchBody, produceBody } from '../../driver/client/data-requests.ts';
import { asList } from '../../driver/client/destinations.ts';
import { promised } from '../../driver/waits.ts';
import type { Api, RequestOf, ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { wallClock } from '../records/appends.ts';
import { sizedBatch } from '../records/batches.ts';
import type { QuotaEntry } from './quotas.ts';
import { clientEntity, quotaApis, quotaEntry, setQuotas } from './quotas.ts';

/** The versions that this traffic needs. They name topics, and are answered before the throttle time. */
export const trafficApis = { ...quotaApis, Produce: 6, Fetch: 8 };
const lastWithNames = 12;

/** Bytes per second. Small, so that few bytes exceed it on the slowest machine. */
export const quotaBytesPerSecond = 1_000;
/** More bytes than a client may send at once, and than it has earned while a case waits for one response. */
export const burstBytes = 13 * quotaBytesPerSecond;
export const smallBytes = 100;

/** The throttle time of a response in milliseconds. */
export const throttleTimeOf = ({ throttleTimeMs }: Tree): number => Number(throttleTimeMs ?? 0);
export const isThrottled = (response: Tree): boolean => throttleTimeOf(response) > 0;

/** The first partition of a Produce or Fetch response. */
export const firstPartition = ({ responses }: Tree): Tree | undefined => {
  const [topic] = asList(responses);
  return asList(topic?.partitionResponses ?? topic?.partitions)[0];
};

export class Traffic {
  readonly topic: string;
  readonly produceVersion: number;
  readonly fetchVersion: number;
  readonly #client: Client;
  readonly #node: number;
  readonly #timestamp: bigint;

  private constructor(client: Client, topic: string, node: number, timestamp: bigint) {
    this.#client = client;
    this.topic = topic;
    this.#node = node;
    this.#timestamp = timestamp;
    this.produceVersion = client.version('Produce', lastWithNames);
    this.fetchVersion = client.version('Fetch', lastWithNames);
  }

  /** Creates the topic of the case. */
  static async open(
    { client, topicName }: CaseContext,
    options?: Parameters<Client['createTopic']>[1],
  ): Promise<Traffic> {
    const topic = topicName();
    await client.createTopic(topic, options);
    return await Traffic.to(client, topic);
  }

  /** Prepares traffic to the leader of the topic. */
  static async to(client: Client, topic: string): Promise<Traffic> {
    return new Traffic(client, topic, await client.leaderOf(topic), await wallClock(client));
  }

  /** Returns the same traffic for the client of an account. */
  as(client: Client): Traffic {
    return new Traffic(client, this.topic, this.#node, this.#timestamp);
  }

  async connect(): Promise<Connection> {
    return await this.#client.connect(this.#node);
  }

  /** Builds a batch of exactly this size. */
  batch(sizeBytes: number): Uint8Array {
    return sizedBatch(sizeBytes, this.#timestamp);
  }

  produceBody(sizeBytes: number, { acks = 1, partition = 0 } = {}): RequestOf<'Produce'> {
    const records = this.batch(sizeBytes);
    return produceBody(this.produceVersion, { topic: this.topic, id: '', partition, records, acks });
  }

  fetchBody(options: Partial<FetchAsked>): RequestOf<'Fetch'> {
    const asked = { topic: this.topic, id: '', partition: 0, offset: 0n, maxWaitMs: 0, ...options };
    return fetchBody(this.fetchVersion, asked);
  }

  /** Produces a batch of this size under this client id. */
  async produce(clientId: string, sizeBytes: number, over?: Connection): Promise<ProduceResponse> {
    return await this.request(clientId, 'Produce', this.produceVersion, this.produceBody(sizeBytes), over);
  }

  /** Sends a Fetch under this client id. */
  async fetch(clientId: string, body: RequestOf<'Fetch'>, over?: Connection): Promise<FetchResponse> {
    return await this.request(clientId, 'Fetch', this.fetchVersion, body, over);
  }

  /** Sends a request under this client id, on `over` or on a connection of its own. */
  async request<Name extends Api>(
    clientId: string,
    api: Name,
    version: number,
    body: RequestOf<Name>,
    over?: Connection,
  ): Promise<ResponseOf<Name>> {
    const connection = over ?? (await this.connect());
    const response = await connection.call(api, version, body, { clientId });
    if (over === undefined) await connection.close();
    return response;
  }

  /** Produces until a response is throttled, and returns the last one for the caller to check. */
  async overdraw(clientId: string, over?: Connection): Promise<ProduceResponse> {
    return await this.#client.eventually(
      async () => await this.produce(clientId, burstBytes, over),
      isThrottled,
    );
  }

  /**
   * Produces a little until a response is not throttled, and returns the last one for the caller to check.
   */
  async untilFree(clientId: string, sizeBytes = smallBytes): Promise<ProduceResponse> {
    const produce = () => this.produce(clientId, sizeBytes);
    return await this.#client.eventually(produce, (response) => !isThrottled(response));
  }
}

/**
 * Sets quotas, and waits until the leader applies them, without using them up. A broker may describe a quota
 * before it applies it. So this sets one more quota last, for another client id, and waits until that is
 * throttled.
 */
export async function applyQuotas(
  context: CaseContext,
  traffic: Traffic,
  entries: readonly QuotaEntry[],
): Promise<void> {
  const last = context.topicName('last');
  await setQuotas(context, entries);
  await setQuotas(context, [quotaEntry(clientEntity(last), { producer_byte_rate: quotaBytesPerSecond })]);
  const awaited = promised('QTA-001', 'a throttle time for a producer above its quota');
  await context.client.waitFor(awaited, () => traffic.produce(last, burstBytes), isThrottled);
}

/** Builds the entry that limits the produce rate of a client id. */
export const produceQuota = (clientId: string | null): QuotaEntry =>
  quotaEntry(clientEntity(clientId), { producer_byte_rate: quotaBytesPerSecond });

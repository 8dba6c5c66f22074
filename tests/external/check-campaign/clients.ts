/**
 * The runner's client on a cluster of several brokers: requests go to the broker that leads a partition or
 * coordinates a group.
 *
 * Shape   `Clients` lives as long as the brokers run. `send` repeats a Produce while the partition has no
 *         leader.
 * Units   offsets are bigint, times real milliseconds.
 * Errors  a request that is refused, or a wait that takes too long, is an error with a sentence.
 */
import type { ProduceResult } from '../../../conformance/driver/client/client.ts';
import { KafkaClient } from '../../../conformance/driver/client/kafka-client.ts';
import {
  busyCoordinatorErrors,
  partitionErrors,
} from '../../../conformance/driver/client/retriable-errors.ts';
import { Transcript } from '../../../conformance/driver/client/transcript.ts';
import type { Session } from '../../../conformance/driver/subject/session.ts';
import { untilSucceeded } from '../../../conformance/testkit/cluster/retries.ts';
import { TransactionalProducer } from '../../../conformance/testkit/producers/transactional-producer.ts';
import type { Tree } from '../../../conformance/wire/tree.ts';
import { sessionOn } from '../../support/kit-client.ts';
import type { Nodes } from './nodes.ts';

const transactionalProduceErrors = new Set([...partitionErrors, ...busyCoordinatorErrors]);

/** Connections to all running brokers. */
export class Clients {
  readonly #session: Session;
  readonly #byNode = new Map<number, KafkaClient>();

  private constructor(session: Session) {
    this.#session = session;
  }

  /** Connects to a broker that runs. */
  static async open({ addresses }: Nodes, release: string, first = 1): Promise<Clients> {
    const nodes = [...addresses].sort((one, other) => Number(other.id === first) - Number(one.id === first));
    return new Clients(await sessionOn(nodes, release));
  }

  /** Connections of its own for one step: a connection serves one request after the other. */
  fork(): Clients {
    return new Clients(this.#session);
  }

  async close(): Promise<void> {
    await this.#session.subject.stop();
  }

  /** A client whose requests go to this broker. */
  to(node = 1): KafkaClient {
    const known = this.#byNode.get(node);
    if (known) return known;
    const { nodes } = this.#session;
    const ordered = [...nodes.filter(({ id }) => id === node), ...nodes.filter(({ id }) => id !== node)];
    const client = new KafkaClient({ ...this.#session, nodes: ordered }, new Transcript());
    this.#byNode.set(node, client);
    return client;
  }

  /** A client whose requests go to the leader of partition 0, once there is one. */
  async leading(topic: string): Promise<KafkaClient> {
    const client = this.to();
    await untilSucceeded(client, 'ListOffsets', async () => await client.listOffset(topic, 0, -1n), {
      has: (code) => code !== 0,
    });
    return this.to(await client.leaderOf(topic));
  }

  /**
   * Also aborts what the transactional id has left open. With transactions of version 2 every end raises the
   * epoch (KIP-890).
   */
  async transactionalProducer(transactionalId: string, isVersion2 = false): Promise<TransactionalProducer> {
    const client = this.to();
    const producer = new TransactionalProducer(client, transactionalId, {
      timeoutMs: 600_000,
      versions: {
        InitProducerId: 1,
        AddPartitionsToTxn: 1,
        ...(isVersion2 ? { Produce: 12, EndTxn: 5 } : { EndTxn: 1 }),
      },
      retry: async (api, attempt) =>
        await untilSucceeded(
          client,
          api,
          attempt,
          api === 'Produce' ? transactionalProduceErrors : busyCoordinatorErrors,
        ),
    });
    await producer.init();
    return producer;
  }

  /** Sends a batch to partition 0 until the broker has decided on it. */
  async send(topic: string, bytes: Uint8Array): Promise<ProduceResult> {
    return await this.to().within(
      30_000,
      async () => await this.to().produce(topic, 0, bytes),
      ({ errorCode }) => !partitionErrors.has(errorCode),
      { intervalMs: 50 },
    );
  }

  /** Sends a batch that must be accepted. */
  async write(topic: string, bytes: Uint8Array): Promise<ProduceResult> {
    const result = await this.send(topic, bytes);
    if (result.errorCode !== 0)
      throw new Error(`${topic}: a batch is answered with error ${result.errorCode}`);
    return result;
  }

  /** A request whose rows must all be without an error. */
  async ask(client: KafkaClient, api: string, version: number, body: Tree): Promise<void> {
    const attempt = async () => ({ errorCode: firstError(await client.request(api, version, body)) });
    await untilSucceeded(client, api, attempt, busyCoordinatorErrors);
  }
}

/** The first error code other than 0, at any depth. */
function firstError(answer: unknown): number {
  if (typeof answer !== 'object' || answer === null || answer instanceof Uint8Array) return 0;
  for (const [name, value] of Object.entries(answer)) {
    const code = name === 'errorCode' ? (value as number) : firstError(value);
    if (code !== 0) return code;
  }
  return 0;
}

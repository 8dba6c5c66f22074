/**
 * Creates topics during a soak, one after the other. No fault may lose one that the cluster has acknowledged.
 *
 * Units   milliseconds before scaling.
 * Errors  `Stalled` if the cluster creates no topic any more.
 */
import type { Limits } from '../../driver/subject/operations.ts';
import type { Tree } from '../../wire/tree.ts';
import type { EnduringClient } from './enduring-client.ts';

const betweenTopicsMs = 250;
/** One for the records, one for the transactions. */
const topicsOfTheLoad = 2;
const timeoutMs = 10_000;
/** The topic is there: an earlier request had no response, and was carried out all the same. */
const exists = 36;

export class CreatedTopics {
  readonly #client: EnduringClient;
  readonly #prefix: string;
  readonly #most: number;
  #count = 0;

  constructor(client: EnduringClient, prefix: string, { maxTopics = Infinity }: Limits = {}) {
    this.#most = maxTopics - topicsOfTheLoad;
    this.#client = client;
    this.#prefix = prefix;
  }

  /** The number of topics that were acknowledged. */
  get count(): number {
    return this.#count;
  }

  has(topic: string): boolean {
    return topic.startsWith(this.#prefix);
  }

  async createUntil(isOver: () => boolean): Promise<void> {
    while (!isOver() && this.#count < this.#most) {
      await this.#createNext();
      await this.#client.pause(betweenTopicsMs);
    }
  }

  async #createNext(): Promise<void> {
    const name = `${this.#prefix}${this.#count}`;
    const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    const version = this.#client.version('CreateTopics', 5);
    await this.#client.until(`${name} is not created`, async () => {
      const { topics } = await this.#client.callAny('CreateTopics', version, { topics: [topic], timeoutMs });
      const code = (topics as readonly Tree[])[0]?.errorCode;
      return code === 0 || code === exists ? true : undefined;
    });
    this.#count += 1;
  }
}

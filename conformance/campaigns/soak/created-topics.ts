/**
 * Creates topics during a soak, one after the other. No fault may lose one that the cluster has acknowledged.
 *
 * Units   milliseconds before scaling.
 * Errors  `Stalled` if the cluster creates no topic any more.
 */
import type { Limits } from '../../driver/subject/operations.ts';
import { aTopic } from '../../testkit/admin/topics.ts';
import type { EnduringClient } from './enduring-client.ts';
import { tryCreate } from './soak-topics.ts';

const betweenTopicsMs = 250;
/** One for the records, one for the transactions. */
const topicsOfTheLoad = 2;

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
    const client = this.#client;
    while (!isOver() && this.#count < this.#most) {
      const name = `${this.#prefix}${this.#count}`;
      // A controller also refuses it while all brokers are fenced.
      await client.until(
        `${name} is not created`,
        async () => (await tryCreate(client, aTopic(name))) === 0 || undefined,
      );
      this.#count += 1;
      await client.pause(betweenTopicsMs);
    }
  }
}

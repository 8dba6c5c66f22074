/**
 * Brokers apply a change of metadata with a delay, which would make responses depend on timing. This class
 * waits until all have applied the earlier changes: it changes a setting of an existing spare topic, and
 * waits until that shows.
 *
 * A subject on which the setting does not show gets a fixed pause.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { Client, Connection } from '../../driver/client/client.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { changeConfigs, SET, TOPIC } from '../../testkit/admin/configs.ts';

const pauseMs = 50;
const setting = 'retention.ms';

export class MetadataBarrier {
  readonly #client: Client;
  readonly #brokers: readonly number[];
  readonly #topic: string;
  readonly #connections: Connection[] = [];
  #isUsable: boolean | undefined;
  #value = 100_000_000;

  constructor(client: Client, brokers: readonly number[], topic: string) {
    this.#client = client;
    this.#brokers = brokers;
    this.#topic = topic;
  }

  /**
   * Waits until every broker has applied all earlier changes of the metadata. Where it cannot tell, it only
   * pauses.
   */
  async pass(): Promise<void> {
    this.#isUsable ??= await this.#open().catch(() => false);
    // A broker may show a batch of changes before it has applied all of them. The second change is in a later
    // batch.
    for (let round = 0; round < 2; round++)
      this.#isUsable &&= await this.#changeAndAwait().catch(() => false);
    if (!this.#isUsable) await this.#client.sleep(pauseMs);
  }

  /** Connects to every broker, if the subject has the APIs that the barrier needs. */
  async #open(): Promise<boolean> {
    const client = this.#client;
    if (!client.versions('IncrementalAlterConfigs') || !client.versions('DescribeConfigs')) return false;

    for (const node of this.#brokers) this.#connections.push(await client.connect(node));
    return true;
  }

  /** Changes a topic setting, and says whether every broker comes to show the new value. */
  async #changeAndAwait(): Promise<boolean> {
    const client = this.#client;
    const value = String(++this.#value);
    const [errorCode] = await changeConfigs(client, [[TOPIC, this.#topic, [[setting, SET, value]]]]);
    if (errorCode !== NONE) return false;
    for (const connection of this.#connections) {
      const shows = async (): Promise<boolean> => {
        const { results } = await connection.call('DescribeConfigs', {
          resources: [{ resourceType: TOPIC, resourceName: this.#topic, configurationKeys: [setting] }],
        });
        return results.some(({ configs }) => configs.some((config) => config.value === value));
      };
      if (!(await client.within(thresholds.metadataMs, shows, Boolean, { intervalMs: 5 }))) return false;
    }
    return true;
  }
}

/**
 * A topic of the benchmark with one closed segment, and the steps that move it to the remote tier.
 *
 * Shape   a batch has 64 records of 1,000 bytes.
 * Errors  a refused request, or a step that takes over two minutes, ends the benchmark.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { waitInRealTime } from '../../conformance/driver/real-time-waits.ts';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import type { BenchBroker } from '../lib/brokers.ts';
import { type Clients, raw } from '../lib/clients.ts';
import { produceFrame } from '../lib/frames.ts';

const BATCH = { partitions: 1, recordsEach: 64, valueBytes: 1_000 } as const;
const EARLIEST_LOCAL = -4n;
const LATEST_TIERED = -5n;
const TOPIC_RESOURCE = 2;
const STEP_MS = 120_000;

export class TieredTopic {
  readonly name: string;
  readonly #client: RawClient;

  private constructor(name: string, client: RawClient) {
    this.name = name;
    this.#client = client;
  }

  /** The topic is not tiered yet, so that the copy can be measured apart from the writes. */
  static async filled(
    clients: Clients,
    broker: BenchBroker,
    name: string,
    segmentBytes: number,
  ): Promise<TieredTopic> {
    const topic = new TieredTopic(name, await RawClient.connect(broker.bootstrap));
    await topic.#client.createTopic(name);
    await topic.set({ 'segment.bytes': String(segmentBytes), 'retention.ms': '-1' });
    const file = join(clients.folder, 'fill.frames');
    writeFileSync(file, produceFrame(name, BATCH));
    const requests = Math.ceil(segmentBytes / (BATCH.recordsEach * BATCH.valueBytes));
    await raw(clients, broker.port, file, { connections: 1, window: 5, until: { requests } });
    return topic;
  }

  /** Returns the number of remote records. `meanwhile` is called 50 times a second. */
  async copy(meanwhile: () => void): Promise<number> {
    await this.set({ 'remote.storage.enable': 'true' });
    return 1 + (await this.#untilPositive(LATEST_TIERED, meanwhile));
  }

  async deleteLocalSegment(): Promise<void> {
    await this.set({ 'local.retention.bytes': '1' });
    await this.#untilPositive(EARLIEST_LOCAL);
  }

  async delete(): Promise<void> {
    await this.#client.call('DeleteTopics', 4, { topicNames: [this.name], timeoutMs: STEP_MS });
    this.close();
  }

  close(): void {
    this.#client.close();
  }

  async set(settings: Readonly<Record<string, string>>): Promise<void> {
    const configs = Object.entries(settings).map(([name, value]) => ({ name, configOperation: 0, value }));
    const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: this.name, configs }];
    const { responses } = await this.#client.call('IncrementalAlterConfigs', 1, {
      resources,
      validateOnly: false,
    });
    const { errorCode, errorMessage } = (responses as Tree[])[0]!;
    if (errorCode !== 0) throw new Error(`The settings of ${this.name} were refused: ${errorMessage}`);
  }

  /** Asks four times a second, since each request costs the broker CPU time, too. */
  async #untilPositive(timestamp: bigint, meanwhile = (): void => undefined): Promise<number> {
    const partitions = [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp }];
    const body = { replicaId: -1, isolationLevel: 0, topics: [{ name: this.name, partitions }] };
    const read = async (): Promise<number | false> => {
      const { topics } = await this.#client.call('ListOffsets', 9, body);
      const offset = Number(((topics as Tree[])[0]!.partitions as Tree[])[0]!.offset);
      return offset > 0 && offset;
    };
    const sampling = setInterval(meanwhile, 20);
    try {
      const what = `a positive offset for ${timestamp} in ${this.name}`;
      return await waitInRealTime(what, read, { timeoutMs: STEP_MS, intervalMs: 250 });
    } finally {
      clearInterval(sampling);
    }
  }
}

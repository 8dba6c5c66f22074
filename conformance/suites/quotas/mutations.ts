/**
 * Creates, grows and deletes topics under client ids of the case, each time on a new connection to the
 * controller that Metadata names.
 */
import { NONE, THROTTLING_QUOTA_EXCEEDED } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { throttleTimeOf } from '../../testkit/security/quota-traffic.ts';
import { quotaApis } from '../../testkit/security/quotas.ts';
import type { Tree } from '../../wire/tree.ts';

/** The first version of each of the three APIs that can return THROTTLING_QUOTA_EXCEEDED. */
export const mutationApis = { ...quotaApis, CreateTopics: 6, CreatePartitions: 3, DeleteTopics: 5 };
const timeoutMs = 30_000;
const mostTopics = 8;
const pauseMs = 200;

export interface Mutated {
  readonly topic: string;
  readonly errorCode: unknown;
  readonly throttleMs: number;
}

export class Mutations {
  readonly #context: CaseContext;
  readonly #clientId: string;

  constructor(context: CaseContext, clientId: string) {
    this.#context = context;
    this.#clientId = clientId;
  }

  async create(version: number, name: string, numPartitions: number): Promise<Mutated> {
    const topics = [{ name, numPartitions, replicationFactor: -1, assignments: [], configs: [] }];
    return await this.#send(name, 'CreateTopics', version, { topics, timeoutMs, validateOnly: false });
  }

  async grow(version: number, name: string, count: number): Promise<Mutated> {
    const topics = [{ name, count, assignments: null }];
    return await this.#send(name, 'CreatePartitions', version, { topics, timeoutMs, validateOnly: false });
  }

  async delete(version: number, name: string): Promise<Mutated> {
    return await this.#send(name, 'DeleteTopics', version, { topicNames: [name], timeoutMs });
  }

  /** Creates topics until one is refused with a throttle time, and returns the last result. */
  async overdraw(partitions: number): Promise<Mutated> {
    const { client, topicName } = this.#context;
    for (let count = 1; ; count++) {
      const result = await this.create(mutationApis.CreateTopics, topicName(`over-${count}`), partitions);
      const isUnthrottled =
        result.errorCode === NONE ||
        (result.errorCode === THROTTLING_QUOTA_EXCEEDED && result.throttleMs === 0);
      if (!isUnthrottled || count === mostTopics) return result;
      if (count >= mostTopics / 2) await client.sleep(pauseMs); // The controller may not apply the quota yet.
    }
  }

  async #send(topic: string, api: string, version: number, body: Tree): Promise<Mutated> {
    const { client, cluster } = this.#context;
    const { controllerId } = await client.call('Metadata', client.version('Metadata', 9), { topics: [] });
    const connection = await client.connect(cluster.nodes.find((id) => id === controllerId));
    const response = await connection.request(api, version, body, { clientId: this.#clientId });
    await connection.close();
    const [result] = asList(response.topics ?? response.results ?? response.responses);
    return { topic, errorCode: result?.errorCode, throttleMs: throttleTimeOf(response) };
  }
}

/**
 * The topics that the fault rounds create and delete, so that a controller has changes to lose. Two clients
 * create each topic at the same time, at different nodes: if both succeed, the cluster has two controllers.
 *
 * A request without a final answer may take effect at any later time. So each attempt has a new name, and a
 * topic is deleted only if both of its creations were answered.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { newTopic } from '../../testkit/admin/topics.ts';
import { topicNamed } from '../../testkit/cluster/metadata.ts';
import type { ResponseOf } from '../../wire/messages.ts';
import type { RoundSession } from './session.ts';

const { NONE, TOPIC_ALREADY_EXISTS, UNKNOWN_TOPIC_OR_PARTITION, INVALID_REPLICATION_FACTOR } = errorCodes;
const timeoutMs = 3_000;

/**
 * A setting of the *first topic*, at whose leader the faults aim. It differs from the default, so that its
 * loss shows, and lets each burst of writes begin a segment.
 */
export const oldSetting = { 'segment.bytes': '1048576' };

export class Topics {
  readonly #session: RoundSession;
  /** The topics whose creation was acknowledged, each with the nodes that have described it. */
  readonly #existing = new Map<string, { readonly nodes: Set<number>; id?: string | undefined }>();
  readonly #deletable: string[] = [];
  /** The deleted topics, each with the node that has acknowledged its deletion. */
  readonly #deleted: { readonly name: string; readonly node: number }[] = [];
  /** The setting of the first topic, as each node has described it before the first fault. */
  readonly #settings = new Map<number, unknown>();
  #attempts = 0;

  constructor(session: RoundSession) {
    this.#session = session;
    this.#existing.set(session.partition.topic, { nodes: new Set() });
  }

  /**
   * Creates one new topic at all these nodes at once, and checks that at most one creation succeeds. Returns
   * whether the controller has decided.
   */
  async create(nodes: readonly number[], numPartitions = 1): Promise<boolean> {
    const { client, topicName } = this.#session.context;
    const api = 'CreateTopics';
    const name = topicName(`raced-${this.#attempts++}`);
    const body = { topics: [newTopic(name, { numPartitions })], timeoutMs };
    const responses = await Promise.all(
      nodes.map((node) => this.#session.ask(node, [api, client.version(api, 7), body])),
    );
    const codes = responses.map((response) => response?.topics[0]?.errorCode);
    const actual = codes.filter((code) => code === NONE).length;
    if (actual === 0) return client.replicationFactor > 1 && codes.includes(INVALID_REPLICATION_FACTOR);
    const what = 'the number of simultaneous creations of a topic that succeed';
    if (nodes.length > 1)
      this.#session.compare('TOP-006', {
        node: nodes[0]!,
        api,
        what,
        actual,
        expected: 1,
        withoutFault: 'TOP-006',
      });
    this.#existing.set(name, { nodes: new Set() });
    if (codes.every((code) => code === NONE || code === TOPIC_ALREADY_EXISTS)) this.#deletable.push(name);
    return true;
  }

  /** Deletes one topic. The first topic and the last two stay. */
  async deleteOne(node: number): Promise<void> {
    if (this.#deletable.length < 4 || !this.#session.offers({ DeleteTopics: 5 })) return;
    const topicNames = this.#deletable.splice(1, 1);
    this.#existing.delete(topicNames[0]!);
    const version = this.#session.context.client.version('DeleteTopics', 5);
    const isDeleted = await this.#session.succeed(node, ['DeleteTopics', version, { topicNames, timeoutMs }]);
    if (isDeleted) this.#deleted.push({ name: topicNames[0]!, node });
  }

  /** Returns the node's Metadata, and checks that it still knows the topics that it has described before. */
  async describe(node: number, which: 'own' | 'all' = 'own'): Promise<ResponseOf<'Metadata'> | undefined> {
    const api = 'Metadata';
    const names = [...this.#existing.keys()];
    const described = names.filter((name) => this.#existing.get(name)!.nodes.has(node));
    const response = await this.#session.ask(
      node,
      this.#session.metadataRequest(which === 'own' ? names : undefined),
    );
    // Clients ignore a response without brokers.
    if (!response?.brokers.length) return undefined;

    for (const { name, errorCode, topicId } of response.topics) {
      const known = this.#existing.get(name!);
      if (known && described.includes(name!)) {
        const what = 'the error code of a topic that was described before';
        // A topic that was described before may lack a leader, but must not become unknown.
        const expected =
          errorCode === UNKNOWN_TOPIC_OR_PARTITION ? errorCodes.LEADER_NOT_AVAILABLE : errorCode;
        const meaning = { compares: 'error', consequence: 'stall' } as const;
        this.#session.compare('GUA-097', { node, api, what, actual: errorCode, expected, ...meaning });
      }
      if (!known || errorCode !== NONE) continue;
      known.nodes.add(node);
      known.id ??= topicId;
      const ids = { what: 'the id of a topic', actual: topicId, expected: known.id };
      if (topicId !== known.id) this.#session.compare('GUA-010', { node, api, ...ids });
    }
    return response;
  }

  /**
   * Says how the node differs from the acknowledged creations and deletions, or from its old setting. Before
   * the first fault it records that setting.
   */
  async differenceAt(node: number): Promise<string | undefined> {
    const setting = await this.#settingAt(node);
    if (this.#session.phase === 0) this.#settings.set(node, setting);
    const response = await this.describe(node, 'all');
    if (!response) return 'lists no broker, or does not answer';
    const missing = [...this.#existing.keys()].find((name) => !topicNamed(response, name));
    const mayMissDeletions = this.#session.context.cluster.zookeeper !== undefined; // AMB-TOP-6
    const deleted = this.#deleted.filter((each) => each.node === node || !mayMissDeletions);
    const returned = deleted.find(({ name }) => topicNamed(response, name))?.name;
    if (missing ?? returned) return missing ? `lacks ${missing}` : `has the deleted ${returned}`;
    return setting === (this.#settings.get(node) ?? setting) ? undefined : `has segment.bytes=${setting}`;
  }

  /** Asks the node for segment.bytes of the first topic; `undefined` without an answer. */
  async #settingAt(node: number): Promise<unknown> {
    const { context, partition } = this.#session;
    if (!this.#session.offers({ DescribeConfigs: 4 })) return undefined;
    const resources = [{ resourceType: 2, resourceName: partition.topic, configurationKeys: null }];
    const version = context.client.version('DescribeConfigs', 4);
    const response = await this.#session.ask(node, ['DescribeConfigs', version, { resources }]);
    return response?.results[0]?.configs.find(({ name }) => name in oldSetting)?.value;
  }
}

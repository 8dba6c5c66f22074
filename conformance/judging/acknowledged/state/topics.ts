/** Tracks the topics of a test through their creation, changes of their settings, and their deletion. */
import {
  NONE,
  NOT_CONTROLLER,
  UNKNOWN_TOPIC_ID,
  UNKNOWN_TOPIC_OR_PARTITION,
} from '../../../../spec/protocol/generated/error-codes.ts';
import { asList } from '../../../driver/client/destinations.ts';
import { limits } from '../../../driver/limits.ts';
import type { Tree, Value } from '../../../wire/tree.ts';
import { PartitionScope } from './partition-scope.ts';
import type { DecodedExchange, Request } from './scope.ts';
import { Removals, TopicState } from './topic-state.ts';

const topicResource = 2;
const uncleanElection = 1;
/** The error codes after which a deletion is over. After any other it may still happen. */
const endsDeletion: readonly unknown[] = [NONE, NOT_CONTROLLER, UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION];

export class Topics {
  /** The removals that are permitted in all topics. */
  readonly defaults = new Removals();
  /** The names of the topics, by their ids. */
  readonly names = new Map<Value | undefined, string>();
  readonly states = new Map<string, TopicState>();
  readonly #partitions = new Map<string, Map<number, PartitionScope>>();
  /**
   * How many offsets of a partition are remembered at most. Beyond that the oldest quarter is dropped, and
   * the test is undecided. Soaks and the rounds of faults bound their records themselves, and lift the limit.
   */
  mostOffsets: number = limits.offsets.most;

  /** Returns the name of the topic in an entry of a message, looking up its id if it has no name. */
  nameOf({ name, topic, topicName, topicId }: Tree): string {
    return String(name || topic || topicName || (this.names.get(topicId) ?? topicId));
  }

  /** Returns the scope of a partition, creating it on first use. */
  partition(topic: string, index: number): PartitionScope {
    const partitions = this.#partitions.getOrInsertComputed(topic, () => new Map<number, PartitionScope>());
    return partitions.getOrInsertComputed(
      index,
      () => new PartitionScope(this.#state(topic), index, this.defaults, this.mostOffsets),
    );
  }

  partitionsOf(topic: string): PartitionScope[] {
    return [...(this.#partitions.get(topic)?.values() ?? [])];
  }

  /**
   * Records the deletions, settings and unclean elections that a request asks for, when it is sent. A
   * deletion discards the records that are known of the topic.
   */
  sending({ api, request }: Request): void {
    if (api === 'ElectLeaders' && request.electionType === uncleanElection)
      this.defaults.byUncleanElection = true;

    if (api === 'DeleteTopics') {
      const byName = (request.topicNames ?? []) as readonly string[];
      for (const name of [...byName, ...asList(request.topics).map((each) => this.nameOf(each))]) {
        this.#state(name).deleting();
        for (const scope of this.partitionsOf(name)) scope.reset();
      }
    }

    if (api !== 'CreateTopics' && !api.endsWith('AlterConfigs')) return;
    for (const row of asList(request.topics ?? request.resources)) {
      const isOfTopic = (row.resourceType ?? topicResource) === topicResource;
      const state = isOfTopic ? this.#state(String(row.name ?? row.resourceName)) : undefined;
      const configs = asList(row.configs);
      for (const { name, value } of configs) (state?.removals ?? this.defaults).note(String(name), value);

      if (!state) continue;
      const isCreation = api === 'CreateTopics' && !state.acknowledged;
      if (isCreation)
        state.createdWith = new Map(configs.map(({ name, value }) => [String(name), String(value)]));
      state.isFlushed =
        isCreation && configs.some(({ name, value }) => name === 'flush.messages' && value === '1');
    }
  }

  /** Records the topic ids in a response, and the topics that it describes, creates, extends or deletes. */
  read(decoded: DecodedExchange): void {
    const { api, request, response } = decoded;
    if (response === undefined || request.validateOnly) return;
    for (const { name, topicId, errorCode } of asList(response.topics))
      if (name && topicId && !errorCode) this.names.set(topicId, String(name));
    if (api === 'Metadata') this.#described(decoded, asList(response.topics));
    if (api === 'CreateTopics' || api === 'CreatePartitions')
      this.#created(decoded, asList(response.topics ?? response.results));
    if (api === 'DeleteTopics') for (const row of asList(response.responses)) this.#deleted(decoded, row);
  }

  /** Records the response to the deletion of one topic. A success is an event of each of its partitions. */
  #deleted(decoded: DecodedExchange, row: Tree): void {
    const name = this.nameOf(row);
    if (endsDeletion.includes(row.errorCode)) this.states.get(name)?.deleted(decoded);
    if (row.errorCode !== NONE) return;

    const text = 'acknowledges the deletion of the topic';
    for (const scope of this.partitionsOf(name))
      scope.add(decoded, { kind: 'state', text, caption: 'deleted', isDeletion: true });
  }

  /**
   * Records the number of partitions of each topic for which CreateTopics or CreatePartitions has succeeded.
   */
  #created(decoded: DecodedExchange, results: readonly Tree[]): void {
    const asked = new Map(asList(decoded.request.topics).map((row) => [row.name, row]));
    for (const { name } of results.filter((row) => row.errorCode === NONE && asked.has(row.name))) {
      const { numPartitions, assignments, count } = asked.get(name)!;
      const state = this.#state(String(name));
      if (decoded.api === 'CreatePartitions') state.requirePartitions(decoded, Number(count));
      else state.created(decoded, Math.max(1, Number(numPartitions), asList(assignments).length));
    }
  }

  /**
   * Records for each topic how many partitions a Metadata response lists, or that the node does not know it.
   */
  #described(decoded: DecodedExchange, topics: readonly Tree[]): void {
    const listed = new Map(topics.map((row) => [String(row.name), row]));
    for (const name of listsAllTopics(decoded) ? this.states.keys() : listed.keys()) {
      const { errorCode = UNKNOWN_TOPIC_OR_PARTITION, partitions } = listed.get(name) ?? {};
      if (errorCode === NONE || errorCode === UNKNOWN_TOPIC_OR_PARTITION)
        this.#state(name).described(decoded, errorCode === NONE ? asList(partitions).length : 0);
    }
  }

  #state(name: string): TopicState {
    return this.states.getOrInsertComputed(name, () => new TopicState(name));
  }
}

/** Whether the request asks for all topics. Its response then also has the topics of other cases. */
export const listsAllTopics = ({ api, version, request: { topics } }: Request): boolean =>
  topics === null || (asList(topics).length === 0 && (api !== 'Metadata' || version === 0));

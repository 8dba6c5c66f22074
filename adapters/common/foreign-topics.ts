/**
 * Finds out whether a cluster that the runner has started is empty. Cases change the settings of such a
 * cluster, and kill and wipe its nodes, so it must have no data of the user.
 *
 * Shape   a topic is empty if each of its partitions has the end offset 0. Only the topics that Metadata
 *         marks as internal, and those that the subject file names, may have records.
 * Errors  none. Whatever keeps the check from its end makes the content unknown.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { versionUpTo } from '../../conformance/driver/subject/ranges.ts';
import type { AdapterOptions } from '../../conformance/driver/subject/subject.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { errorText } from '../../spec/protocol/errors.ts';
import type { Question } from './question.ts';

const answerTimeoutMs = 20_000;
/** How long the check is repeated while the content is unknown. A new cluster may still elect its leaders. */
const repeatMs = 10_000;
const pollMs = 200;
const [listOffsetsKey, metadataKey] = [2, 3];
const latest = -1n;

export type Content =
  | { readonly kind: 'empty' }
  | { readonly kind: 'not empty'; readonly topics: readonly string[] }
  | { readonly kind: 'unknown'; readonly reason: string };

/** Sends one request to a broker, and returns the body of its response. */
type Ask = (timeoutMs: number, question: Question) => Promise<Tree>;

/** The brokers of a cluster by their ids. */
export type Brokers = ReadonlyMap<number, Ask>;

export type CheckOptions = Pick<AdapterOptions, 'internalTopics' | 'timeoutScale'>;

const empty: Content = { kind: 'empty' };
const unknown = (reason: string): Content => ({ kind: 'unknown', reason });
const unknownAfter = (error: Error): Content => unknown(error.message.replace(/\.$/, ''));

/** Returns what the cluster contains. If that stays unknown, it returns the first reason. */
export async function contentOf(
  brokers: Brokers,
  { internalTopics = [], timeoutScale = 1 }: CheckOptions,
): Promise<Content> {
  const check = new ContentCheck(brokers, internalTopics, answerTimeoutMs * Math.max(1, timeoutScale));
  const deadline = performance.now() + repeatMs * timeoutScale;
  const first = await check.ofCluster();

  let content = first;
  while (content.kind === 'unknown' && performance.now() < deadline) {
    await sleep(pollMs);
    content = await check.ofCluster();
  }
  return content.kind === 'unknown' ? first : content;
}

/** By the way in which a cluster is started, how to start an empty one. */
const emptyStarts = {
  launch:
    'Let each node keep its data in $KTCK_DATA_DIR, which is empty in a new cluster, and give it an empty store if it uses one.',
  commands: 'Give its nodes storage that only the tests use, and empty it with commands.reset.',
  adapter: 'Let cluster.start of your adapter give the nodes new, empty storage.',
};

/** Says why the cluster is refused, and what the user can do. */
export function refusalText(
  content: Exclude<Content, { kind: 'empty' }>,
  startedBy: keyof typeof emptyStarts,
): string {
  const [finding, remedy] =
    content.kind === 'unknown'
      ? [
          `ktck cannot tell whether the cluster that it has started is empty: ${content.reason}. Nothing was tested, because the tests could destroy its data.`,
          'Metadata must list all topics, and ListOffsets must return the latest offset of each partition of them.',
        ]
      : [
          `The cluster that ktck has started already has topics with data: ${someOf(content.topics)}. Nothing was tested, because the tests could destroy that data.`,
          emptyStarts[startedBy],
        ];
  return [
    harmless(finding),
    `${remedy} If your broker creates a topic for itself, mark the topic as internal, or name it under "internalTopics" in the subject file.`,
    'To test the cluster as it is, start it yourself and name it as tcp:HOST:PORT. ktck then injects no faults and changes no settings.',
  ].join('\n');
}

const someOf = (names: readonly string[]): string =>
  names.slice(0, 3).join(', ') + (names.length > 3 ? ` and ${names.length - 3} more` : '');

/** Combines the contents of the parts of a cluster. It is empty only if all of them are. */
function combined(contents: readonly Content[]): Content {
  const topics = contents.flatMap((each) => (each.kind === 'not empty' ? each.topics : []));
  if (topics.length > 0) return { kind: 'not empty', topics: [...new Set(topics)].sort() };
  return contents.find(({ kind }) => kind === 'unknown') ?? empty;
}

/** Whether the name is the stated one. A `*` at the end of that stands for any text. */
const matches = (name: string, stated: string): boolean =>
  stated.endsWith('*') ? name.startsWith(stated.slice(0, -1)) : name === stated;

class ContentCheck {
  readonly #brokers: Brokers;
  readonly #internalTopics: readonly string[];
  readonly #timeoutMs: number;

  constructor(brokers: Brokers, internalTopics: readonly string[], timeoutMs: number) {
    this.#brokers = brokers;
    this.#internalTopics = internalTopics;
    this.#timeoutMs = timeoutMs;
  }

  /** Asks every broker, because one that has just started may not know all topics yet. */
  async ofCluster(): Promise<Content> {
    if (this.#brokers.size === 0) return unknown('it has no broker');
    const views = [...this.#brokers.values()].map((broker) => this.#ofTopicsAt(broker).catch(unknownAfter));
    return combined(await Promise.all(views));
  }

  /** Returns the content of the topics that this broker lists. */
  async #ofTopicsAt(broker: Ask): Promise<Content> {
    const { apiKeys } = await broker(this.#timeoutMs, { api: 'ApiVersions', version: 0, body: {} });
    const version = versionOf(apiKeys as readonly Tree[], metadataKey, 9);
    if (version === undefined) return unknown('it does not offer Metadata');

    // Version 0 has no null: there an empty list means all topics.
    const body = { topics: version > 0 ? null : [] };
    const metadata = await broker(this.#timeoutMs, { api: 'Metadata', version, body });
    if (metadata.errorCode) return unknown(`Metadata returns ${errorText(Number(metadata.errorCode))}`);
    const topics = (metadata.topics as readonly Tree[]).filter(
      ({ name, isInternal }) =>
        !isInternal && !this.#internalTopics.some((each) => matches(String(name), each)),
    );

    const offsetsVersion = versionOf(apiKeys as readonly Tree[], listOffsetsKey, 5);
    const contents: Content[] = [];
    for (const topic of topics) contents.push(await this.#ofTopic(topic, broker, offsetsVersion));
    return combined(contents);
  }

  /** Asks the leaders of a topic, which `broker` has described, for its end offsets. */
  async #ofTopic(topic: Tree, broker: Ask, version: number | undefined): Promise<Content> {
    const name = String(topic.name);
    const partitions = topic.partitions as readonly Tree[];
    if (topic.errorCode) return unknown(`Metadata returns ${errorText(Number(topic.errorCode))} for ${name}`);
    if (partitions.length === 0) return unknown(`Metadata lists no partition of ${name}`);
    if (version === undefined) return unknown(`it has the topic ${name}, and does not offer ListOffsets`);

    const contents: Content[] = [];
    for (const [leaderId, led] of Map.groupBy(partitions, ({ leaderId }) => Number(leaderId))) {
      const indexes = led.map(({ partitionIndex }) => Number(partitionIndex));
      // A cluster behind one address names a leader that is none of its nodes.
      const leader = this.#brokers.get(leaderId) ?? broker;
      if (leaderId < 0) contents.push(unknown(`${name}-${indexes[0]} has no leader`));
      else contents.push(await this.#ofPartitions(leader, version, name, indexes));
    }
    return combined(contents);
  }

  async #ofPartitions(
    leader: Ask,
    version: number,
    name: string,
    indexes: readonly number[],
  ): Promise<Content> {
    const partitions = indexes.map((partitionIndex) => ({ partitionIndex, timestamp: latest }));
    const body = { replicaId: -1, topics: [{ name, partitions }] };
    const response = await leader(this.#timeoutMs, { api: 'ListOffsets', version, body });

    const topic = (response.topics as readonly Tree[]).find((each) => each.name === name);
    const rows = (topic?.partitions ?? []) as readonly Tree[];
    const rowOf = (index: number): Tree | undefined => rows.find((row) => row.partitionIndex === index);
    return combined(indexes.map((index) => contentByOffset(name, index, rowOf(index), version)));
  }
}

/** Returns the offered version of an API that is nearest to the preferred one, if there is any. */
function versionOf(apiKeys: readonly Tree[], key: number, preferred: number): number | undefined {
  const offered = apiKeys.find(({ apiKey }) => apiKey === key);
  const range = { min: Number(offered?.minVersion), max: Number(offered?.maxVersion) };
  return range.max >= 0 ? versionUpTo(range, preferred) : undefined;
}

/** Returns the content of a partition by its entry in a ListOffsets response. */
function contentByOffset(topic: string, index: number, row: Tree | undefined, version: number): Content {
  const partition = `${topic}-${index}`;
  if (row?.errorCode)
    return unknown(`ListOffsets returns ${errorText(Number(row.errorCode))} for ${partition}`);

  const endOffset = Number(version === 0 ? (row?.oldStyleOffsets as readonly bigint[])?.[0] : row?.offset);
  if (endOffset > 0) return { kind: 'not empty', topics: [topic] };
  return endOffset === 0 ? empty : unknown(`ListOffsets returns no offset for ${partition}`);
}

/**
 * Finds requests that would cost far more than their size: a few bytes can name a large group again, or one
 * more partition of a topic with a long name.
 *
 * Shape   a pure check of the decoded body, in time proportional to its number of elements. Chapter 02 states
 *         the limits.
 * Units   characters of texts; counts of entries.
 * Source  OURS: Apache Kafka answers such requests as far as its memory goes.
 */
import { BROKER } from '../../core/config/resource.ts';
import type { Messages } from '../../core/protocol/codec.ts';

/** How often a request may ask for the description of one thing. */
const MOST_REPEATS = 16;
/** Any name is a valid group with settings, so distinct names also make a large response. */
const MOST_CONFIG_RESOURCES = 100_000;
/**
 * The size of a request if each entry had its own copy of the enclosing names, as keys and stored records do.
 */
const MOST_EXPANDED_CHARACTERS = 128 * 1024 * 1024;
/** V8 hashes longer texts by their length alone, so a set of them takes quadratic time. */
const LONG_TEXT_CHARACTERS = 16_000;
const MOST_LONG_TEXTS = 1_000;
/** A request up to this size is within the limits on texts. */
const SMALL_FRAME_BYTES = 8_192;

type Named = { readonly [Api in string]: (body: never) => Iterable<string> };

interface TopicWithPartitions {
  readonly name: string;
  readonly topicId?: string;
  readonly partitionIndexes: readonly number[];
}

/** Yields a key for each listed partition. Equal keys mean the same partition and owner. */
function* partitionsIn(topics: readonly TopicWithPartitions[] | null, owner = 0): Iterable<string> {
  const numbers = new Map<string, number>(); // Keys stay short with long names.
  for (const { name, topicId = '', partitionIndexes } of topics ?? []) {
    const topic = numbers.get(topicId + name) ?? numbers.size;
    numbers.set(topicId + name, topic);
    for (const partition of partitionIndexes) yield `${owner} ${topic} ${partition}`;
  }
}

/** What a request asks to describe, for the APIs that answer a repeated entry again. */
const described: Named = {
  ConsumerGroupDescribe: ({ groupIds }: Messages['ConsumerGroupDescribeRequest']) => groupIds,
  DescribeGroups: ({ groups }: Messages['DescribeGroupsRequest']) => groups,
  DescribeTransactions: ({ transactionalIds }: Messages['DescribeTransactionsRequest']) => transactionalIds,
  DescribeProducers: ({ topics }: Messages['DescribeProducersRequest']) => partitionsIn(topics),
  /** "1" and "01" are the same broker. */
  DescribeConfigs: ({ resources }: Messages['DescribeConfigsRequest']) =>
    resources.map(({ resourceType: type, resourceName: name }) =>
      type === BROKER ? `${type} ${Number.parseInt(name, 10)}` : `${type} ${name}`,
    ),
  *OffsetFetch({ topics, groups }: Messages['OffsetFetchRequest']) {
    yield* partitionsIn(topics);
    for (const [at, group] of groups.entries()) {
      yield `group ${group.groupId}`;
      yield* partitionsIn(group.topics, at);
    }
  },
};

/** Whether a request has too much text or too many config resources, or repeats an entry too often. */
export function exceedsLimits(api: string, body: unknown, frameBytes: number): boolean {
  if (frameBytes > SMALL_FRAME_BYTES && hasTooMuchText(body)) return true;

  const hasTooManyResources =
    api === 'DescribeConfigs' &&
    (body as Messages['DescribeConfigsRequest']).resources.length > MOST_CONFIG_RESOURCES;
  if (hasTooManyResources) return true;

  const names = described[api]?.(body as never);
  return names !== undefined && isRepeatedTooOften(names);
}

function isRepeatedTooOften(names: Iterable<string>): boolean {
  const counts = new Map<string, number>();
  for (const name of names) {
    const count = (counts.get(name) ?? 0) + 1;
    if (count > MOST_REPEATS) return true;
    counts.set(name, count);
  }
  return false;
}

interface Texts {
  expandedCharacters: number;
  longTexts: number;
}

function hasTooMuchText(body: unknown): boolean {
  const texts = { expandedCharacters: 0, longTexts: 0 };
  countTexts(body, 0, texts);
  return texts.expandedCharacters > MOST_EXPANDED_CHARACTERS || texts.longTexts > MOST_LONG_TEXTS;
}

/**
 * Adds the long texts and the expanded size of a value to `texts`. Each element of an array counts the texts
 * of the structs around it, which have `above` characters.
 */
function countTexts(value: unknown, above: number, texts: Texts): void {
  if (typeof value === 'string' && value.length >= LONG_TEXT_CHARACTERS) texts.longTexts++;
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return;
  if (Array.isArray(value)) {
    texts.expandedCharacters += above * value.length;
    for (const element of value) countTexts(element, above, texts);
    return;
  }
  const fields = Object.values(value);
  let own = above;
  for (const field of fields) if (typeof field === 'string') own += field.length;
  for (const field of fields) countTexts(field, own, texts);
}

/**
 * The option `topics` of `startCluster`: its check, and the creation of the topics once the brokers run.
 *
 * Errors  `StartRefused` that names the topic. The broker judges names, counts and settings, as for any
 *         client.
 */
import { inspect } from 'node:util';
import { errorCodes, errorName } from '../../../../spec/protocol/errors.ts';
import { unknownOption } from '../../../../spec/protocol/similar-name.ts';
import { type AskedNode, askNode, untilAll } from './ask-node.ts';
import { StartRefused } from './start-refused.ts';
import type { TopicOption } from './started-cluster.ts';

const BROKER_DEFAULT = -1;
const TIMEOUT_MS = 30_000;
/** What the fields of CreateTopics can hold. */
const LARGEST = { partitions: 2 ** 31 - 1, replicationFactor: 2 ** 15 - 1 };
const LONGEST_NAME = 249;

function refuse(sentence: string): never {
  throw new StartRefused('config', sentence);
}

export function checkedTopics(topics: readonly (string | TopicOption)[] = []): TopicOption[] {
  if (!Array.isArray(topics))
    refuse("The option topics must be a list, such as ['orders', { name: 'payments', partitions: 3 }].");
  return Array.from(topics, (given) => checkedTopic(typeof given === 'string' ? { name: given } : given));
}

function checkedTopic(topic: TopicOption): TopicOption {
  if (typeof topic !== 'object' || topic === null)
    refuse(`A topic must be a name or an object with a name, not ${inspect(topic)}.`);
  const unknown = unknownOption('A topic', topic, ['name', 'partitions', 'replicationFactor', 'config']);
  if (unknown !== undefined) refuse(unknown);
  const { name, config = {} } = topic;
  if (typeof name !== 'string' || name.length > LONGEST_NAME)
    refuse(`A topic name must be a string of at most ${LONGEST_NAME} characters, not ${inspect(name)}.`);
  for (const field of ['partitions', 'replicationFactor'] as const) {
    const count = topic[field];
    if (count !== undefined && !(Number.isInteger(count) && count >= 1 && count <= LARGEST[field]))
      refuse(`${field} of the topic ${name} must be from 1 to ${LARGEST[field]}, not ${inspect(count)}.`);
  }
  if (typeof config !== 'object' || config === null || Symbol.iterator in config)
    refuse(`config of the topic ${name} must be a plain object with values by name.`);
  return topic;
}

/**
 * Resolves when every broker knows the topics and their leaders. A topic that the directory has already stays
 * as it is.
 */
export async function createTopics(
  brokers: readonly AskedNode[],
  topics: readonly TopicOption[],
): Promise<void> {
  if (topics.length === 0) return;
  const answer = await askNode(brokers[0]!, 'CreateTopics', 7, {
    topics: topics.map(({ name, partitions, replicationFactor, config = {} }) => ({
      name,
      numPartitions: partitions ?? BROKER_DEFAULT,
      replicationFactor: replicationFactor ?? BROKER_DEFAULT,
      configs: Object.entries(config).map(([setting, value]) => ({ name: setting, value: String(value) })),
    })),
    timeoutMs: TIMEOUT_MS,
  });
  if (answer === undefined)
    throw new StartRefused('unavailable', 'The broker did not respond to CreateTopics.');
  for (const { name, errorCode, errorMessage } of answer.topics)
    if (errorCode !== errorCodes.NONE && errorCode !== errorCodes.TOPIC_ALREADY_EXISTS)
      refuse(`The topic ${inspect(name)} was refused: ${errorMessage ?? errorName(errorCode)}`);
  const asked = { topics: topics.map(({ name }) => ({ name })), allowAutoTopicCreation: false };
  await untilAll(brokers, 'topics', async (broker) =>
    (await askNode(broker, 'Metadata', 12, asked))?.topics.every(
      ({ errorCode, partitions }) =>
        errorCode === errorCodes.NONE && partitions.every(({ leaderId }) => leaderId >= 0),
    ),
  );
}

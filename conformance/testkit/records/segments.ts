/**
 * Topics with small segments, so that a few records fill several of them.
 *
 * Units   bytes.
 * Source  KIP-1030: from 4.0 on `segment.bytes` must be at least 1 MiB. Smaller sizes need
 *         `internal.segment.bytes`, which earlier releases and other products do not know.
 */
import { INVALID_REPLICATION_FACTOR, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CreateTopicsRequest } from '../../../spec/protocol/generated/message-types.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, TopicOptions } from '../../driver/client/client.ts';
import { regularSegmentBytes } from '../../driver/topics/topic-settings.ts';

type Configs = Readonly<Record<string, string>>;

/**
 * The topic setting for segments of this size, or `undefined` if the subject rejects or raises it. It creates
 * no topic.
 */
export async function segmentSetting(
  client: Client,
  name: string,
  segmentBytes: number,
): Promise<Configs | undefined> {
  const isRaised = client.preconditions.learnt.hasLargeSegments && segmentBytes < regularSegmentBytes;
  if (isRaised || !client.versions('CreateTopics')) return undefined;
  for (const key of ['segment.bytes', 'internal.segment.bytes']) {
    const value = String(segmentBytes);
    // A cluster that has just started answers INVALID_REPLICATION_FACTOR while all of its brokers are fenced.
    const validate = () => errorOfValidation(client, name, { name: key, value });
    const code = await client.within(
      4_900,
      validate,
      (errorCode) => errorCode !== INVALID_REPLICATION_FACTOR,
    );
    if (code === NONE) return { [key]: value };
  }
  return undefined;
}

/** Validates a topic with this setting without creating it, and returns the error code. */
export async function errorOfValidation(
  client: Client,
  name: string,
  config: CreateTopicsRequest.CreatableTopicConfig,
): Promise<number | undefined> {
  const answer = await client.call('CreateTopics', client.version('CreateTopics', 4), {
    topics: [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [config] }],
    timeoutMs: 30_000,
    validateOnly: true,
  });
  return answer.topics[0]?.errorCode;
}

/**
 * Creates a topic with small segments, so that a few records fill several of them, and returns their size. If
 * the subject refuses `wantedBytes`, it asks for 1 MiB. If it refuses that too, only a topic with a
 * `cleanup.policy` ends the case.
 */
export async function createInSeveralSegments(
  { client, topicName }: Pick<CaseContext, 'client' | 'topicName'>,
  name: string,
  wantedBytes: number,
  options: TopicOptions = {},
): Promise<number> {
  // Under another name, because a broker that ignores validate_only creates the topic.
  const small = await segmentSetting(client, topicName(`probe-${name.slice(-12)}`), wantedBytes);
  const setting = small ?? { 'segment.bytes': String(regularSegmentBytes) };
  const kind = options.configs?.['cleanup.policy'] ? 'configs' : 'optionalConfigs';
  await client.createTopic(name, { ...options, [kind]: { ...options[kind], ...setting } });
  return small === undefined ? regularSegmentBytes : wantedBytes;
}

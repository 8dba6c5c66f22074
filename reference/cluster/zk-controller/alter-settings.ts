/**
 * AlterConfigs and IncrementalAlterConfigs in ZooKeeper mode, for one topic or broker.
 *
 * Shape   steps. Any broker carries them out for topics; settings of a broker go to this broker, which has
 *         checked them.
 * Errors  INVALID_REQUEST, INVALID_TOPIC_EXCEPTION, UNKNOWN_TOPIC_OR_PARTITION for the topic, INVALID_CONFIG
 *         for its settings, and for a password.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/ZkAdminManager.scala#alterConfigs,
 *         #incrementalAlterConfigs
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { changedSettings, DELETE, type ResourceChange } from '../../core/config/change-config.ts';
import { isConfigError } from '../../core/config/config-value.ts';
import { isPassword } from '../../core/config/definitions.ts';
import { TOPIC } from '../../core/config/resource.ts';
import { type ApiError, apiError } from '../../core/protocol/api-error.ts';
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { DEFAULT_ENTITY, topicPath } from '../../zookeeper/znodes/paths.ts';
import { checkSettings } from '../controller/record-bounds.ts';
import type { TopicConfigs } from '../controller/topic-configs.ts';
import { checkTopicName } from '../metadata/topic-name.ts';
import { ask, type Steps } from './steps.ts';
import { changeSettings, type SettingsChange } from './write-settings.ts';

const DONE = apiError(errorCodes.NONE, null);

/**
 * Validates a change of the settings of one topic or broker, and writes it to ZooKeeper unless `validateOnly`
 * is set. The result has the code NONE on success.
 */
export function* alterSettings(
  configs: TopicConfigs,
  change: ResourceChange,
  validateOnly: boolean,
): Steps<ApiError> {
  const isTopic = change.type === TOPIC;
  const type = isTopic ? 'topics' : 'brokers';
  const name = !isTopic && change.name === '' ? DEFAULT_ENTITY : change.name;
  const unknown = isTopic ? yield* checkTopic(name) : undefined;
  if (unknown !== undefined) return unknown;

  const decide: SettingsChange = (before) => {
    const settings = changedSettings(before, change, configs.release);
    if (isConfigError(settings)) return apiError(settings.error, settings.message);
    const invalid = isTopic ? configs.check(settings, before) : undefined;
    if (invalid !== undefined) return apiError(errorCodes.INVALID_CONFIG, invalid);
    const error = checkSettings(settings);
    if (error !== undefined || validateOnly) return error;
    return checkPassword(change, configs.release) ?? settings;
  };
  return (yield* changeSettings(type, name, decide)) ?? DONE;
}

/**
 * Returns INVALID_CONFIG if the change sets a password. Every client of ZooKeeper can read the settings.
 * OURS: with `password.encoder.secret` Kafka stores passwords encrypted.
 * @requirement CFG-046
 */
function checkPassword({ changes }: ResourceChange, release: TopicConfigs['release']): ApiError | undefined {
  const password = changes.find(({ name, operation }) => operation !== DELETE && isPassword(name, release));
  const reason = 'this broker does not store passwords in ZooKeeper. Set it in the properties file';
  return password && apiError(errorCodes.INVALID_CONFIG, `Cannot update ${password.name}: ${reason}.`);
}

/** Returns an error if the topic name is invalid, or the topic has no znode. */
function* checkTopic(name: string): Steps<ApiError | undefined> {
  if (name === '') return apiError(errorCodes.INVALID_REQUEST, 'Default topic resources are not allowed.');
  const reason = checkTopicName(name);
  if (reason !== undefined)
    return apiError(errorCodes.INVALID_TOPIC_EXCEPTION, `Topic name is invalid: ${reason}`);
  const topic = yield* ask({ op: 'exists', path: topicPath(name) });
  if (!isZkFailure(topic)) return undefined;
  return apiError(errorCodes.UNKNOWN_TOPIC_OR_PARTITION, `The topic '${name}' does not exist.`);
}

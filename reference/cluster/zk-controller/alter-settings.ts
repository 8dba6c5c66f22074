/**
 * AlterConfigs and IncrementalAlterConfigs in ZooKeeper mode, for one topic or broker.
 *
 * Shape   steps. Any broker carries them out for topics; settings of a broker go to this broker, which has checked them.
 * Errors  42, 17, 3 for the topic, 40 for its settings.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/ZkAdminManager.scala#alterConfigs, #incrementalAlterConfigs
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { changedSettings, type ResourceChange } from '../../core/config/change-config.ts';
import { isConfigError } from '../../core/config/config-value.ts';
import { TOPIC } from '../../core/config/resource.ts';
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { DEFAULT_ENTITY, topicPath } from '../../zookeeper/znodes/paths.ts';
import type { TopicConfigs } from '../controller/topic-configs.ts';
import { type TopicFault, topicFault } from '../controller/topic-fault.ts';
import { topicNameFault } from '../metadata/topic-name.ts';
import { ask, type Steps } from './steps.ts';
import { notifyOfSettings, readSettings, writeSettings } from './write-settings.ts';

const DONE = topicFault(errorCodes.NONE, null);

export function* alterSettings(
  configs: TopicConfigs,
  change: ResourceChange,
  validateOnly: boolean,
): Steps<TopicFault> {
  const isTopic = change.type === TOPIC;
  const type = isTopic ? 'topics' : 'brokers';
  const name = !isTopic && change.name === '' ? DEFAULT_ENTITY : change.name;
  const unknown = isTopic ? yield* topicFaultOf(name) : undefined;
  if (unknown !== undefined) return unknown;
  const before = yield* readSettings(type, name);
  const settings = changedSettings(before, change, configs.release);
  if (isConfigError(settings)) return topicFault(settings.error, settings.message);
  const fault = isTopic ? configs.fault(settings, before) : undefined;
  if (fault !== undefined) return topicFault(errorCodes.INVALID_CONFIG, fault);
  if (validateOnly) return DONE;
  const unwritten = yield* writeSettings(type, name, settings);
  if (unwritten !== undefined) return unwritten;
  yield* notifyOfSettings(type, name);
  return DONE;
}

function* topicFaultOf(name: string): Steps<TopicFault | undefined> {
  if (name === '') return topicFault(errorCodes.INVALID_REQUEST, 'Default topic resources are not allowed.');
  const reason = topicNameFault(name);
  if (reason !== undefined)
    return topicFault(errorCodes.INVALID_TOPIC_EXCEPTION, `Topic name is invalid: ${reason}`);
  const topic = yield* ask({ op: 'exists', path: topicPath(name) });
  if (!isZkFailure(topic)) return undefined;
  return topicFault(errorCodes.UNKNOWN_TOPIC_OR_PARTITION, `The topic '${name}' does not exist.`);
}

/**
 * Decides AlterConfigs and IncrementalAlterConfigs. The changes of one resource are applied atomically.
 *
 * Shape   a pure function of the command and the image. The broker that received the request has already
 *         validated its form and the broker settings.
 * Errors  each resource has its own: INVALID_CONFIG for values, INVALID_REQUEST and INVALID_TOPIC_EXCEPTION
 *         for names, UNKNOWN_TOPIC_OR_PARTITION for a topic that does not exist; RECORD_LIST_TOO_LARGE for
 *         more than a batch of the metadata log holds.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ConfigurationControlManager.java,
 *         core/src/main/scala/kafka/server/ControllerConfigurationValidator.scala; messages as Apache
 *         Kafka 4.3.1 answers
 */

import { changedSettings, type ResourceChange } from '../../core/config/change-config.ts';
import { isConfigError } from '../../core/config/config-value.ts';
import { GROUP_RESOURCE } from '../../core/config/group-config.ts';
import { isRefusedAsChange } from '../../core/config/unserved-settings.ts';
import { type ApiError, apiError, isApiError } from '../../core/protocol/api-error.ts';
import type { AlterConfigsCommand, AlteredResource } from '../metadata/admin.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { BROKER_RESOURCE, type MetadataRecord, TOPIC_RESOURCE } from '../metadata/records.ts';
import { checkTopicName } from '../metadata/topic-name.ts';
import { checkMinIsr, clearElrRecords, keptCandidateRecords } from './min-isr-changes.ts';
import { checkBatchSize, checkSettings } from './record-bounds.ts';
import type { TopicConfigs } from './topic-configs.ts';

export interface AlterConfigsDecision {
  readonly results: readonly AlteredResource[];
  readonly records: readonly MetadataRecord[];
}

/**
 * Returns a result for each resource, and the records of the valid changes unless the command only validates.
 * All changes fail if their records do not fit into one batch.
 */
export function decideAlterConfigs(
  { resources, validateOnly }: AlterConfigsCommand,
  image: MetadataImage,
  configs: TopicConfigs,
): AlterConfigsDecision {
  const results: AlteredResource[] = [];
  const records: MetadataRecord[] = [];
  for (const resource of resources) {
    const decided = decideResource(resource, image, configs);
    if (isApiError(decided))
      results.push(decided); // CFG-013
    else {
      results.push({ errorCode: 0, errorMessage: null });
      for (const record of decided) records.push(record);
    }
  }

  for (const record of keptCandidateRecords(records, image, configs)) records.push(record);
  const excess = checkBatchSize(records);
  if (excess !== undefined)
    return { results: results.map((result) => (result.errorCode === 0 ? excess : result)), records: [] };
  return { results, records: validateOnly ? [] : records }; // CFG-010
}

/**
 * Validates the changes of one resource, and returns their records or the first error. A change of
 * min.insync.replicas also gets the record that clears the eligible leaders.
 */
function decideResource(
  resource: ResourceChange,
  image: MetadataImage,
  configs: TopicConfigs,
): readonly MetadataRecord[] | ApiError {
  const current = image.configOf(resource.type, resource.name);
  const next = changedSettings(current, resource, configs.release);
  if (isConfigError(next)) return apiError(next.error, next.message);

  const ofGroup = resource.type === GROUP_RESOURCE ? configs.checkGroup?.(resource.name, next) : undefined;
  if (ofGroup !== undefined) return apiError(ofGroup.error, ofGroup.message);
  const ofTopic =
    resource.type === TOPIC_RESOURCE ? checkTopic(resource.name, next, image, configs) : undefined;
  const error = ofTopic ?? checkServed(resource) ?? checkSettings(next);
  if (error !== undefined) return error; // CFG-003

  const records = recordsOf(resource, current, next);
  return checkMinIsr(records, image) ?? [...records, ...clearElrRecords(records, image)]; // ELE-017, ELE-018
}

/**
 * Returns INVALID_CONFIG if the change gives a value to a broker setting that the reference does not support.
 */
function checkServed({ type, changes }: ResourceChange): ApiError | undefined {
  const refused = changes.find(({ name, value }) => isRefusedAsChange(name) && value?.trim());
  return type === BROKER_RESOURCE && refused ? apiError(40, `${refused.name} is not supported.`) : undefined;
}

/** Checks the name, the values and the existence of the topic, and returns the first error. */
function checkTopic(
  name: string,
  settings: ReadonlyMap<string, string>,
  image: MetadataImage,
  configs: TopicConfigs,
): ApiError | undefined {
  if (name === '') return apiError(42, 'Default topic resources are not allowed.'); // CFG-004
  const nameError = checkTopicName(name);
  if (nameError !== undefined) return apiError(17, `Topic name is invalid: ${nameError}`); // CFG-004
  const configError = configs.check(settings, image.topicConfig(name));
  if (configError !== undefined) return apiError(40, configError); // CFG-011, CFG-047
  if (!image.topics.has(name)) return apiError(3, `The topic '${name}' does not exist.`); // CFG-004
  return undefined;
}

/**
 * The ConfigRecords for the values that change. For a broker they include unchanged ones, which makes it
 * reload its files (KAFKA-14136).
 */
function recordsOf(
  { type, name: resourceName, changes }: ResourceChange,
  current: ReadonlyMap<string, string>,
  next: ReadonlyMap<string, string>,
): MetadataRecord[] {
  const named = changes.map(({ name }) => name);
  const dropped = [...current.keys()].filter((name) => !next.has(name) && !named.includes(name));
  return [...named, ...dropped].flatMap((name): MetadataRecord[] => {
    const value = next.get(name) ?? null;
    if (value === (current.get(name) ?? null) && type !== BROKER_RESOURCE) return []; // CFG-026
    return [{ type: 'ConfigRecord', version: 0, value: { resourceType: type, resourceName, name, value } }];
  });
}

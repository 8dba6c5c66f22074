/**
 * Topic configurations for the controller and the replicas.
 *
 * Shape   adapters over `core/config` that read the current configuration of the broker.
 * Units   as the names of the configurations say.
 * Errors  an error is a message of Kafka. An invalid stored setting is ignored with a warning.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/metadata/KafkaConfigSchema.java
 */

import type { TopicConfigs } from '../../cluster/controller/topic-configs.ts';
import type { TopicConfigValue } from '../../cluster/metadata/admin.ts';
import { isInternalTopic } from '../../cluster/metadata/topic-name.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { isConfigError } from '../../core/config/config-value.ts';
import { checkGroupSettings } from '../../core/config/group-config.ts';
import { hasRemoteTier } from '../../core/config/remote-settings.ts';
import { SOURCE_NUMBERS } from '../../core/config/resource.ts';
import { checkDisabling } from '../../core/config/tiered-topic.ts';
import {
  type LogConfig,
  parseTopicConfig,
  storedTopicConfig,
  storedValue,
  topicConfigEntries,
  validSettings,
} from '../../core/config/topic-config.ts';
import { REMOTE_METADATA_TOPIC } from '../../partitions/remote-metadata/metadata-topic.ts';

export function topicConfigs(broker: () => BrokerConfig, { isZooKeeperMode = false } = {}): TopicConfigs {
  return {
    get release() {
      return broker().layers.release;
    },
    check(overrides, before = new Map()) {
      const parsed = parseTopicConfig(Object.fromEntries(overrides), broker());
      if (isConfigError(parsed)) return parsed.message;
      const wasTiered =
        hasRemoteTier(broker()) && storedValue(before, 'remote.storage.enable', broker()) === true;
      return checkDisabling(wasTiered, parsed, isZooKeeperMode);
    },
    checkGroup: (groupId, settings) => checkGroupSettings(groupId, settings, broker()),
    valueOf: (overrides, name) => storedValue(overrides, name, broker()) ?? broker().value(name),
    describe(overrides) {
      const entries = topicConfigEntries(Object.fromEntries(overrides), broker()).map(
        ({ name, value, source }): TopicConfigValue => described(name, value, SOURCE_NUMBERS[source]),
      );
      // An internal configuration is shown only where the topic sets it.
      const shown = new Set(entries.map(({ name }) => name));
      const internal = [...overrides].filter(([name]) => !shown.has(name));
      return [
        ...entries,
        ...internal.map(([name, value]) => described(name, value, SOURCE_NUMBERS.topic)),
      ].sort((a, b) => (a.name < b.name ? -1 : 1));
    },
  };
}

const described = (name: string, value: string | null, configSource: number): TopicConfigValue => ({
  name,
  value,
  readOnly: false,
  configSource,
  isSensitive: false,
});

/** The configuration of the logs of a topic. @requirement CFG-032 */
export function logConfig(
  overrides: ReadonlyMap<string, string>,
  broker: BrokerConfig,
  topic = '',
): LogConfig {
  const valid = validSettings(overrides, broker, (name, reason) =>
    broker.layers.warn?.(`The stored setting ${name} of topic ${topic} is ignored: ${reason}`),
  );
  const config = storedTopicConfig(valid, broker);
  if (topic === REMOTE_METADATA_TOPIC) {
    // OURS: local segments are deleted because of these records. Neither a power failure nor
    // log.retention.bytes may take them.
    const retentionBytes = valid.has('retention.bytes') ? config.retentionBytes : -1;
    return { ...config, tiered: false, flushMessages: 1, retentionBytes };
  }
  // Coordinators load their topics from the disk.
  return config.tiered && isInternalTopic(topic) ? { ...config, tiered: false } : config;
}

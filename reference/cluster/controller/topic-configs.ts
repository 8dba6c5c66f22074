/**
 * The controller's interface to topic configurations: validates overrides, and describes the configuration of
 * a new topic.
 *
 * Shape   an interface; the server fills it from `core/config`.
 * Errors  `check` returns Kafka's error message; the controller adds the code INVALID_CONFIG.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ConfigurationControlManager.java
 */
import type { ReleaseName } from '../../../spec/protocol/api-keys.ts';
import type { ConfigError, ConfigValue } from '../../core/config/config-value.ts';
import type { TopicConfigValue } from '../metadata/admin.ts';

export interface TopicConfigs {
  /** The release whose definitions apply; 4.3.1 by default. */
  readonly release?: ReleaseName | undefined;
  /** Why these overrides are not valid together, or cannot follow those `before`; else `undefined`. */
  check(overrides: ReadonlyMap<string, string>, before?: ReadonlyMap<string, string>): string | undefined;
  /** Why a group cannot have these settings, or `undefined`. */
  checkGroup?(groupId: string, settings: ReadonlyMap<string, string>): ConfigError | undefined;
  /**
   * The parsed value in force for a topic with these overrides, of a setting that has one name for topics and
   * brokers.
   */
  readonly valueOf: (overrides: ReadonlyMap<string, string>, name: string) => ConfigValue;
  /** The whole configuration of a topic with these overrides, sorted by name. */
  describe(overrides: ReadonlyMap<string, string>): TopicConfigValue[];
}

/** The defaults for new topics in the node's configuration. */
export interface TopicDefaults {
  /** `num.partitions` */
  readonly numPartitions: number;
  /** `default.replication.factor` */
  readonly replicationFactor: number;
}

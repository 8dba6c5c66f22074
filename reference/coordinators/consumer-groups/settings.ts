/** The settings that decide about consumer groups. */
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import { GROUP_VERSION } from '../../cluster/metadata/metadata-version.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { GROUP_RESOURCE, groupNumber } from '../../core/config/group-config.ts';
import { ASSIGNORS } from './assignors.ts';

const CLASS_NAME = /^org\.apache\.kafka\.coordinator\.group\.assignor\.(\w+)Assignor$/;

const listOf = (config: BrokerConfig, name: string): readonly string[] => {
  const value = config.value(name);
  return Array.isArray(value) ? value : [];
};

/** Members may use the consumer protocol. @requirement CGP-018 */
export const isConsumerProtocolEnabled = (config: BrokerConfig, image: MetadataImage): boolean =>
  (image.features.get(GROUP_VERSION) ?? 0) > 0 &&
  listOf(config, 'group.coordinator.rebalance.protocols').includes('consumer');

const namedAssignors = (config: BrokerConfig): readonly string[] =>
  listOf(config, 'group.consumer.assignors').map((name) =>
    name.replace(CLASS_NAME, (_, short: string) => short.toLowerCase()),
  );

/** The assignors of this broker; the first is for members that ask for none. @requirement CGP-050 */
export function offeredAssignors(config: BrokerConfig): readonly string[] {
  const known = namedAssignors(config).filter((name) => ASSIGNORS.has(name));
  return known.length > 0 ? known : [...ASSIGNORS.keys()];
}

/** OURS: classes that are not Apache Kafka's own are left out, because they need a JVM. */
export function warnOfUnknownAssignors(config: BrokerConfig): void {
  const unknown = namedAssignors(config).filter((name) => !ASSIGNORS.has(name));
  if (unknown.length === 0) return;
  const offered = offeredAssignors(config).join(', ');
  config.layers.warn?.(
    `group.consumer.assignors: the reference lacks ${unknown.join(', ')}, and offers ${offered}`,
  );
}

/**
 * Whether a group with members may change from one protocol to the other while it works. @requirement CGP-049
 */
export function allowsMigration(config: BrokerConfig, to: 'consumer' | 'classic'): boolean {
  const policy = config.text('group.consumer.migration.policy')?.toLowerCase();
  return policy === 'bidirectional' || policy === (to === 'consumer' ? 'upgrade' : 'downgrade');
}

type GroupSetting = `consumer.${'session.timeout' | 'heartbeat.interval' | 'assignment.interval'}.ms`;

/**
 * The setting of the group, or else that of the broker. Apache Kafka 3.9 has no assignment
 * interval. @requirement CGP-020
 */
export const settingOf = (
  groupId: string,
  name: GroupSetting,
  config: BrokerConfig,
  image: MetadataImage,
): number =>
  config.definition(`group.${name}`) === undefined
    ? 0
    : groupNumber(name, image.configOf(GROUP_RESOURCE, groupId), config);

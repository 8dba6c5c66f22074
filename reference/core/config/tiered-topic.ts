/**
 * Which settings a topic may have together with tiered storage, and how it may leave it.
 *
 * Shape   pure functions of the values in force.
 * Units   milliseconds and bytes. A retention of −1 has no limit; a local retention of −2 is the total one.
 * Errors  an error is a message; the controller returns it with INVALID_CONFIG.
 * Source  kafka 4.3.1, 3.9.2:
 *         storage/src/main/java/org/apache/kafka/storage/internals/log/LogConfig.java#validateTopicLogConfigValues;
 *         KIP-405, KIP-950
 */
import type { BrokerConfig } from './broker-values.ts';
import type { ConfigValue } from './config-value.ts';
import { hasRemoteTier } from './remote-settings.ts';

type Values = ReadonlyMap<string, ConfigValue>;

export const AS_TOTAL_RETENTION = -2;
const RETENTIONS = ['retention.bytes', 'retention.ms'];

/** Why a topic cannot have these values, or `undefined`. */
export function checkTieredTopic(values: Values, broker: BrokerConfig): string | undefined {
  if (values.get('remote.storage.enable') !== true) return undefined;
  // TIR-005
  if (!hasRemoteTier(broker))
    return 'Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage.';
  const policies = values.get('cleanup.policy') as readonly string[];
  // TIR-001
  if (policies.includes('compact')) return 'Remote log storage is unsupported for the compacted topics';
  const isCopyDisabled = values.get('remote.log.copy.disable') === true;
  for (const name of RETENTIONS) {
    const [local, total] = [Number(values.get(`local.${name}`)), Number(values.get(name))];
    const error = checkLocalRetention(`local.${name}`, local, name, total);
    if (error !== undefined) return error;
    // TIR-003
    if (isCopyDisabled && local !== AS_TOTAL_RETENTION && local !== total)
      return `With remote.log.copy.disable=true all segments stay local, so local.${name} must be -2 or equal to ${name}.`;
  }
  return undefined;
}

/** What a tiered topic keeps on the broker is part of what it keeps. */
export function checkLocalRetention(
  name: string,
  local: number,
  totalName: string,
  total: number,
): string | undefined {
  if (local === AS_TOTAL_RETENTION || total < 0) return undefined;
  const what = `Invalid value ${local} for configuration ${name}: Value must not be`;
  if (local === -1) return `${what} -1 as ${totalName} value is set as ${total}.`;
  return local > total ? `${what} more than ${totalName} property value: ${total}` : undefined; // TIR-002
}

/** A topic as far as turning tiering off looks at it. */
interface Tiering {
  readonly tiered: boolean;
  readonly remoteCopyDisabled: boolean;
  readonly remoteDeleteOnDisable: boolean;
}

/** Why a topic cannot go over to these values, or `undefined`. */
export function checkDisabling(
  wasTiered: boolean,
  next: Tiering,
  isZooKeeperMode: boolean,
): string | undefined {
  const isTurnedOff = wasTiered && !next.tiered;
  if (isZooKeeperMode && (isTurnedOff || next.remoteCopyDisabled || next.remoteDeleteOnDisable))
    return 'In ZooKeeper mode tiered storage cannot be turned off for a topic, and remote.log.copy.disable and remote.log.delete.on.disable cannot be set.';
  // TIR-004
  if (isTurnedOff && !next.remoteDeleteOnDisable)
    return 'Turning remote.storage.enable off deletes the remote records. Confirm that with remote.log.delete.on.disable=true, or keep them with remote.log.copy.disable=true.';
  return undefined;
}

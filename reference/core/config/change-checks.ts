/**
 * What a running broker asks of a change beyond what its file must obey: threads change in steps, and some
 * limits cannot be switched off.
 *
 * Shape   `checkChange(current, next)`: both configurations as a whole; the first error, or `undefined`.
 * Units   threads, bytes, milliseconds.
 * Errors  the messages are those of Kafka.
 * Source  kafka 4.3.1, 3.9.2: DynamicBrokerConfig.scala#DynamicThreadPool, DynamicLogConfig,
 *         DynamicRemoteLogConfig; LogCleaner#validateReconfiguration; SocketServer.scala#DataPlaneAcceptor,
 *         ConnectionQuotas
 */
import type { BrokerConfig } from './broker-values.ts';
import { checkLocalRetention } from './tiered-topic.ts';
import { storedTopicConfig } from './topic-config.ts';

/** May be at most doubled and at most halved by one change. */
const THREAD_COUNTS = [
  'num.io.threads',
  'num.network.threads',
  'num.replica.fetchers',
  'num.recovery.threads.per.data.dir',
  'background.threads',
  'remote.log.reader.threads',
  'remote.log.manager.copier.thread.pool.size',
  'remote.log.manager.expiration.thread.pool.size',
  'remote.log.manager.follower.thread.pool.size',
];

/** Why a value that changes may not become what it would be, or `undefined`. */
type Check = (current: BrokerConfig, next: BrokerConfig) => string | undefined;

const CHECKS: readonly (readonly [names: readonly string[], check: Check])[] = [
  ...THREAD_COUNTS.map((name) => [[name], threadCheck(name)] as const),
  [['log.cleaner.threads'], checkCleanerThreads],
  ...['max.connections', 'max.connection.creation.rate'].map((name) => [[name], atLeastOne(name)] as const),
  [['log.local.retention.ms', 'log.retention.ms'], checkLocalTime],
  [['log.local.retention.bytes', 'log.retention.bytes'], checkLocalSize],
];

/** Why a broker that runs with one configuration does not go over to the other, or `undefined`. */
export function checkChange(current: BrokerConfig, next: BrokerConfig): string | undefined {
  for (const [names, check] of CHECKS) {
    // What stays is not asked about: the file may say what a change may not.
    const changes = names.some(
      (name) => current.definition(name)?.dynamic !== undefined && current.value(name) !== next.value(name),
    );
    const error = changes ? check(current, next) : undefined;
    if (error !== undefined) return error;
  }
  return undefined;
}

function threadCheck(name: string): Check {
  return (before, next) => {
    const [current, wanted] = [before.number(name), next.number(name)];
    const what = `Dynamic thread count update validation failed for ${name}=${wanted}, value should`;
    if (wanted < 1) return `${what} be at least 1`;
    // CFG-025
    if (wanted > 2 * current) return `${what} not be greater than double the current value ${current}`;
    if (wanted < Math.trunc(current / 2)) return `${what} be at least half the current value ${current}`;
    return undefined;
  };
}

function atLeastOne(name: string): Check {
  return (_, next) => (next.number(name) < 1 ? `Invalid ${name} ${next.number(name)}` : undefined);
}

function checkCleanerThreads(before: BrokerConfig, next: BrokerConfig): string | undefined {
  const [current, wanted] = [before.number('log.cleaner.threads'), next.number('log.cleaner.threads')];
  if (wanted < 1) return 'Log cleaner threads should be at least 1'; // CFG-025
  if (wanted < Math.trunc(current / 2))
    return `Log cleaner threads cannot be reduced to less than half the current value ${current}`;
  if (wanted > 2 * current)
    return `Log cleaner threads cannot be increased to more than double the current value ${current}`;
  return undefined;
}

function checkLocalTime(_: BrokerConfig, next: BrokerConfig): string | undefined {
  const { retentionMs } = storedTopicConfig(new Map(), next);
  const name = 'log.local.retention.ms';
  return checkLocalRetention(name, next.number(name), 'log.retention.ms', retentionMs);
}

function checkLocalSize(_: BrokerConfig, next: BrokerConfig): string | undefined {
  const { retentionBytes } = storedTopicConfig(new Map(), next);
  const name = 'log.local.retention.bytes';
  return checkLocalRetention(name, next.number(name), 'log.retention.bytes', retentionBytes);
}

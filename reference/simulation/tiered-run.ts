/**
 * What a simulation with tiered storage has in addition: the settings of its brokers, and topics with special
 * roles.
 *
 * Units   those of Kafka's settings.
 */
import type { Random } from '../core/ports/random.ts';

type Settings = Readonly<Record<string, string>>;

/**
 * It has one in-sync replica at times, and unclean elections: it loses records, so that only its own client
 * uses it.
 */
export const UNCLEAN_TOPIC = 'clicks';

export const hasRemoteTier = (config: Settings): boolean =>
  config['remote.log.storage.system.enable'] === 'true';

/** Internal topic → the setting of its replication factor. */
export const REPLICATION_FACTORS: Settings = {
  __remote_log_metadata: 'rlmm.config.remote.log.metadata.topic.replication.factor',
  __consumer_offsets: 'offsets.topic.replication.factor',
  __transaction_state: 'transaction.state.log.replication.factor',
};

const FIXED = {
  ...Object.fromEntries(Object.values(REPLICATION_FACTORS).map((name) => [name, '3'])),
  'remote.log.storage.system.enable': 'true',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '2',
  'log.initial.task.delay.ms': '0',
};

/** Copying runs before or behind local retention, and writes of metadata are given up or not. */
const DRAWN = {
  'remote.log.manager.task.interval.ms': ['100', '1000'],
  'log.retention.check.interval.ms': ['100', '1000'],
  'rlmm.config.remote.log.metadata.consume.wait.ms': ['1000', '10000'],
  'remote.log.index.file.cache.total.size.bytes': ['200', '1073741824'],
};

/** Release 3.9.2 does not have it. */
const IN_KRAFT_MODE = { 'follower.fetch.last.tiered.offset.enable': ['false', 'true'] };

export function tieredConfigOfRun(random: Random, isKRaft: boolean): Settings {
  const drawn = Object.entries(isKRaft ? { ...DRAWN, ...IN_KRAFT_MODE } : DRAWN).map(([name, values]) => [
    name,
    values[random.draw(name, values.length)]!,
  ]);
  return { ...FIXED, ...Object.fromEntries(drawn) };
}

/**
 * Segments of a few batches, which leave the disk soon. Release 4.0 and later have another name for sizes
 * like this.
 */
export const tieredTopicConfigs = (
  isZk: boolean,
  localBytes: number,
): { readonly name: string; readonly value: string }[] => [
  { name: isZk ? 'segment.bytes' : 'internal.segment.bytes', value: '1000' },
  { name: 'remote.storage.enable', value: 'true' },
  { name: 'local.retention.bytes', value: String(localBytes) },
];

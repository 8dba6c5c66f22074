/**
 * The table of the states: the kinds of partitions on which a situation checks its fault. Many bugs of
 * recovery and replication show only with compaction, transactions or a certain minimum ISR.
 *
 * Each state has its own topic, and one fault hits them all. The first rows need the least from a broker, and
 * are the ones that stay where writes are slow.
 */
import type { Configs, State } from './workload/state.ts';

const indexed = { 'index.interval.bytes': '200' };
const rolled = { ...indexed, 'segment.bytes': '1024', 'internal.segment.bytes': '1024' }; // KIP-1030
/** The timestamps of about 20 records span this time, and as many fill a segment of 1 KiB. */
export const compactedSegmentMs = 250;
/**
 * A delete horizon makes a batch larger, so a cleaning can overfill a small segment. The releases of Apache
 * Kafka with that bug get no small segments.
 */
const smallSegments = { id: 'FAULT-28', configs: rolled } as const;
const smallIndex = { 'index.interval.bytes': '1', 'segment.index.bytes': '96' };
const compacted = {
  ...indexed,
  'segment.bytes': '1048576',
  'segment.ms': String(compactedSegmentMs),
  'cleanup.policy': 'compact',
  'delete.retention.ms': '14400000',
  'min.cleanable.dirty.ratio': '0.01',
};
/** A record that only one broker has must be on its disk (RCV-001). */
const flushed = { 'flush.messages': '1' };

/**
 * Builds a state, by default with three replicas, a minimum ISR of two, idempotent producers and no cleanup.
 */
const state = (name: string, own: Partial<State> = {}): State => ({
  name,
  replicas: 3,
  minimum: 2,
  producers: 'idempotent',
  cleanup: 'nothing',
  ...own,
});

export const plainState = state('plain', { producers: 'plain' });

/**
 * The state of the partition at whose leader the rounds of faults aim. Only the runner checks its records.
 */
export const targetState = state('rounds', { producers: 'transactional', hasUniqueKeys: true });

/** The states of the small partitions in the rounds of faults. Only the runner checks their records. */
export const smallStates: readonly State[] = [
  state('three-replicas', { producers: 'plain', hasUniqueKeys: true }),
  ...([2, 1] as const).map((replicas) =>
    state(replicas === 2 ? 'two-replicas' : 'single-replica', {
      replicas,
      minimum: 1,
      producers: 'plain',
      requiredConfigs: flushed,
      hasUniqueKeys: true,
    }),
  ),
];

export const states: readonly State[] = [
  plainState,
  state('three-of-three', { minimum: 3, producers: 'plain', isInRounds: true }),
  state('idempotent', { configs: indexed, isInRounds: true }),
  state('idle', { configs: indexed, isIdle: true }),
  state('transactions', { producers: 'transactional', configs: rolled, codec: 'gzip', isInRounds: true }),
  state('trimmed', {
    producers: 'transactional',
    cleanup: 'delete-records',
    configs: rolled,
    deletedPercent: 40,
  }),
  state('compacted', {
    producers: 'transactional',
    cleanup: 'compaction',
    configs: compacted,
    unlessBug: smallSegments,
    codec: 'gzip',
    isInRounds: true,
  }),
  // Retention may remove the state of a producer at any time, so that a retry would be stored twice.
  state('limited', {
    producers: 'plain',
    cleanup: 'retention',
    configs: { ...rolled, 'retention.bytes': '2048' },
    hasOnlyFullAcks: true,
  }),
  state('emptied', { producers: 'plain', cleanup: 'delete-records', configs: rolled, deletedPercent: 100 }),
  state('old-and-preallocated', {
    cleanup: 'compaction',
    configs: { ...compacted, preallocate: 'true' },
    unlessBug: smallSegments,
    timestamps: 'old',
  }),
  state('rewritten', {
    configs: { 'compression.type': 'gzip', 'index.interval.bytes': '1' },
    requiredConfigs: { 'message.timestamp.type': 'LogAppendTime' },
    unlessBug: { id: 'FAULT-29', configs: smallIndex },
    timestamps: 'of-broker',
    hasOnlyFullAcks: true,
  }),
  // Larger than what a follower or a consumer fetches by default.
  state('large', {
    producers: 'plain',
    requiredConfigs: { 'max.message.bytes': '2000000' },
    largeBatchBytes: 1_100_000,
  }),
  state('one-replica', {
    replicas: 1,
    minimum: 1,
    configs: smallIndex,
    requiredConfigs: flushed,
  }),
  state('one-of-two', { replicas: 2, minimum: 1, requiredConfigs: flushed }),
  state('two-of-two', { replicas: 2, minimum: 2, producers: 'plain' }),
  state('one-of-three', { minimum: 1, producers: 'plain', requiredConfigs: flushed, isInRounds: true }),
];

/**
 * Adapts a state to a subject without failover. Its cleaner gets small segments, which it cannot merge into
 * one.
 */
export const onOneBroker = (wanted: State, configs: Configs = flushed): State => ({
  ...wanted,
  replicas: 1,
  minimum: 1,
  configs: { ...wanted.configs, ...(wanted.cleanup === 'compaction' && rolled), ...configs },
});

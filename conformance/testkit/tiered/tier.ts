/**
 * What the subject has stated about its remote tier, with Kafka's settings and waiting times where it has
 * stated nothing.
 *
 * Units   sizes are bytes; waits are milliseconds of the subject's clock.
 */

import { errorRow } from '../../../spec/protocol/errors.ts';
import { UNKNOWN_SERVER_ERROR } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import type { RemoteTier } from '../../driver/subject/subject.ts';
import type { WaitLimits } from '../../driver/waits.ts';
import { backgroundTimeoutMs } from '../cluster/background-timeout.ts';
import { segmentSetting } from '../records/segments.ts';

export type Configs = Readonly<Record<string, string>>;

export const localRetentionBytes = 'local.retention.bytes';
const kafkaConfigs = { 'remote.storage.enable': 'true', [localRetentionBytes]: '1' };
const [smallSegmentBytes, regularSegmentBytes] = [1_024, 1_048_576];

/** The topic settings with which records move to the remote tier as soon as possible. */
export const tieredConfigs = ({ cluster }: CaseContext): Configs =>
  cluster.remoteTier?.topicConfig ?? kafkaConfigs;

/** Whether a case can choose with Kafka's settings which records stay local. */
export const hasLocalRetention = (context: CaseContext): boolean =>
  localRetentionBytes in tieredConfigs(context);

/** Says how the subject shows the boundary between its tiers. Without ListOffsets v8 it is hidden. */
export function tierBoundaryOf({ client, cluster }: CaseContext): NonNullable<RemoteTier['boundary']> {
  const { boundary = 'visible' } = cluster.remoteTier ?? {};
  const hasEarliestLocal = (client.versions('ListOffsets')?.max ?? 0) >= 8;
  return boundary === 'visible' && !hasEarliestLocal ? 'hidden' : boundary;
}

/** The size of a segment, and the topic settings for it. */
export async function segmentsFor(
  context: CaseContext,
  isLarge: boolean,
): Promise<{ bytes: number; configs: Configs }> {
  const { client, cluster, topicName } = context;
  const stated = cluster.remoteTier?.segmentBytes;
  if (stated !== undefined) return { bytes: stated, configs: {} };
  // Small segments would otherwise have empty indexes.
  const indexed = cluster.remoteTier ? {} : { 'index.interval.bytes': '300' };
  for (const bytes of isLarge ? [regularSegmentBytes] : [smallSegmentBytes, regularSegmentBytes]) {
    const setting = await segmentSetting(client, topicName('probe'), bytes);
    if (setting) return { bytes, configs: { ...indexed, ...setting } };
  }
  if (tierBoundaryOf(context) === 'none') return { bytes: smallSegmentBytes, configs: {} };
  return context.untestable(
    'the subject refuses segment.bytes=1048576; state remoteTier.segmentBytes in the subject file',
  );
}

/**
 * Whether consumers ask again after this error. Apache Kafka answers UNKNOWN_SERVER_ERROR until it has opened
 * its metadata topic.
 */
export const isRetriableError = (code: number): boolean =>
  code === UNKNOWN_SERVER_ERROR || (errorRow(code)?.retriable ?? false);

/** Reads become rarer when a wait is long. */
export const tieringPauses: WaitLimits = {
  intervalMs: (_, pausedMs) => Math.min(2_000, Math.max(100, Math.floor(pausedMs / 10))),
};

/** Returns the limits of a wait for records to move to the remote tier. */
export const tieringLimits = ({ cluster }: CaseContext): WaitLimits => ({
  ...tieringPauses,
  timeoutMs: backgroundTimeoutMs(cluster.waits.tieringMs),
});

/**
 * Returns the last value, for a check that must fail if `isDone` has not accepted it in the time for tiering.
 */
export const untilTiered = <Value>(
  context: CaseContext,
  read: () => Promise<Value>,
  isDone: (value: Value) => boolean,
): Promise<Value> => context.client.eventually(read, isDone, tieringLimits(context));

/** The time for many rounds of copying and of retention, where broker settings have made them frequent. */
export const outageMs = 3_000;

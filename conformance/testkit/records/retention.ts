/**
 * Creates topics with one batch in each segment, and waits until the broker has applied retention to them.
 *
 * Shape   `afterRetention` creates another topic that must lose a segment, and waits until it has. It does so
 *         twice, because the first retention check may have passed the tested topic before its records were
 *         written.
 * Units   timestamps and waits are milliseconds of the subject's clock; sizes are bytes; offsets are bigint.
 */

import type { CaseContext } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { regularSegmentBytes } from '../../driver/topics/topic-settings.ts';
import { promised } from '../../driver/waits.ts';
import { backgroundTimeoutMs } from '../cluster/background-timeout.ts';
import { wallClock } from './appends.ts';
import { sizedBatch } from './batches.ts';
import { offsetSpec } from './list-offsets.ts';
import { segmentSetting } from './segments.ts';

export const dayMs = 86_400_000n;
const smallSegmentBytes = 600;

/**
 * Asked once for each run of a case, so that its batches fit its segments also if a new cluster refuses one
 * request.
 */
const settings = new WeakMap<Client, ReturnType<typeof segmentSetting>>();

/** Returns the topic setting for small segments, if the subject accepts one. It asks once for each client. */
function smallSegments({ client, topicName }: CaseContext): ReturnType<typeof segmentSetting> {
  const setting = settings.get(client) ?? segmentSetting(client, topicName('probe'), smallSegmentBytes);
  settings.set(client, setting);
  return setting;
}

/**
 * Returns the size of a batch from `produceAged`. Two of them do not fit into the smallest segment that the
 * subject accepts.
 */
export const agedBatchBytes = async (context: CaseContext): Promise<number> =>
  (await smallSegments(context)) === undefined ? 600_000 : 400;

/**
 * Creates a topic in which each batch from `produceAged` gets a segment of its own.
 *
 * @example
 * ```ts
 * await createForRetention(context, topic, { 'retention.ms': '60000' });
 * await produceAged(context, topic, [120_000n, 0n]);
 * await afterRetention(context);
 * const { offset } = await client.listOffset(topic, 0, offsetSpec.earliest); // 1n
 * ```
 */
export async function createForRetention(
  context: CaseContext,
  topic: string,
  configs: Readonly<Record<string, string>>,
  place: { readonly replicas?: readonly number[] } = {},
): Promise<void> {
  const size = (await smallSegments(context)) ?? { 'segment.bytes': String(regularSegmentBytes) };
  await context.client.createTopic(topic, {
    configs: { ...configs, ...size },
    optionalConfigs: { 'segment.ms': '315360000000' },
    ...place,
  });
}

/** Appends one batch with one record to partition 0 for each age. A negative age is in the future. */
export async function produceAged(
  context: CaseContext,
  topic: string,
  agesMs: readonly bigint[],
): Promise<void> {
  const { client } = context;
  const batchBytes = await agedBatchBytes(context);
  const now = await wallClock(client);
  for (const ageMs of agesMs) await client.store(topic, 0, sizedBatch(batchBytes, now - ageMs));
}

/** The earliest offset of partition 0. */
export const earliestOffset = async ({ client }: CaseContext, topic: string): Promise<bigint> =>
  (await client.listOffset(topic, 0, offsetSpec.earliest)).offset;

/**
 * Waits until the broker has applied retention to all existing records. To see that, it creates other topics
 * that must lose a segment, `by` size or by age. If they do not, RET-002 or RET-001 fails. The case needs
 * `waitsFor: ['retention']`.
 */
export async function afterRetention(context: CaseContext, by: 'size' | 'age' = 'size'): Promise<void> {
  for (const round of [1, 2]) {
    const topic = context.topicName(`sentinel-${by}-${round}-${context.random(1_000_000_000)}`);
    const limits =
      by === 'size'
        ? { 'retention.ms': '-1', 'retention.bytes': String(await agedBatchBytes(context)) }
        : { 'retention.ms': String(dayMs), 'retention.bytes': '-1' };
    await createForRetention(context, topic, limits);
    await produceAged(context, topic, [2n * dayMs, 0n]);
    await context.client.waitFor(
      promised(
        by === 'size' ? 'RET-002' : 'RET-001',
        `retention by ${by} to delete the first segment of ${topic}`,
      ),
      () => earliestOffset(context, topic),
      (offset) => offset >= 1n,
      { timeoutMs: backgroundTimeoutMs(context.cluster.waits.retentionMs), intervalMs: 50 },
    );
  }
}

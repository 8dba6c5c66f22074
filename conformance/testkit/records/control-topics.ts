/**
 * Shows that the subject compacts logs, or applies retention, at all. A *control topic* is created for that
 * alone. The runner asks this after a case that waits for such work has failed.
 *
 * Errors  if only segments of 1 MiB lose records, the case starts again with these. If none do, it fails the
 *         most basic requirement of the work in place of its own.
 */
import type { CaseContext } from '../../case.ts';
import { regularSegmentBytes } from '../../driver/topics/topic-settings.ts';
import { endAfterTimeout, promised } from '../../driver/waits.ts';
import { backgroundTimeoutMs } from '../cluster/background-timeout.ts';
import { wallClock } from './appends.ts';
import { batch, contents } from './batches.ts';
import { dayMs, earliestOffset } from './retention.ts';
import { segmentSetting } from './segments.ts';

const smallSegmentBytes = 600;
/** One pass of the work reaches both topics within this time. */
const passMs = 4_000;
const expiresInMs = 2_000n;

const kinds = {
  compaction: { requirement: 'CMP-019', configs: { 'cleanup.policy': 'compact' } },
  retention: {
    requirement: 'RET-001',
    optionalConfigs: { 'retention.ms': String(dayMs), 'retention.bytes': '1' },
  },
} as const;
type Work = keyof typeof kinds;

/**
 * Ends the case with a violation if the subject never compacts or never applies retention. A control topic
 * shows that, once.
 */
export async function requireBackgroundWork(context: CaseContext, work: Work): Promise<void> {
  const { preconditions } = context.client;
  if (preconditions.learnt[work] === undefined) await learnWork(context, work);
  if (!preconditions.learnt[work])
    endAfterTimeout(
      promised(kinds[work].requirement, `${work} to remove any record`),
      'from a control topic, also with segments of 1 MiB',
    );
}

/**
 * Finds out with control topics whether the subject does this background work, and whether it needs large
 * segments for it.
 */
async function learnWork(context: CaseContext, work: Work): Promise<void> {
  const { client, cluster, topicName } = context;
  const setting = await segmentSetting(client, topicName('control-probe'), smallSegmentBytes);
  const small = setting && (await controlTopic(context, work, smallSegmentBytes, setting));
  if (small && (await client.within(passMs, small, Boolean)))
    return client.preconditions.learn({ [work]: true });
  const large = await controlTopic(context, work, regularSegmentBytes);
  const either = async (): Promise<boolean> => (await small?.()) || (await large());
  const isDone = await client.within(backgroundTimeoutMs(cluster.waits[`${work}Ms`]), either, Boolean, {
    intervalMs: 1_000,
  });
  client.preconditions.learn({ [work]: isDone });
  if (isDone && small && !(await client.within(passMs, small, Boolean)))
    client.preconditions.useLargeSegments();
}

/**
 * Fills several segments with old records of one key. Returns a function that tells whether the first record
 * is gone.
 */
async function controlTopic(
  context: CaseContext,
  work: Work,
  segmentBytes: number,
  setting: Readonly<Record<string, string>> = { 'segment.bytes': String(segmentBytes) },
): Promise<() => Promise<boolean>> {
  const { client, topicName } = context;
  const topic = topicName(`control-${work}-${segmentBytes}`);
  const options = { configs: {}, ...kinds[work] };
  await client.createTopic(topic, { ...options, configs: { ...options.configs, ...setting } });
  const now = await wallClock(client);
  // Retention would also delete a single segment if all its records were old, so they expire after the last
  // one is there.
  for (const share of [0.01, 0.6, 0.6]) {
    const value = 'x'.repeat(share * segmentBytes);
    await client.store(topic, 0, batch([{ key: 'k', value, timestamp: now - dayMs + expiresInMs }]));
  }
  await client.store(topic, 0, batch([{ key: 'k', value: '', timestamp: now }]));
  return async () => {
    if ((await earliestOffset(context, topic)) > 0n) return true;
    const { batches } = await client.fetch(topic, 0, 0n, { partitionMaxBytes: 20_000 });
    return batches.length > 0 && contents(batches)[0]?.offset !== 0n;
  };
}

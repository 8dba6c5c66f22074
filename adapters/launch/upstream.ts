/**
 * Opens the cluster behind a user's proxy. It always has three brokers, which apply retention and compaction
 * without delay.
 */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { Answer } from '../../conformance/driver/subject/operations.ts';
import type { Adapter, AdapterOptions, Subject, Waits } from '../../conformance/driver/subject/subject.ts';
import { thresholds } from '../../conformance/driver/thresholds.ts';
import { becomesHealthy } from './readiness.ts';

export const upstreamBrokers = 3;
export const upstreamWaits: Waits = { retentionMs: 10_000, compactionMs: 10_000 };

const config = {
  'log.initial.task.delay.ms': '500',
  'log.retention.check.interval.ms': '500',
  'log.cleaner.backoff.ms': '500',
};

/**
 * Opens the subject behind a proxy, whose clusters always have three brokers. `name` is the value of
 * `upstream` in the subject file.
 */
export async function openUpstream(name: string, options: AdapterOptions): Promise<Subject> {
  const isReference = name === 'reference';
  const adapter: Adapter = isReference
    ? (await import('../reference/reference-process-adapter.ts')).referenceProcessAdapter
    : (await import('../apache-kafka/apache-kafka-adapter.ts')).apacheKafkaAdapter;
  const workDirectory = mkdtempSync(join(options.workDirectory, 'upstream-'));
  const { openAnother: _, ...subject } = await adapter.open(isReference ? adapter.scheme : name, {
    ...options,
    workDirectory,
  });

  const call: Subject['call'] = async (operation, args) => {
    if (operation !== 'cluster.start') return await subject.call(operation, args);
    const answer = await subject.call('cluster.start', { config, nodes: upstreamBrokers });
    if (!('ok' in answer)) return answer;
    const { nodes } = answer.ok;
    // A proxy may read the list of brokers only once.
    await becomesHealthy(nodes, {}, thresholds.recoveryMs);
    // Cases cannot reach controllers or ZooKeeper through a proxy.
    return { ok: { nodes } } as Answer<typeof operation>;
  };
  return { ...subject, call };
}

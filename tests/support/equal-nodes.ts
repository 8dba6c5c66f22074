/**
 * The simulated reference as most makers of a broker have theirs: three equal nodes with kill, pause, wipe
 * and power loss.
 */
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import type { Claims } from '../../conformance/judging/claims.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';

export const isrClaims: Claims = { profiles: ['protocol', 'isr'], release: newestRelease };

const config = {
  'broker.heartbeat.interval.ms': '500',
  'broker.session.timeout.ms': '4000',
  'replica.lag.time.max.ms': '5000',
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
  'log.cleaner.backoff.ms': '500',
};

export async function openEqualNodes(seed: number): Promise<Subject> {
  const inner = await openSimulated(isrClaims, '?brokers=3&combined', seed);
  return {
    ...inner,
    capabilities: new Set(['wire', 'time', 'restart', 'nodes', 'kill', 'pause', 'wipe', 'powerLoss']),
    mostBrokers: 3,
    waits: { failoverMs: 20_000, compactionMs: 5_000 },
    async call(name, args) {
      if (/^(disk|link)\.|^wire\.listen$/.test(name)) throw new Error(`equal nodes have no ${name}`);
      return await inner.call(name, name === 'cluster.start' ? { ...args, config } : args);
    },
  };
}

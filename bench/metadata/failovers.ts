/**
 * Failovers of the active controller and single changes, in clusters of a growing number of partitions.
 *
 * Units   milliseconds; CPU time of the active controller in microseconds for each change.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { RawClient } from '../../conformance/wire/raw-client.ts';
import { median } from '../lib/measure.ts';
import { cpuSeconds } from '../lib/process-cost.ts';
import type { QuorumCluster } from '../lib/quorum-clusters.ts';
import { activeController, atActive, connect, SimulatedBrokers } from './simulated-brokers.ts';

export const events = ['the active controller stops', 'it is killed'] as const;
export const changes = ['create a topic', 'change an ISR'] as const;
const signals = { 'the active controller stops': 'clean', 'it is killed': 'kill' } as const;
/** Between two looks for the next active controller. */
const betweenLooksMs = 2;

export interface Measured {
  /** By event: from the signal to the first change that the next controller has committed. */
  readonly failoverMs: ReadonlyMap<string, number>;
  /** By change: the CPU time of the active controller. */
  readonly cpuMicroseconds: ReadonlyMap<string, number>;
}

export interface Amounts {
  /** Repetitions of each failover. */
  readonly rounds: number;
  readonly changes: number;
}

/** Fills a cluster to each size and measures there. */
export async function measureSizes(
  cluster: QuorumCluster,
  sizes: readonly number[],
  amounts: Amounts,
  tell: (size: number, measured: Measured) => void,
): Promise<void> {
  const brokers = await SimulatedBrokers.join(cluster);
  for (const size of sizes) {
    await brokers.grow(size);
    const cpuMicroseconds = await costs(cluster, brokers, amounts.changes);
    const failoverMs = new Map<string, number>();
    for (const event of events) {
      const took: number[] = [];
      for (let round = 0; round < amounts.rounds; round += 1)
        took.push(await failover(cluster, brokers, signals[event]));
      failoverMs.set(event, median(took));
    }
    tell(size, { failoverMs, cpuMicroseconds });
  }
}

async function failover(
  cluster: QuorumCluster,
  brokers: SimulatedBrokers,
  how: 'clean' | 'kill',
): Promise<number> {
  const active = await activeController(cluster);
  const others = cluster.ports.flatMap((_, at) => (at + 1 === active ? [] : [at + 1]));
  const clients = await Promise.all(others.map(async (id) => await connect(cluster, id)));
  const beganMs = performance.now();
  let tookMs: number | undefined;
  const untilActive = async (client: RawClient): Promise<void> => {
    while (tookMs === undefined) {
      if (await brokers.allocate(client)) tookMs ??= performance.now() - beganMs;
      else await sleep(betweenLooksMs);
    }
  };
  const stopped = cluster.stop(active, how);
  await Promise.all(clients.map(untilActive));
  await stopped;
  for (const client of clients) client.close();
  await cluster.restart(active);
  await activeController(cluster);
  return tookMs!;
}

/** The first changes of each kind are not counted. */
async function costs(
  cluster: QuorumCluster,
  brokers: SimulatedBrokers,
  count: number,
): Promise<Map<string, number>> {
  return await atActive(cluster, async (client, active) => {
    const topicId = await brokers.createTopic(client);
    let altered = 0;
    const works = {
      'create a topic': async () => await brokers.createTopic(client),
      'change an ISR': async () => {
        await brokers.alterIsr(client, topicId, altered);
        altered += 1;
      },
    };
    const cpuMicroseconds = new Map<string, number>();
    for (const change of changes) {
      for (let warm = 0; warm < count; warm += 1) await works[change]();
      const began = cpuSeconds(cluster.pid(active));
      for (let nth = 0; nth < count; nth += 1) await works[change]();
      cpuMicroseconds.set(change, ((cpuSeconds(cluster.pid(active)) - began) / count) * 1e6);
    }
    return cpuMicroseconds;
  });
}

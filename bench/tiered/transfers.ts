/**
 * What it costs a broker to copy one segment to the remote tier, and to serve it from there.
 *
 * Units   GB and MB are powers of ten.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { BenchBroker } from '../lib/brokers.ts';
import { type Clients, rdkafka } from '../lib/clients.ts';
import { cpuSeconds, residentMb } from '../lib/process-cost.ts';
import { TieredTopic } from './tiered-topic.ts';

export interface TransferCost {
  readonly copyCpuPerGb: number;
  readonly copySecondsPerGb: number;
  /** The most resident memory during the copy, less that before it. */
  readonly copyMb: number;
  readonly readCpuPerGb: number;
}

export async function transferCost(
  clients: Clients,
  broker: BenchBroker,
  name: string,
  segmentBytes: number,
): Promise<TransferCost> {
  const { pid, bootstrap } = broker;
  const gigabytes = segmentBytes / 1e9;
  const topic = await TieredTopic.filled(clients, broker, name, segmentBytes);
  const before = { cpu: cpuSeconds(pid), mb: residentMb(pid), ms: performance.now() };
  let mostMb = before.mb;
  const records = await topic.copy(() => {
    mostMb = Math.max(mostMb, residentMb(pid));
  });
  const copyCpuPerGb = (cpuSeconds(pid) - before.cpu) / gigabytes;
  const copySecondsPerGb = (performance.now() - before.ms) / 1_000 / gigabytes;
  await topic.deleteLocalSegment();
  await untilIdle(pid);
  const beforeRead = cpuSeconds(pid);
  await rdkafka(clients, 'consume', bootstrap, name, 1, records);
  const readCpuPerGb = (cpuSeconds(pid) - beforeRead) / gigabytes;
  await topic.delete();
  return { copyCpuPerGb, copySecondsPerGb, copyMb: mostMb - before.mb, readCpuPerGb };
}

/** Deleting a file costs CPU time that belongs to neither measurement. Gives up after five seconds. */
async function untilIdle(pid: number): Promise<void> {
  for (let look = 0; look < 20; look++) {
    const before = cpuSeconds(pid);
    await pause(250);
    if (cpuSeconds(pid) - before < 0.035) return;
  }
}

/**
 * Broker CPU for records that librdkafka produces and consumes over TLS. A missing record ends the benchmark.
 */
import { RawClient } from '../../conformance/wire/raw-client.ts';
import type { BenchBroker } from '../lib/brokers.ts';
import { type Clients, rdkafka } from '../lib/clients.ts';
import { cpuSeconds } from '../lib/process-cost.ts';

/** CPU-seconds for a million records. */
export interface TlsCost {
  readonly produce: number;
  readonly consume: number;
}

const batchRecords = 10_000;
const lingerMs = 5;

export async function tlsCost(
  clients: Clients,
  broker: BenchBroker,
  topic: string,
  records: number,
): Promise<TlsCost> {
  const client = await RawClient.connect(broker.bootstrap);
  await client.createTopic(topic);
  const measured = async (work: string, ...more: number[]): Promise<number> => {
    const before = cpuSeconds(broker.pid);
    await rdkafka(clients, work, `127.0.0.1:${broker.securedPorts.SSL}`, topic, 1, records, ...more);
    return ((cpuSeconds(broker.pid) - before) * 1e6) / records;
  };
  const produce = await measured('produce', batchRecords, lingerMs);
  await client.untilEnd(topic, BigInt(records));
  client.close();
  return { produce, consume: await measured('consume') };
}

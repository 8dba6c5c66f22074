/** Finds out whether a partition with one replica outlives its leader, as it does on shared storage. */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { fetchBody, produceBody } from '../../driver/client/data-requests.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { wallClock } from '../records/appends.ts';
import { batch } from '../records/batches.ts';
import type { Brokers } from './brokers.ts';

/** Writes a record to the new topic, which has one replica, and returns whether every broker serves it. */
export async function isServedByAll(brokers: Brokers, topic: string): Promise<boolean> {
  const { client, running } = brokers;
  const place = { topic, id: '', partition: 0 };
  const records = batch([{ value: 'probe', timestamp: await wallClock(client) }]);

  const writes = async (node: number): Promise<boolean> => {
    const version = client.version('Produce', 9);
    const response = await brokers.ask(node, 'Produce', version, produceBody(version, { ...place, records }));
    return response?.responses[0]?.partitionResponses[0]?.errorCode === NONE;
  };
  const reads = async (node: number): Promise<boolean> => {
    const version = client.version('Fetch', 12);
    const response = await brokers.ask(node, 'Fetch', version, fetchBody(version, { ...place, offset: 0n }));
    return (response?.responses[0]?.partitions[0]?.records?.byteLength ?? 0) > 0;
  };
  const soon = (holds: () => Promise<boolean>): Promise<boolean> =>
    brokers.lastWithin(thresholds.settleMs, holds, Boolean);

  if (!(await soon(() => writes(running[0]!)))) return false;
  for (const node of running) if (!(await soon(() => reads(node)))) return false;
  return true;
}

/**
 * A burst of writes, after which a broker has taken a snapshot and closed its segments.
 *
 * Units   milliseconds and bytes.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { Judge } from './judge.ts';
import type { KnownLog } from './known-log.ts';
import { produceAllRequest } from './requests.ts';
import type { Workload } from './workload.ts';
import { noteProduced } from './writers.ts';

export const burstConnections = 16;
const largestRecordBytes = 32_768;

/** Returns the number and the size of the writes, from `limits.burst` or by default, and their time limit. */
export function burstOf({ client, cluster }: Judge): Record<'count' | 'paddingBytes' | 'timeoutMs', number> {
  const { writes = client.clock === 'real' ? 1_280 : 64, bytes = 1_200_000 } = cluster.burst ?? {};
  const count = Math.max(writes, Math.ceil(bytes / largestRecordBytes));
  return { count, paddingBytes: Math.ceil(bytes / count), timeoutMs: cluster.burst ? 120_000 : 8_000 };
}

/** Creates a topic for a burst, adds its only partition to the workload, and waits for its replicas. */
export async function addBurstLog(workload: Workload): Promise<KnownLog> {
  const state = { ...workload.logs[0]!.state, name: `burst-${workload.audits}`, producers: 'plain' } as const;
  const [topic] = await workload.topics.create([state], () => ({ partitions: 1, replicationFactor: 3 }));
  const log = workload.add(topic!, topic!.partitions[0]!);
  await workload.untilInSync();
  return log;
}

/** Writes a burst to the leader of the log. It ends early after an error, or when its time is over. */
export async function writeBurst({ judge, brokers, plain }: Workload, log: KnownLog): Promise<void> {
  const { count, paddingBytes, timeoutMs } = burstOf(judge);
  const { leader } = await log.partition.untilLed();
  const connections = await brokers.acceptedConnections(leader, burstConnections);
  const nowMs = async (): Promise<number> => (await judge.client.now()).monotonicMs;
  const endMs = (await nowMs()) + timeoutMs;

  const writeOnEach = async (): Promise<boolean> => {
    const pending = [];
    for (const connection of connections) {
      const batches = await plain.nextAll([log], 1, { paddingBytes });
      await connection.send(...produceAllRequest(batches));
      pending.push({ connection, batches });
    }
    const errors = [];
    for (const { connection, batches } of pending)
      errors.push(noteProduced(batches, await brokers.answerOn(connection)).get(log));
    return errors.every((errorCode) => errorCode === NONE);
  };

  let left = count;
  while (left > 0 && (await nowMs()) < endMs && (await writeOnEach())) left -= connections.length;
  for (const connection of connections) await connection.close();
  if (left > 0)
    judge.noteGap('time', 'a part of a burst of writes, which the leader did not acknowledge in time', []);
}

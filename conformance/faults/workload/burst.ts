/**
 * Writes a burst: so many records that a broker takes a snapshot and closes its segments. A node that has
 * missed a burst cannot catch up from the log alone, and so uses code that is seldom run.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { WorkloadContext } from './context.ts';
import type { KnownLog } from './known-log.ts';
import { produceAllRequest } from './requests.ts';
import type { Workload } from './workload.ts';
import { noteProduced } from './writers.ts';

export const burstConnections = 16;
const largestRecordBytes = 32_768;

/** The longest time for a burst that a fault depends on. */
export const wholeBurstMs = 120_000;
/** So many attempts in a row may get nothing acknowledged before a burst is given up. */
export const mostRefusedBursts = 8;
export const burstBackoffMs = 500;

/**
 * Returns the number and the size of the writes, from `limits.burst` or by default, and the time for one
 * attempt.
 */
export function burstOf({
  client,
  cluster,
}: WorkloadContext): Record<'count' | 'paddingBytes' | 'timeoutMs', number> {
  const { writes = client.clock === 'real' ? 1_280 : 64, bytes = 1_200_000 } = cluster.burst ?? {};
  const count = Math.max(writes, Math.ceil(bytes / largestRecordBytes));
  return { count, paddingBytes: Math.ceil(bytes / count), timeoutMs: cluster.burst ? wholeBurstMs : 8_000 };
}

/** Creates a topic for a burst, adds its only partition to the workload, and waits for its replicas. */
export async function addBurstLog(workload: Workload): Promise<KnownLog> {
  const state = { ...workload.logs[0]!.state, name: `burst-${workload.audits}`, producers: 'plain' } as const;
  const [topic] = await workload.topics.create([state], () => ({ partitions: 1, replicationFactor: 3 }));
  const log = workload.add(topic!, topic!.partitions[0]!);
  await workload.untilInSync();
  return log;
}

/** Says in the result that a node had no snapshot to catch up with. This leaves the run undecided. */
export function noteMissedCatchUp({ noteGap }: WorkloadContext): void {
  const text =
    'a catch-up after a burst of writes, which the cluster did not acknowledge in time; ' +
    'if the broker takes a snapshot after fewer writes, state them as limits.burst';
  noteGap('not-occurred', text, [], { isRequired: true });
}

/**
 * Writes a burst to the log, and returns whether all of it was acknowledged. After an error it goes on at the
 * current leader. It gives up after two minutes, or if several attempts in a row get nothing acknowledged.
 */
export async function writeBurst(workload: Workload, log: KnownLog): Promise<boolean> {
  const { client } = workload.context;
  const endMs = (await client.now()).monotonicMs + wholeBurstMs;
  const hasTime = async (): Promise<boolean> => (await client.now()).monotonicMs < endMs;

  let left = burstOf(workload.context).count;
  for (let refusals = 0; refusals < mostRefusedBursts && (await hasTime());) {
    const written = await writeUntilError(workload, log, left, hasTime);
    left -= written;
    if (left <= 0) return true;
    refusals = written > 0 ? 0 : refusals + 1;
    await client.sleep(burstBackoffMs);
  }
  return false;
}

/** Sends `count` writes to the leader of the log, and returns how many have succeeded before an error. */
async function writeUntilError(
  { context, brokers, plain }: Workload,
  log: KnownLog,
  count: number,
  hasTime: () => Promise<boolean>,
): Promise<number> {
  const { paddingBytes } = burstOf(context);
  const { leader } = await log.partition.untilLed();
  const connections = await brokers.acceptedConnections(leader, burstConnections);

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

  let written = 0;
  while (written < count && (await hasTime()) && (await writeOnEach())) written += connections.length;
  for (const connection of connections) await connection.close();
  return written;
}

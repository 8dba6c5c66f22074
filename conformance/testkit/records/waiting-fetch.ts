/**
 * A Fetch that waits at the end of a log, and a batch that completes it.
 *
 * Units   waits are milliseconds of the subject's clock.
 */

import type { CaseContext } from '../../case.ts';
import type { Client, Connection } from '../../driver/client/client.ts';
import { fetchBody, type ProduceAsked, produceBody } from '../../driver/client/data-requests.ts';
import { requireWaiting } from '../cluster/waiting-requests.ts';
import { wallClock } from './appends.ts';
import { batch } from './batches.ts';

/** A max_wait_ms longer than any case waits, so that no response is caused by the timeout. */
export const longWaitMs = 40_000;
/**
 * The time limit for a response after the Fetch can complete: long enough for a busy broker, and half of
 * `longWaitMs`.
 */
export const patienceMs = 20_000;

export interface Wait {
  readonly topic: string;
  readonly maxWaitMs: number;
  readonly offset?: bigint;
  readonly minBytes?: number;
}

/** Sends a Fetch for partition 0 and returns its correlation id without waiting for the response. */
export async function sendFetch(client: Client, connection: Connection, wait: Wait): Promise<number> {
  const version = client.version('Fetch', 12);
  return await connection.send(
    'Fetch',
    version,
    fetchBody(version, { id: '', partition: 0, offset: 0n, ...wait }),
  );
}

/** Goes on once the Fetch on this connection is seen to wait. `node` is its broker, by default the first. */
export async function requireWaitingFetch(
  context: Pick<CaseContext, 'client' | 'untestable'>,
  connection: Connection,
  topic: string,
  node?: number,
): Promise<void> {
  const { client } = context;
  const other = await client.connect(node);
  const version = client.version('Fetch', 12);
  const body = fetchBody(version, { topic, id: '', partition: 0, offset: 0n, maxWaitMs: 0 });
  await requireWaiting(context, {
    what: 'the Fetch',
    askAgain: async () => await other.request('Fetch', version, body),
    isSilent: async (timeoutMs) => (await connection.receive(timeoutMs)).kind === 'timeout',
  });
  await other.close();
}

/** Sends a Produce for partition 0 without waiting for its response, and returns the correlation id. */
export async function sendProduce(
  client: Client,
  connection: Connection,
  asked: Omit<ProduceAsked, 'id' | 'partition'>,
): Promise<number> {
  const version = client.version('Produce', 12);
  return await connection.send('Produce', version, produceBody(version, { id: '', partition: 0, ...asked }));
}

/** A batch with one record and a timestamp of the subject's clock. */
export async function oneRecordBatch(client: Client, value: string | Uint8Array = 'x'): Promise<Uint8Array> {
  return batch([{ value, timestamp: await wallClock(client) }]);
}

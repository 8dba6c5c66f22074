/**
 * A Fetch that waits at the end of a log, and a batch that completes it.
 *
 * Units   waits are milliseconds of the subject's clock.
 */
import type { Client, Connection } from '../../driver/client.ts';
import { fetchBody } from '../../driver/data-requests.ts';
import { buildBatch } from '../../wire/batch.ts';

/** A max_wait_ms longer than any case waits, so that no response is caused by the timeout. */
export const longWaitMs = 40_000;
/** The time limit for a response after the Fetch can complete: long enough for a busy broker, and half of `longWaitMs`. */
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

/** A batch with one record and a timestamp of the subject's clock. */
export async function aBatch(client: Client, value: string | Uint8Array = 'x'): Promise<Uint8Array> {
  const timestamp = BigInt(Math.floor((await client.now()).wallMs));
  return buildBatch({ records: [{ value, timestamp }] });
}

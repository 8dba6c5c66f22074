/**
 * Sends DeleteRecords requests.
 *
 * Units   offsets are bigint.
 */
import { UNKNOWN_SERVER_ERROR } from '../../../spec/protocol/generated/error-codes.ts';
import type { Client } from '../../driver/client/client.ts';

/** The result for one partition. */
export interface Deleted {
  readonly errorCode: number;
  readonly lowWatermark: bigint;
}

/** Deletes the records of one partition below an offset. */
export async function deleteRecords(
  client: Client,
  topic: string,
  offset: bigint,
  { partition = 0, version = client.version('DeleteRecords', 2) } = {},
): Promise<Deleted> {
  const body = await client.call('DeleteRecords', version, {
    topics: [{ name: topic, partitions: [{ partitionIndex: partition, offset }] }],
    timeoutMs: 30_000,
  });
  const [answered] = body.topics;
  const [row] = answered?.partitions ?? [];
  return { errorCode: row?.errorCode ?? UNKNOWN_SERVER_ERROR, lowWatermark: row?.lowWatermark ?? -2n };
}

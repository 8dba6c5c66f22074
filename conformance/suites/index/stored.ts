/** Stores records with given timestamps, and compares lookups with them. */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { batch } from '../../testkit/records/batches.ts';

/** A record, with the base offset of its batch. */
export interface Stored {
  readonly offset: bigint;
  readonly timestamp: bigint;
  readonly baseOffset: bigint;
}

export interface Place {
  readonly topic: string;
  readonly partition: number;
}

/** Stores one batch with a record of about 60 bytes for each timestamp. */
export async function storeWithTimestamps(
  client: Client,
  { topic, partition }: Place,
  timestamps: readonly bigint[],
): Promise<Stored[]> {
  const content = timestamps.map((timestamp) => ({ key: 'k', value: 'v'.repeat(50), timestamp }));
  const { baseOffset } = await client.store(topic, partition, batch(content));
  return timestamps.map((timestamp, at) => ({ offset: baseOffset + BigInt(at), timestamp, baseOffset }));
}

/** Asks again after an error, because the leader may change. */
export const lookUpTimestamp = (
  client: Client,
  { topic, partition }: Place,
  time: bigint,
): ReturnType<Client['listOffset']> =>
  client.eventually(
    async () => await client.listOffset(topic, partition, time),
    ({ errorCode }) => errorCode === NONE,
  );

/** Expects the first of the records that has this time or a later one, or else none. */
export async function expectFound(
  { client, expect }: CaseContext,
  place: Place,
  { stored, time, what }: { stored: readonly Stored[]; time: bigint; what: string },
): Promise<void> {
  const wanted = stored.find(({ timestamp }) => timestamp >= time);
  const { errorCode, offset, timestamp } = await lookUpTimestamp(client, place, time);
  expect(
    wanted === undefined ? 'LOF-004' : 'LOF-003',
    { errorCode, offset, timestamp },
    `error code, offset and timestamp for the time ${time} ${what}`,
  ).equals({ errorCode: NONE, offset: wanted?.offset ?? -1n, timestamp: wanted?.timestamp ?? -1n });
}

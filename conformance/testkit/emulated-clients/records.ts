/** The records and batches of an emulated client. */
import { compress as snappyBlock } from 'snappyjs';
import type { Client } from '../../driver/client/client.ts';
import {
  type BatchSpec,
  buildBatch,
  headerBytes,
  type ParsedBatch,
  type RecordSpec,
} from '../../wire/batch.ts';
import { encodeRecords } from '../../wire/build-batch.ts';
import { joinBytes } from '../../wire/bytes.ts';
import { labelledRecord } from '../../wire/labels.ts';
import { buildLegacyMessage } from '../../wire/legacy.ts';
import type { Emulator } from './emulator.ts';

/** Long enough that compression pays, and that its length takes two bytes. */
export const key = 'k'.repeat(200);
export const headers = [{ key: 'h', value: 'v' }];

/** The fields of a batch header that an idempotent or transactional producer sets. */
export type ProducerFields = Pick<
  BatchSpec,
  'producerId' | 'producerEpoch' | 'baseSequence' | 'transactional'
>;

export const wallMs = async (client: Client): Promise<bigint> => BigInt((await client.now()).wallMs);

const recordsOf = (values: Iterable<string>, timestamp: bigint): RecordSpec[] =>
  [...values].map((value) => ({ key, value, headers, timestamp }));

/** Stores one batch with ktck's own client. Each letter is the value of a record. */
export async function storeLetters(
  client: Client,
  topic: string,
  values: string,
  partition = 0,
): Promise<void> {
  await client.store(topic, partition, buildBatch({ records: recordsOf(values, await wallMs(client)) }));
}

/** The records as this client encodes them with its default codec. */
export function encodeAsClient(
  emulator: Emulator,
  values: readonly string[],
  timestamp: bigint,
  producer: ProducerFields,
): Uint8Array {
  const records = recordsOf(values, timestamp).map(labelledRecord);
  if (emulator.whyTurnedOff('format 2') || emulator.version('Produce')! < 3) {
    const magic = emulator.whyTurnedOff('format 1') || emulator.version('Produce')! < 2 ? 0 : 1;
    return joinBytes(records.map((record) => buildLegacyMessage({ ...record, magic })));
  }
  const { batch } = emulator.sends;
  const payload = batch.codec === 'snappy' && snappyBlock(encodeRecords(records, timestamp));
  return buildBatch({ ...batch, ...(payload && { payload }), ...producer, records });
}

/**
 * Rebuilds a recorded batch with a new timestamp and producer. Its records keep their bytes, also if they are
 * compressed.
 */
export function rebuildBatch(batch: ParsedBatch, timestamp: bigint, producer: ProducerFields): Uint8Array {
  const { attributes, partitionLeaderEpoch, lastOffsetDelta, recordsCount, baseTimestamp, maxTimestamp } =
    batch;
  const { producerId, producerEpoch, baseSequence } = batch;
  return buildBatch({
    ...{
      attributes,
      partitionLeaderEpoch,
      lastOffsetDelta,
      recordsCount,
      producerId,
      producerEpoch,
      baseSequence,
    },
    ...producer,
    baseTimestamp: timestamp,
    maxTimestamp: maxTimestamp < 0n ? maxTimestamp : timestamp + maxTimestamp - baseTimestamp,
    payload: batch.bytes.subarray(headerBytes),
  });
}

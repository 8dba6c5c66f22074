/**
 * The load of a soak: one producer and one reader for each partition.
 *
 * Shape   record N of a partition has the value `N`, and its producer repeats each batch until it is
 *         acknowledged. An offset that is acknowledged twice ends the load, so that the final read can tell a
 *         loss from a wrong offset.
 * Source  OURS; the anomalies are those of Jepsen's workload for Kafka.
 */

import { errorCodes, errorName } from '../../spec/protocol/errors.ts';
import { produceBody, readProduce } from '../driver/client/data-requests.ts';
import { protocolRetriableErrors } from '../driver/client/retriable-errors.ts';
import type { Finding } from '../judging/verdict/soak-outcome.ts';
import { IdempotentProducer } from '../testkit/producers/idempotent-producer.ts';
import { producerIdRequest } from '../testkit/producers/producer-ids.ts';
import { wallClock } from '../testkit/records/appends.ts';
import { buildBatch } from '../wire/batch.ts';
import { labelledRecord } from '../wire/labels.ts';
import { Stalled } from './enduring-client.ts';
import { PartitionReader, type Target } from './partition-reader.ts';

const mostInBatch = 100;
/** In a row, which takes longer than any fault. */
const mostRefusals = 2_000;
/** Between two batches while faults are injected: short enough that many of them meet a write. */
const pauseMs = 10;
/** After these errors the same request succeeds later. A sound batch never gets CORRUPT_MESSAGE. */
const passes = (errorCode: number): boolean =>
  errorCode !== errorCodes.CORRUPT_MESSAGE && protocolRetriableErrors.has(errorCode);

const refusedWith = (error: string): Omit<Finding, 'message'> => ({
  consequence: 'error',
  difference: { kind: 'error', actual: error, expected: 'NONE' },
});

/** How many records are next, and whether they may be written at once; `undefined` ends the producer. */
export type NextBatch = { readonly records: number; readonly isLast: boolean } | undefined;

/**
 * Appends batches with acks=all until there are no more, or until a loss. After a refused batch it has no
 * idempotence.
 */
export async function produce(target: Target, isIdempotent: boolean, next: () => NextBatch): Promise<void> {
  const { client, history, topic, partition } = target;
  let producer = isIdempotent ? await newProducer(target) : undefined;
  let first = 0;
  let refusals = 0;
  for (let batch = next(); batch && !history.mayHaveLoss; batch = next()) {
    const size = Math.min(batch.records, mostInBatch);
    const values = Array.from({ length: size }, (_, at) => String(first + at));
    const outcome = await appendBatch(target, values, producer);
    const sent = {
      op: 'send',
      process: `producer-${partition}`,
      topic,
      partition,
      values,
      idempotent: producer !== undefined,
    } as const;
    if (typeof outcome !== 'number') {
      history.record({ ...sent, result: 'unknown' });
      const message = `partition ${partition}: the batch that begins with record ${first} got ${outcome.error}`;
      history.note({ requirement: producer ? 'GUA-021' : 'GUA-003', ...refusedWith(outcome.error), message });
      if (++refusals === mostRefusals) throw new Stalled(message);
      producer = undefined;
      await client.pause();
    } else {
      refusals = 0;
      history.record({ ...sent, result: 'ok', offset: outcome });
      const message = `partition ${partition}: record ${first} was acknowledged at offset ${outcome}`;
      const end = history.endOffsets[partition]!;
      history.hasReusedOffset ||= outcome < end;
      if (outcome > end && producer)
        history.note({ requirement: 'GUA-020', consequence: 'records', message });
      history.endOffsets[partition] = outcome + size;
      history.acknowledged[partition]! += size;
    }
    first += size;
    if (!batch.isLast) await client.pause(pauseMs);
  }
}

async function newProducer({ client, topic }: Target): Promise<IdempotentProducer> {
  return await client.until('no broker returns a producer id', async () => {
    const response = await client.askAny(...producerIdRequest(client.client));
    return response?.errorCode === 0 ? new IdempotentProducer(client.client, topic, response) : undefined;
  });
}

/**
 * Repeats the batch until it is acknowledged; returns its offset, or the error that has ended the retries.
 */
async function appendBatch(
  target: Target,
  values: readonly string[],
  producer?: IdempotentProducer,
): Promise<number | { readonly error: string }> {
  const { client, history, topic, partition } = target;
  const timestamp = await wallClock(client.client);
  const records = values.map((value) => ({ value, timestamp }));
  const bytes = producer?.nextBatch(records) ?? buildBatch({ records: records.map(labelledRecord) });
  let attempts = 0;
  return await client.until(`${topic}-${partition} accepts no records`, async () => {
    if (attempts++ > 0) history.repeatedBatches++;
    const result = await send(target, bytes);
    if (!result) return undefined;
    const { errorCode, baseOffset } = result;
    const name = errorName(errorCode) ?? String(errorCode);
    if (passes(errorCode)) return undefined;
    if (name === 'DUPLICATE_SEQUENCE_NUMBER') return history.endOffsets[partition]!;
    return errorCode === 0 ? Number(baseOffset) : { error: name };
  });
}

/** Reads the partition from its start while it grows. */
export async function consume(target: Target, isOver: () => boolean): Promise<void> {
  const { client, history, partition } = target;
  const reader = new PartitionReader(target, 'reader');
  while (!isOver() && !history.mayHaveLoss) {
    const { errorCode = 0, records } = await reader.poll();
    if (errorCode !== 0 && !passes(errorCode)) {
      const name = errorName(errorCode) ?? errorCode;
      const message = `partition ${partition}: the Fetch after the last record that was read got ${name}`;
      history.note({ requirement: 'GUA-015', ...refusedWith(String(name)), message });
    }
    if (records.length === 0) await client.pause();
    history.read += records.length;
  }
}

/** After all faults another reader reads the whole partition, so that the history is complete. */
export async function readAgain(target: Target, hasRecovered: boolean): Promise<void> {
  const endOffset = BigInt(target.history.endOffsets[target.partition]!);
  const reader = new PartitionReader(target, 'last-reader');
  await reader.readToEnd(endOffset, hasRecovered || (await acceptsRecord(target)));
}

/** A leader that acknowledges a record has no high watermark that lags. */
async function acceptsRecord(target: Target): Promise<boolean> {
  const records = [{ value: 'last', timestamp: await wallClock(target.client.client) }];
  return (await send(target, buildBatch({ records })))?.errorCode === errorCodes.NONE;
}

async function send({ client, topic, partition }: Target, records: Uint8Array) {
  const version = client.client.version('Produce', 9);
  const body = produceBody(version, { topic, id: '', partition, records, timeoutMs: 5_000 });
  return await client.askLeader({ topic, partition }, ['Produce', version, body], readProduce);
}

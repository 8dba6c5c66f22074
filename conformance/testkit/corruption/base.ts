/**
 * The log whose files the recovery cases damage (image.ts): twelve batches of one idempotent producer in
 * several small segments.
 *
 * Shape   `BaseLog.write` creates the topic and its batches. `batch(sequence)` continues the producer's
 *         sequence or leaves a gap; `batchWithoutProducer()` has no producer id.
 */
import { errorText } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { createInSmallSegments } from '../files/partition-directory.ts';
import { wallClock } from '../records/appends.ts';
import { batch, type Content, contents, records } from '../records/batches.ts';
import { intactLog } from './image.ts';

/** A written log and its records. */
export class BaseLog {
  readonly topic: string;
  readonly contents: readonly Content[];
  readonly #producer: { readonly producerId: bigint; readonly producerEpoch: number };
  readonly #nowMs: bigint;

  private constructor(
    topic: string,
    contents: readonly Content[],
    producer: { readonly producerId: bigint; readonly producerEpoch: number },
    nowMs: bigint,
  ) {
    this.topic = topic;
    this.contents = contents;
    this.#producer = producer;
    this.#nowMs = nowMs;
  }

  /** Creates the topic with small segments, and writes the log that the corruptions damage. */
  static async write(context: Pick<CaseContext, 'client' | 'untestable'>, topic: string): Promise<BaseLog> {
    const { client, untestable } = context;
    await createInSmallSegments(context, topic, intactLog.segmentBytes, {
      configs: { 'index.interval.bytes': '300', 'file.delete.delay.ms': '0' },
    });
    const log = new BaseLog(topic, [], await client.initProducerId(), await wallClock(client));
    for (let number = 0; number < intactLog.batches; number++) {
      const { errorCode } = await client.produce(topic, 0, log.batch(number * intactLog.recordsEach));
      if (errorCode !== NONE)
        untestable(`the log for this case could not be written: ${errorText(errorCode)}`);
    }
    return new BaseLog(topic, contents(await client.fetchAll(topic, 0)), log.#producer, log.#nowMs);
  }

  /** A batch without a producer id. */
  batchWithoutProducer(): Uint8Array {
    return batch(records(intactLog.recordsEach, this.#nowMs));
  }

  /** The producer's batch with this base sequence. */
  batch(sequence: number): Uint8Array {
    const at = this.#nowMs - 60_000n + BigInt(sequence * 100);
    const content = records(intactLog.recordsEach, at, `${sequence}-`.padEnd(intactLog.valueBytes, 'x'));
    return batch(content, { ...this.#producer, baseSequence: sequence });
  }
}

/**
 * A producer that sends one batch at a time. An idempotent one sends a batch again until it is acknowledged;
 * another one goes on after any failure. What was acknowledged with acks=1 may be lost.
 *
 * Shape   the records are `name:number`, and the numbers rise.
 * Errors  `Violation` where a broker finds a gap in the sequence of a producer that leaves none.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import { storedCrc } from '../../core/records/batch-header.ts';
import { buildBatch } from '../../core/records/build-batch.ts';
import { Violation } from '../violation.ts';
import { Client, type ClientContext, type KnownPartition, LASTING_TOPIC } from './client.ts';

export interface ProducerOptions {
  readonly acks: -1 | 1;
  readonly isIdempotent: boolean;
}

interface Sending {
  readonly to: KnownPartition;
  readonly bytes: Uint8Array;
  readonly count: number;
}

const encoder = new TextEncoder();
const ALL = -1;
const PRODUCE_VERSION = 13;
const PRODUCE_VERSION_IN_ZK_MODE = 11;
const PRODUCE_TIMEOUT_MS = 1_500;
const MOST_RECORDS = 3;
const PAUSE_MS = 100;
const RETRY_MS = 20;
const FORMER_LEADER_MS = 20_000;

export class Producer extends Client {
  readonly #acks: number;
  readonly #isIdempotent: boolean;
  #id: { readonly producerId: Int64; readonly producerEpoch: number } | undefined;
  #sending: Sending | undefined;
  #refusedSinceMs: number | undefined;
  #number = 0;
  /**
   * The next sequence of each partition; `lost` after a batch was given up, since the next one would leave a
   * gap.
   */
  readonly #sequences = new Map<string, number | 'lost'>();

  constructor(name: string, context: ClientContext, options: ProducerOptions) {
    super(name, context);
    this.#acks = options.acks;
    this.#isIdempotent = options.isIdempotent;
  }

  act(now: Now): void {
    if (this.#isIdempotent && this.#id === undefined) {
      this.#begin();
      return;
    }
    this.#sending ??= this.#next(now);
    const to = this.#sending && this.current(this.#sending.to);
    if (to === undefined) this.#giveUp();
    if (to === undefined || to.leader < 0) this.learn(RETRY_MS);
    else this.#send(to, this.#sending!);
  }

  #begin(): void {
    const body = { transactionalId: null, transactionTimeoutMs: 60_000 };
    this.ask(this.anyBroker(), 'InitProducerId', 4, body, (answer, now) => {
      if (answer?.errorCode === errorCodes.NONE) this.#id = answer;
      this.wakeAtMs = now.monotonicMs + RETRY_MS;
    });
  }

  #next(now: Now): Sending | undefined {
    const open = this.isFinishing
      ? []
      : this.partitions.filter((one) => this.#sequences.get(keyOf(one)) !== 'lost' && this.#isMeant(one));
    const to = this.pick('partition', open);
    if (to === undefined) return undefined;
    const records = Array.from({ length: 1 + this.draw('records', MOST_RECORDS) }, () => ({
      timestamp: now.wallMs,
      key: null,
      value: encoder.encode(`${this.name}:${++this.#number}`),
    }));
    const baseSequence = this.#sequences.get(keyOf(to)) ?? 0;
    const sequence = this.#id === undefined ? {} : { ...this.#id, baseSequence: Number(baseSequence) };
    return { to, bytes: buildBatch({ records, ...sequence }, this.context.ports), count: records.length };
  }

  #isMeant({ topic }: KnownPartition): boolean {
    return !this.context.isZk || topic === LASTING_TOPIC;
  }

  #send({ leader, topic: name, topicId, partition }: KnownPartition, { bytes }: Sending): void {
    const { isZk } = this.context;
    const version = isZk ? PRODUCE_VERSION_IN_ZK_MODE : PRODUCE_VERSION;
    const topic = isZk ? { name } : { topicId };
    const topicData = [{ ...topic, partitionData: [{ index: partition, records: bytes }] }];
    const body = { acks: this.#acks, timeoutMs: PRODUCE_TIMEOUT_MS, topicData };
    this.ask(leader, 'Produce', version, body, (answer, now) => {
      const { errorCode, baseOffset } = answer?.responses[0]?.partitionResponses[0] ?? {};
      if (errorCode === errorCodes.NONE) this.#succeeded(Number(baseOffset), now);
      else this.#failed(errorCode, now);
    });
  }

  #succeeded(offset: number, now: Now): void {
    const { to, bytes, count } = this.#sending!;
    if (this.#acks === ALL) {
      this.context.histories.of(to.topicId, to.partition, to.topic).acknowledged(offset, storedCrc(bytes, 0));
      this.context.counts.acknowledged += count;
    }
    this.#sequences.set(keyOf(to), Number(this.#sequences.get(keyOf(to)) ?? 0) + count);
    this.#sending = undefined;
    this.wakeAtMs = now.monotonicMs + this.draw('pause', 2 * PAUSE_MS + 1);
  }

  #failed(errorCode: number | undefined, now: Now): void {
    if (errorCode === errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER) this.#refused(now);
    else this.#refusedSinceMs = undefined;
    // It may have been written: sending it again could repeat it.
    if (!this.#isIdempotent) this.#sending = undefined;
    this.learn(RETRY_MS);
  }

  /** A former leader lacks the latest batches, until it learns that it does not lead any more. */
  #refused({ monotonicMs }: Now): void {
    this.#refusedSinceMs ??= monotonicMs;
    if (monotonicMs - this.#refusedSinceMs < FORMER_LEADER_MS) return;
    const { topic, partition } = this.#sending!.to;
    throw new Violation(
      `${topic}-${partition} finds a gap in the sequence of ${this.name}, which leaves none`,
    );
  }

  /** The topic was deleted. */
  #giveUp(): void {
    if (this.#sending !== undefined && this.#isIdempotent)
      this.#sequences.set(keyOf(this.#sending.to), 'lost');
    this.#sending = undefined;
  }
}

const keyOf = ({ topicId, partition }: KnownPartition): string => `${topicId}-${partition}`;

/**
 * Generates the records that `ktck exchange` writes. They cover what the files of a log can contain: every
 * codec, keys, null values, headers, idempotent producers, decreasing timestamps, several segments, a raised
 * log start offset, and LogAppendTime.
 *
 * Shape   a `Load` writes its topic through one client and can continue through another, with the same
 *         producer and its next sequences.
 * Units   timestamps are milliseconds since 1970; sequences count records.
 * Errors  a rejected Produce request throws an error with topic and code.
 */

import { produceBody } from '../../conformance/driver/client/data-requests.ts';
import type { KafkaClient } from '../../conformance/driver/client/kafka-client.ts';
import { createInSmallSegments } from '../../conformance/testkit/files/partition-directory.ts';
import { type Codec, codecs } from '../../conformance/testkit/records/batches.ts';
import { buildBatch, type RecordSpec } from '../../conformance/wire/batch.ts';
import { errorText } from './error-text.ts';

export interface OpenTransaction {
  readonly producerId: bigint;
  readonly producerEpoch: number;
}

/**
 * The kinds of topics. A `numbered` one has producer ids and sequences, a `stamped` one LogAppendTime, and a
 * `trimmed` one a log start offset that DeleteRecords has raised.
 */
export const kinds = ['plain', 'numbered', 'stamped', 'trimmed', 'compacted', 'transactional'] as const;
export type Kind = (typeof kinds)[number];

const segmentBytes = 3_000;
const shared = { 'index.interval.bytes': '300', 'segment.index.bytes': '4096' };

const configsOf: Readonly<Record<Kind, Readonly<Record<string, string>>>> = {
  plain: shared,
  numbered: shared,
  stamped: { ...shared, 'message.timestamp.type': 'LogAppendTime' },
  trimmed: shared,
  compacted: { ...shared, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' },
  transactional: shared,
};

/**
 * Creates a topic for the exchange of whole directories. Its segments roll when their indexes are full,
 * because releases differ in segment.bytes.
 */
export async function createPortable(client: KafkaClient, kind: Kind, topic: string): Promise<void> {
  await client.createTopic(topic, { configs: { ...configsOf[kind], 'segment.index.bytes': '64' } });
}

export async function createFor(client: KafkaClient, kind: Kind, topic: string): Promise<void> {
  const untestable = (reason: string): never => {
    throw new Error(reason);
  };
  await createInSmallSegments({ client, untestable }, topic, segmentBytes, { configs: configsOf[kind] });
}

/** The producer fields of a batch without a producer. */
const noProducer = { producerId: -1n, producerEpoch: -1 };

/** The batches of one topic. */
export class Load {
  readonly kind: Kind;
  readonly #bornMs: bigint;
  readonly #producerId: bigint;
  readonly #producerEpoch: number;
  #batches = 0;
  #sequence = 0;
  #last: Uint8Array = new Uint8Array(0);
  open: OpenTransaction | undefined;

  private constructor(kind: Kind, bornMs: bigint, id: { producerId: bigint; producerEpoch: number }) {
    this.kind = kind;
    this.#bornMs = bornMs;
    this.#producerId = id.producerId;
    this.#producerEpoch = id.producerEpoch;
  }

  /** Starts the load of one topic, with a producer id if the broker can store one. */
  static async begin(client: KafkaClient, kind: Kind): Promise<Load> {
    const bornMs = BigInt(Math.floor((await client.now()).wallMs)) - 600_000n;
    // A broker that writes the format before 0.11 returns producer ids, but rejects batches that have one.
    const isOld = client.versions('WriteTxnMarkers') === undefined;
    return new Load(kind, bornMs, isOld ? noProducer : await client.initProducerId());
  }

  /** Whether its batches have a producer id and sequences. */
  get isNumbered(): boolean {
    return this.kind !== 'plain' && !this.#isOld;
  }

  /** Whether it uses the format before 0.11, which has no producer ids, headers or zstd. */
  get #isOld(): boolean {
    return this.#producerId === noProducer.producerId;
  }

  /** A copy of the current state, so that each reader can continue separately. */
  fork(): Load {
    const { producerId, producerEpoch } = {
      producerId: this.#producerId,
      producerEpoch: this.#producerEpoch,
    };
    const copy = new Load(this.kind, this.#bornMs, { producerId, producerEpoch });
    copy.#batches = this.#batches;
    copy.#sequence = this.#sequence;
    copy.#last = this.#last;
    copy.open = this.open;
    return copy;
  }

  get last(): Uint8Array {
    return this.#last;
  }

  /** Builds the producer's next batch and counts it as sent. */
  next(): Uint8Array {
    const number = this.#batches++;
    const records = Array.from({ length: 1 + (number % 4) }, (_, at) => this.#record(number, at));
    const known = this.#isOld ? codecs.filter((each) => each !== 'zstd') : codecs;
    const codec: Codec = known[number % known.length]!;
    const numbered = { producerId: this.#producerId, producerEpoch: this.#producerEpoch };
    const bytes = buildBatch({
      records,
      codec,
      ...(this.isNumbered ? { ...numbered, baseSequence: this.#sequence } : {}),
    });
    this.#sequence += records.length;
    this.#last = bytes;
    return bytes;
  }

  /** Builds a batch after a gap in the sequence. */
  gap(): Uint8Array {
    const later = this.fork();
    later.#sequence += 9;
    return later.next();
  }

  /**
   * Builds record `at` of batch `number`. The constants only vary the records: every fifth batch goes back in
   * time, and every seventh has null values, except in a `plain` topic.
   */
  #record(number: number, at: number): RecordSpec {
    const size = 20 + ((number * 37 + at) % 160);
    const step = BigInt(number * 1_000 - (number % 5 === 3 ? 2_500 : 0) + at);
    const isNull = number % 7 === 5;
    const key = this.kind === 'compacted' ? `k${(number + at) % 5}` : at % 3 === 2 ? null : `key-${number}`;
    return {
      key,
      value: isNull && this.kind !== 'plain' ? null : `${number}.${at}-`.padEnd(size, 'v'),
      timestamp: this.#bornMs + step,
      headers:
        at % 2 === 0 && !this.#isOld
          ? [
              { key: 'trace', value: `t${number}` },
              { key: 'none', value: null },
            ]
          : [],
    };
  }

  /** Sends `count` batches and waits for each. */
  async write(client: KafkaClient, topic: string, count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      const { errorCode } = await client.produce(topic, 0, this.next());
      if (errorCode !== 0) throw new Error(`${topic}: a batch was rejected with ${errorText(errorCode)}`);
    }
  }

  /** Sends batches without waiting, so that they are in flight when the broker is killed. */
  async leaveInFlight(client: KafkaClient, topic: string, count: number): Promise<void> {
    const version = client.version('Produce', 12);
    const connection = await client.connect();
    const later = this.fork();
    for (let i = 0; i < count; i++)
      await connection.send(
        'Produce',
        version,
        produceBody(version, { topic, id: '', partition: 0, records: later.next() }),
      );
  }

  /**
   * Counts the batches that were in flight at a kill as sent, as far as the log has grown by their `records`.
   */
  catchUp(records: number): void {
    while (records > 0) {
      const before = this.#sequence;
      this.next();
      records -= this.#sequence - before;
    }
  }
}

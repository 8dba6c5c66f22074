/**
 * An emulated client as a producer: it numbers the batches of each partition, and remembers what it has
 * written.
 *
 * It throws `Broken` where the real library would fail. `failsOn` says whether this library is known to fail
 * on such a response.
 */
import type { Connection } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { Tree } from '../../wire/tree.ts';
import { Broken, type Emulator, isRefusedError } from './emulator.ts';
import { encodeAsClient, type ProducerFields, wallMs } from './records.ts';
import { ignoringNames } from './strictness.ts';
import { findController, requireEntry, type Topic, versionLimit } from './topics.ts';

export type Identity = { readonly producerId: bigint; readonly producerEpoch: number };

export const identityIn = ({ producerId, producerEpoch }: Tree): Identity =>
  ({ producerId, producerEpoch }) as Identity;

export async function initProducer(emulator: Emulator, transactionalId: string | null): Promise<Identity> {
  const turnedOff = emulator.whyTurnedOff('format 2');
  if (turnedOff) throw turnedOff;
  if (transactionalId === null && emulator.facts.asksControllerForId) await findController(emulator);
  const transactionTimeoutMs =
    emulator.sends[transactionalId === null ? 'idempotentTimeoutMs' : 'transactionTimeoutMs'];
  const identity = identityIn(
    await emulator.ask('InitProducerId', { transactionalId, transactionTimeoutMs }),
  );
  if (identity.producerId < 0n && emulator.failsOn('producer id −1'))
    throw new Broken('InitProducerId without an error has no producer id', 'TOP-024', {
      field: 'producerId',
    });
  return identity;
}

/** One batch. By default the client encodes its values. */
export interface Entry {
  readonly partition: number;
  readonly values: readonly string[];
  readonly encode?: (timestamp: bigint, producer: ProducerFields) => Uint8Array;
}

export interface Writing {
  readonly identity?: Identity | undefined;
  readonly transactionalId?: string;
  readonly atMost?: number;
}

export class Producer {
  /** The values that it has written to each partition. Their number is the next sequence number. */
  readonly written: string[][] = [];
  readonly #emulator: Emulator;
  readonly #topic: Topic;
  readonly #writing: Writing;

  constructor(emulator: Emulator, topic: Topic, writing: Writing = {}) {
    this.#emulator = emulator;
    this.#topic = topic;
    this.#writing = writing;
  }

  /**
   * Sends one request, with `isRepeated` twice, as after a lost response. Returns the base offset of each
   * entry.
   */
  async send(entries: readonly Entry[], isRepeated = false): Promise<(bigint | undefined)[]> {
    const emulator = this.#emulator;
    const atMost = this.#versionLimit();
    const body = await this.#request(entries, this.#writing.identity ? -1 : emulator.facts.acks);
    try {
      const { responses } = await emulator.ask('Produce', body, { atMost });
      for (const { partition } of entries)
        requireEntry(emulator, 'Produce', responses, this.#topic, partition);
      if (isRepeated)
        await emulator
          .ask('Produce', body, { atMost, handles: ['DUPLICATE_SEQUENCE_NUMBER'] })
          .catch(asRetry);
      if (ignoringNames.Produce!.includes(emulator.facts.key) && entries.length > 1) return [];
      const rows = asList(responses).flatMap(({ partitionResponses }) => asList(partitionResponses));
      return entries.map(
        ({ partition }) => rows.find(({ index }) => index === partition)?.baseOffset as bigint | undefined,
      );
    } catch (error) {
      const turnedOff = emulator.whyTurnedOff('format 2');
      if (!turnedOff || !(error instanceof Broken)) throw error;
      const cause = `${turnedOff.message}, so the client sends an old record format, which is refused`;
      throw new Broken(cause, turnedOff.requirement, turnedOff.facts);
    }
  }

  /** One request with acks=0 for each value, all on this connection. */
  async sendWithoutAcks(connection: Connection, partition: number, values: readonly string[]): Promise<void> {
    const emulator = this.#emulator;
    const version = emulator.version('Produce', this.#versionLimit())!;
    for (const value of values)
      await emulator.begin(
        connection,
        'Produce',
        version,
        await this.#request([{ partition, values: [value] }], 0),
      );
  }

  #versionLimit(): number {
    const emulator = this.#emulator;
    const { atMost = Number.POSITIVE_INFINITY } = this.#writing;
    const limit = Math.min(atMost, versionLimit(this.#topic, 'records'));
    if (!emulator.failsOn('Produce v13 without topic ids') || emulator.version('Produce', atMost)! <= limit)
      return limit;
    emulator.requireVersion('Metadata', 10);
    throw new Broken('Produce v13 is advertised, but Metadata has no topic id for it', undefined, {
      field: 'topicId',
    });
  }

  async #request(entries: readonly Entry[], acks: number): Promise<Tree> {
    const { identity, transactionalId = null } = this.#writing;
    const timestamp = await wallMs(this.#emulator.client);
    const partitionData = entries.map(({ partition, values, encode }) => {
      const log = this.written[partition] ?? [];
      const producer = identity
        ? { ...identity, baseSequence: log.length, transactional: transactionalId !== null }
        : {};
      this.written[partition] = [...log, ...values];
      return {
        index: partition,
        records: encode?.(timestamp, producer) ?? encodeAsClient(this.#emulator, values, timestamp, producer),
      };
    });
    const { name, topicId } = this.#topic;
    return {
      transactionalId,
      acks,
      timeoutMs: this.#emulator.sends.produceTimeoutMs,
      topicData: [{ name, topicId, partitionData }],
    };
  }
}

function asRetry(error: unknown): never {
  if (!isRefusedError(error)) throw error;
  throw new Broken(`${error.message} for the retry of a batch that it has stored`, 'IDM-001', {
    consequence: 'error',
  });
}

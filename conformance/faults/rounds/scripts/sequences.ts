/**
 * The script of an idempotent producer: it gets its id, writes in sequence, and raises its epoch. A new
 * leader must recognize its retry, and refuse a gap or an earlier epoch.
 *
 * The producer takes one step in each round of faults. After it come its *questions*: requests whose right
 * answer it knows (`script.ts`).
 */
import { DUPLICATE_SEQUENCE_NUMBER, NONE } from '../../../../spec/protocol/generated/error-codes.ts';
import { producedPartition } from '../../../testkit/cluster/partition-requests.ts';
import { batch } from '../../../testkit/records/batches.ts';
import type { Request } from '../../../wire/messages.ts';
import type { RoundSession } from '../session.ts';
import {
  acceptance,
  outcome,
  type Question,
  question,
  type Script,
  type ScriptKind,
  type ScriptStep,
} from './script.ts';

/** A sequence number that no batch of the script reaches. */
const distantSequence = 100;

class Sequences implements Script {
  readonly steps: readonly ScriptStep[];
  readonly #session: RoundSession;
  #producerId: bigint | undefined;
  #questions: Question[] = [];

  constructor(session: RoundSession) {
    const at = session.partition;
    this.#session = session;
    this.steps = [
      { at: 'broker', send: (node) => this.#getId(node) },
      // Two batches in epoch 0, with the sequences 0 and 2, and then the first batch of epoch 1.
      { at, send: (node) => this.#write(node, 0, 0) },
      { at, send: (node) => this.#write(node, 0, 2), growsOld: true },
      { at, send: (node) => this.#write(node, 1, 0), growsOld: true },
    ];
  }

  questions(): Question[] {
    return this.#questions;
  }

  /** Gets and keeps a new producer id, and returns whether that has succeeded. */
  async #getId(node: number): Promise<boolean> {
    this.#producerId = (await this.#session.newProducer(node))?.producerId;
    return this.#producerId !== undefined;
  }

  /**
   * Writes a batch, and returns whether it is acknowledged. Its retry and an invalid batch then become the
   * questions.
   */
  async #write(node: number, epoch: number, sequence: number): Promise<boolean> {
    const at = this.#session.partition;
    const request = await this.#twoRecords(epoch, sequence);
    const stored = producedPartition(await this.#session.succeed(node, request));
    if (!stored) return false;

    const expected = `acknowledged at offset ${stored.baseOffset}`;
    const retry = question({
      requirement: 'IDM-001',
      what: 'a retry of the last batch of a producer',
      at,
      request,
      read: (response) => {
        const row = producedPartition(response);
        // A new leader need not know the offset (GUA-020).
        if (row?.errorCode === DUPLICATE_SEQUENCE_NUMBER) return expected;
        return row?.errorCode === NONE ? `acknowledged at offset ${row.baseOffset}` : outcome(response);
      },
      expected,
    });
    const invalid =
      epoch === 0
        ? ({
            requirement: 'IDM-002',
            what: 'a batch after a gap in the sequence',
            request: await this.#twoRecords(0, distantSequence),
          } as const)
        : ({
            requirement: 'IDM-003',
            what: 'a batch with an earlier epoch',
            request: await this.#twoRecords(0, 4),
          } as const);

    this.#questions = [
      retry,
      question({ ...invalid, at, read: acceptance, expected: 'refused', isFencedWrite: true }),
    ];
    return true;
  }

  async #twoRecords(producerEpoch: number, baseSequence: number): Promise<Request<'Produce'>> {
    const session = this.#session;
    const records = [await session.newRecord(), await session.newRecord()];
    return session.partition.produceRequest(
      batch(records, { producerId: this.#producerId!, producerEpoch, baseSequence }),
    );
  }
}

export const sequences: ScriptKind = {
  name: 'sequences of idempotent producers',
  needs: 'producers',
  newClient: (session) => () => new Sequences(session),
};

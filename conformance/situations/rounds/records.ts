/**
 * The producers and consumers of the rounds. The checker of acknowledged data compares their responses.
 *
 * Shape   each idempotent producer writes one batch, and only sends that batch again.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { batchesOf, producedRow, succeeded } from '../../testkit/cluster/partition-requests.ts';
import { batch, contents } from '../../testkit/records/batches.ts';
import type { RoundSession } from './session.ts';

/** No burst begins beyond these, because the checker of acknowledged data keeps every record in memory. */
const mostRecords = 100_000;
const mostBursts = 16;
const burstConnections = 16;
const partitionMaxBytes = 32_768;

export class Records {
  lastStableOffset = 0;
  /** By node, a description of its last response to Fetch, if that was an error. */
  readonly refusedReads = new Map<number, string>();
  readonly #session: RoundSession;
  /** By node and isolation level, the next offset to fetch. */
  readonly #positions = new Map<number, number[]>();
  /** Consumers skip these offsets; only the final read has them. */
  readonly #bursts: { readonly start: number; readonly end: number }[] = [];
  readonly #batches: Uint8Array[] = [];
  /** By node, the error of its last response to Produce. */
  readonly #writeErrors = new Map<number, unknown>();
  #written = 0;
  /** A burst that has ended early counts in part. */
  #writtenBursts = 0;
  #end = 0;

  constructor(session: RoundSession) {
    this.#session = session;
  }

  /** Says how the nodes have answered their last writes, if any has refused one. */
  get refusedWrites(): string | undefined {
    const errors = [...this.#writeErrors]
      .filter(([, code]) => code)
      .map(([node, code]) => `${errorName(Number(code)) ?? code} at node ${node}`);
    return errors.length > 0
      ? `Produce to ${this.#session.partition.topic}-0: ${errors.join(', ')}`
      : undefined;
  }

  /** Returns whether the node acknowledges a new record. */
  async write(node: number, { sizeBytes = 0, timeoutMs = 5_000 } = {}): Promise<boolean> {
    this.#written++;
    const record = await this.#session.newRecord(sizeBytes);
    return await this.#send(node, batch([record]), timeoutMs);
  }

  /** Writes enough for a snapshot and a new segment. A size that the subject states gets more time. */
  async burst(node: number, isWanted = (): boolean => true): Promise<void> {
    if (this.#writtenBursts >= mostBursts || this.#written > mostRecords) return;
    const { client, cluster, leaveOut } = this.#session.judge;
    const { writes = client.clock === 'real' ? 1_280 : 64, bytes = 1_200_000 } = cluster.burst ?? {};
    const start = this.#end;
    const count = Math.max(writes, Math.ceil(bytes / partitionMaxBytes));
    let left = count;
    const sizeBytes = Math.ceil(bytes / left);
    const writers = Array.from({ length: burstConnections }, () =>
      this.#session.spawn(async () => {
        while (left > 0 && isWanted() && (await this.write(node, { sizeBytes }))) left--;
      }),
    );
    await this.#session.within(cluster.burst ? 120_000 : 8_000, () =>
      writers.every((hasEnded) => hasEnded()),
    );
    if (left > 0 && isWanted())
      leaveOut('a part of a burst of writes, which the leader did not acknowledge in time');

    this.#writtenBursts += 1 - left / count;
    left = 0;
    this.#bursts.push({ start, end: this.#end });
  }

  /** Adds an idempotent producer, whose batch is first sent during the next fault. */
  async addProducer(node: number): Promise<boolean> {
    const producer = await this.#session.newProducer(node);
    if (!producer) return false;

    const record = await this.#session.partition.recordOf(`producer ${producer.producerId}`);
    this.#batches.push(batch([record], { ...producer, baseSequence: 0 }));
    return true;
  }

  /** Sends the batches of these producers; −1 is the newest. */
  async sendBatches(node: number, producers: readonly number[]): Promise<void> {
    const batches = new Set(producers.flatMap((at) => this.#batches.at(at) ?? []));
    await Promise.all([...batches].map((records) => this.#send(node, records, 5_000)));
  }

  /** Lets the next read at the node begin with the oldest records. */
  rewind(node: number): void {
    this.#positions.delete(node);
  }

  /**
   * Fetches all that the node has not served yet, except bursts. It notes errors and the last stable offset.
   */
  async read(node: number, isolationLevel = 0): Promise<void> {
    const positions = this.#positions.get(node) ?? [0, 0];
    this.#positions.set(node, positions);
    for (let from = -1; positions[isolationLevel]! > from; ) {
      from = positions[isolationLevel]!;
      const request = this.#session.partition.fetchRequest(BigInt(from), {
        isolationLevel,
        partitionMaxBytes,
      });
      const response = await this.#session.ask(node, request);
      const errorCode = response?.responses[0]?.partitions[0]?.errorCode;
      const error = errorCode && (errorName(errorCode) ?? `error ${errorCode}`);
      if (error) this.refusedReads.set(node, `node ${node} answers Fetch at offset ${from} with ${error}`);
      else this.refusedReads.delete(node);

      const row = succeeded(response?.responses[0]?.partitions[0]);
      if (row && isolationLevel === 1) this.lastStableOffset = Number(row.lastStableOffset);
      for (const { offset } of contents(batchesOf(row))) {
        const burst = this.#bursts.find(({ start, end }) => start <= offset && offset < end);
        positions[isolationLevel] = burst?.end ?? Number(offset) + 1;
      }
    }
  }

  async listLatest(node: number): Promise<void> {
    await this.#session.ask(node, this.#session.partition.listRequest(-1n));
  }

  /** Produces a batch, and returns whether it is acknowledged. */
  async #send(node: number, records: Uint8Array, timeoutMs: number): Promise<boolean> {
    const request = this.#session.partition.produceRequest(records, { timeoutMs });
    const row = producedRow(await this.#session.ask(node, request, timeoutMs + 1_000));
    if (row) this.#writeErrors.set(node, row.errorCode);
    if (row?.errorCode !== NONE) return false;

    this.#end = Math.max(this.#end, Number(row.baseOffset) + 1);
    return true;
  }
}

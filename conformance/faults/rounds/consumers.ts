/**
 * The consumers that read the main partition of the fault rounds, one at each node. They check nothing
 * themselves: the runner sees every response, and compares it with the acknowledged records.
 */

import { batchesOf, withoutError } from '../../testkit/cluster/partition-requests.ts';
import { contents } from '../../testkit/records/batches.ts';
import { nameOf } from '../workload/writers.ts';
import type { Burst } from './producers.ts';
import type { RoundSession } from './session.ts';

const partitionMaxBytes = 32_768;

export class Consumers {
  lastStableOffset = 0;
  /** By node, a description of its last response to Fetch, if that was an error. */
  readonly refusedReads = new Map<number, string>();
  readonly #session: RoundSession;
  /** By node and isolation level, the next offset to fetch. */
  readonly #positions = new Map<number, number[]>();
  readonly #bursts: readonly Burst[];

  /**
   * `bursts` are the offset ranges of large series of writes. The consumers skip them, and leave them to the
   * runner's final read.
   */
  constructor(session: RoundSession, bursts: readonly Burst[]) {
    this.#session = session;
    this.#bursts = bursts;
  }

  /** Lets the next read at the node begin with the oldest records. */
  rewind(node: number): void {
    this.#positions.delete(node);
  }

  /**
   * Starts as a new consumer does: it connects, asks for the earliest offset, and reads from the beginning.
   */
  async startAnew(node: number): Promise<void> {
    const session = this.#session;
    await session.disconnect(node);
    await session.ask(node, session.partition.listRequest(-2n));
    this.rewind(node);
    await this.read(node);
  }

  /**
   * Fetches all that the node has not served yet, except bursts. It notes errors and the last stable offset.
   */
  async read(node: number, isolationLevel = 0): Promise<void> {
    const positions = this.#positions.get(node) ?? [0, 0];
    this.#positions.set(node, positions);
    for (let from = -1; positions[isolationLevel]! > from;) {
      from = positions[isolationLevel]!;
      const request = this.#session.partition.fetchRequest(BigInt(from), {
        isolationLevel,
        partitionMaxBytes,
      });
      const response = await this.#session.ask(node, request);
      const errorCode = response?.responses[0]?.partitions[0]?.errorCode;
      const error = errorCode && nameOf(errorCode);
      if (error) this.refusedReads.set(node, `node ${node} answers Fetch at offset ${from} with ${error}`);
      else this.refusedReads.delete(node);

      const row = withoutError(response?.responses[0]?.partitions[0]);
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
}

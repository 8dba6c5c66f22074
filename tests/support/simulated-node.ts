/**
 * Runs one reference broker on a simulated disk without a network.
 *
 *     const life = Life.start(disk);           // or the message with which it refuses to start
 *     life.ask(createRequest()); life.stop();
 *
 * Shape   `Life`, and requests for one topic with small segments.
 * Units   milliseconds of a clock that only `wait` advances.
 * Errors  `DiskFault`, which ends the node, as on a real host. Any other exception is a bug.
 */

import { MetadataError } from '../../reference/cluster/metadata/record-framing.ts';
import type { Now } from '../../reference/core/base/actor.ts';
import { monotonicMs, wallMs } from '../../reference/core/base/ids.ts';
import { DiskFault } from '../../reference/core/ports/disk.ts';
import type { OutgoingPart } from '../../reference/core/ports/network.ts';
import { codec } from '../../reference/core/protocol/codec.ts';
import { decodeResponseHeader, encodeRequest } from '../../reference/core/protocol/headers.ts';
import { batchesIn } from '../../reference/core/records/batch-cursor.ts';
import { buildBatch } from '../../reference/core/records/build-batch.ts';
import { nodeExpressions } from '../../reference/hosts/node/ports/expressions.ts';
import { readParts } from '../../reference/hosts/sim/read-parts.ts';
import { SimDisk } from '../../reference/hosts/sim/sim-disk.ts';
import type { RunningNode } from '../../reference/hosts/sim/sim-node.ts';
import { nodeMaker } from '../../reference/hosts/sim/start-simulated.ts';
import { NodeUnavailable } from '../../reference/node/broker/node.ts';
import { compression, digest } from '../../reference/testing/disk-log.ts';
import { seededRandom } from '../../reference/testing/disk-random.ts';

/** The log directory of the broker. */
export const ROOT = 'data';
/** The wall clock at the start. */
export const T0 = 1_735_689_600_000;
const TOPIC = 'orders';
const PRODUCE = 0;
const FETCH = 1;
const CONFIG = { 'log.index.interval.bytes': '100', 'log.flush.interval.messages': '1' };
const SMALL_SEGMENTS = [
  { name: 'internal.segment.bytes', value: '2000' },
  { name: 'flush.messages', value: '1' },
];
const header = { correlationId: 1, clientId: 'test' };
const now = (elapsedMs: number): Now => ({
  monotonicMs: monotonicMs(elapsedMs),
  wallMs: wallMs(T0 + elapsedMs),
});

/** An empty disk. */
export const newDisk = (capacityBytes = Number.MAX_SAFE_INTEGER): SimDisk =>
  new SimDisk({ random: seededRandom(1), clock: () => now(0).wallMs, capacityBytes });

/** A broker that runs until it is stopped or its disk fails. */
export class Life {
  readonly #core: RunningNode;
  #answers: Uint8Array[] = [];
  #elapsedMs = 0;

  private constructor(core: RunningNode) {
    this.#core = core;
  }

  /** Starts the broker; returns the message if it refuses to start. */
  static start(disk: SimDisk): Life | string {
    let life: Life | undefined;
    const network = {
      send: (_: number, parts: readonly OutgoingPart[]): void => {
        if (life !== undefined) life.#took(parts);
      },
      pause: () => undefined,
      resume: () => undefined,
      close: () => undefined,
      connect: () => 0,
    };
    const ports = {
      disk,
      network,
      random: seededRandom(1),
      compression,
      digest,
      expressions: nodeExpressions,
    };
    try {
      const core = nodeMaker({ brokers: 1 })(1, ports, CONFIG, now(0));
      if ('refused' in core) return core.refused;
      life = new Life(core);
      while (life.#giveTurns());
      return life;
    } catch (error) {
      if (error instanceof DiskFault || error instanceof MetadataError || error instanceof NodeUnavailable)
        return error.message;
      throw error;
    }
  }

  #took(parts: readonly OutgoingPart[]): void {
    this.#answers.push(readParts(parts));
  }

  /** False if no actor has had something to do. */
  #giveTurns(): boolean {
    const busy = this.#core.actors.filter(
      (actor) => actor.hasMail() || (actor.nextDeadline() ?? Number.POSITIVE_INFINITY) <= this.#elapsedMs,
    );
    for (const actor of busy) actor.turn(now(this.#elapsedMs));
    return busy.length > 0;
  }

  /**
   * Sends a request, runs the broker until it is idle, and returns the response without its length prefix.
   */
  ask(request: Uint8Array): Uint8Array {
    this.#answers = [];
    const { listener } = this.#core;
    listener.opened(1, '127.0.0.1');
    listener.received(1, request);
    while (this.#giveTurns());
    listener.closed(1);
    const [answer, second] = this.#answers;
    if (answer === undefined || second !== undefined)
      throw new Error(`${this.#answers.length} answers to one request`);
    return answer.subarray(4);
  }

  /** Runs the background tasks of a minute. */
  wait(): void {
    this.#elapsedMs += 60_000;
    for (const actor of this.#core.actors) actor.turn(now(this.#elapsedMs));
  }

  stop(): void {
    this.#core.stop?.(now(this.#elapsedMs));
    while (this.#core.state === 'stopping') if (!this.#giveTurns()) this.#elapsedMs += 1;
    this.#core.close(now(this.#elapsedMs));
  }
}

/** A CreateTopics request for the topic. */
export function createRequest(): Uint8Array {
  const topic = {
    name: TOPIC,
    numPartitions: 2,
    replicationFactor: 1,
    assignments: [],
    configs: SMALL_SEGMENTS,
  };
  return encodeRequest('CreateTopics', 7, header, { topics: [topic], timeoutMs: 1_000 });
}

/** A Produce request with one record for partition 0. */
export function produceRequest(value: string): Uint8Array {
  const records = [{ timestamp: T0, key: null, value: new TextEncoder().encode(value.repeat(30)) }];
  const batch = buildBatch({ records }, { digest, compression });
  const partitionData = [{ index: 0, records: batch }];
  const body = { acks: -1, timeoutMs: 0, transactionalId: null, topicData: [{ name: TOPIC, partitionData }] };
  return encodeRequest('Produce', 9, header, body);
}

/** A Fetch request for partition 0 from this offset on. */
export function fetchRequest(fetchOffset: number): Uint8Array {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 10_000 }];
  const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: 100_000, sessionEpoch: -1 };
  return encodeRequest('Fetch', 12, header, { ...limits, topics: [{ topic: TOPIC, partitions }] });
}

/** A ListOffsets request for this timestamp in partition 0. */
export function listRequest(timestamp: number): Uint8Array {
  const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp, currentLeaderEpoch: -1 }] }];
  return encodeRequest('ListOffsets', 7, header, { replicaId: -1, topics });
}

/** The error code of a Produce response. */
export function producedError(frame: Uint8Array): number | undefined {
  const { end } = decodeResponseHeader(PRODUCE, 9, frame);
  return codec('ProduceResponse', 9).decode(frame, end).value.responses[0]?.partitionResponses[0]?.errorCode;
}

/** The number of batches in a Fetch response. */
export function fetchedBatches(frame: Uint8Array): number {
  const { end } = decodeResponseHeader(FETCH, 12, frame);
  const records = codec('FetchResponse', 12).decode(frame, end).value.responses[0]?.partitions[0]?.records;
  return records ? batchesIn(records).positions.length : 0;
}

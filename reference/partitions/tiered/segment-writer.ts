/**
 * Copies one segment to the remote tier, or deletes one there. The metadata names an object before it is
 * written and until it is removed:
 *
 *     copy-started   → put all objects    → copy-finished
 *     delete-started → remove all objects → delete-finished
 *
 * Shape   steps of a job. Each answers why it failed, or `undefined`.
 * Units   milliseconds and bytes.
 * Errors  a call that failed may still take effect. The leader finds what is left in the metadata, and
 *         deletes it.
 * Source  kafka 3.9: core/src/main/java/kafka/log/remote/RemoteLogManager.java#copyLogSegment,
 *         #deleteRemoteLogSegment
 */
import type { Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Digest } from '../../core/ports/codecs.ts';
import type { OutgoingPart } from '../../core/ports/network.ts';
import type { Random } from '../../core/ports/random.ts';
import type { RemoteCall, RemoteStore, RemoteWriteResult } from '../../core/ports/remote-store.ts';
import { readUuid } from '../../core/protocol/uuid.ts';
import { type DeletionEvidence, deletionReason } from '../../storage/tiered/deletion-reason.ts';
import { encodeChecksums } from '../../storage/tiered/index-checksums.ts';
import type { RemoteMetadata } from '../../storage/tiered/remote-metadata.ts';
import {
  OBJECT_KINDS,
  objectKey,
  type RemotePartition,
  type RemoteSegment,
  type SegmentEvent,
  type SegmentUpdate,
} from '../../storage/tiered/remote-segment.ts';
import type { SegmentCopy } from '../../storage/tiered/segment-copy.ts';
import type { Steps } from './job-pool.ts';

export interface WriterOptions {
  readonly nodeId: number;
  readonly store: RemoteStore;
  readonly metadata: RemoteMetadata;
  readonly config: () => BrokerConfig;
  readonly ports: { readonly random: Random; readonly digest: Digest };
}

export type Failure = string | undefined;
type StoreCall = (done: (result: RemoteWriteResult) => void) => RemoteCall;

/** A call is given up after this time, and the time that its bytes take at the slowest rate. */
const CALL_TIMEOUT_MS = 30_000;
const SLOWEST_BYTES_PER_MS = 256;
/**
 * After these times the objects of an unfinished copy are removed again: a failed put may have completed
 * since.
 */
const LATE_PUT_DELAYS_MS = [10_000, 600_000];

const OWN_COPY = { kind: 'own-copy' } as const;
const NOT_STORED = '__remote_log_metadata could not be written';

export class SegmentWriter {
  readonly #options: WriterOptions;
  /** Ids of the segments that this broker is copying. */
  readonly #copying = new Set<string>();
  /** Unfinished copies that were deleted since the last pass. */
  readonly #abandoned: RemoteSegment[] = [];
  #lateRemovals: { readonly segment: RemoteSegment; readonly dueAt: MonotonicMs }[] = [];

  constructor(options: WriterOptions) {
    this.#options = options;
  }

  isCopying({ id }: RemoteSegment): boolean {
    return this.#copying.has(id);
  }

  /**
   * Copies a segment to the remote tier, and records that in the metadata. A failed or unwanted upload is
   * deleted again. `isWanted` is false when the log may have changed under the copy, or must not be copied
   * any more. An unwanted copy is no failure. It always releases `copy.records`.
   */
  *copy(partition: RemotePartition, copy: SegmentCopy, isWanted: () => boolean): Steps<Failure> {
    const { nodeId, ports } = this.#options;
    const id = readUuid(ports.random.bytes('remote-segment', 16), 0); // TIR-009: a new one for each attempt.
    const segment = { ...partition, ...copy.metadata, id, brokerId: nodeId, state: 'copy-started' as const };
    this.#copying.add(id);
    try {
      if (!(yield* this.#write(segment))) return NOT_STORED; // TIR-048
      const failure = isWanted() ? yield* this.#put(segment, copy) : undefined;
      if (failure === undefined && isWanted()) return yield* this.#finish(segment, copy); // TIR-008
      yield* this.delete(segment, OWN_COPY);
      return failure;
    } finally {
      copy.records.release();
      this.#copying.delete(id);
    }
  }

  /**
   * Deletes a remote segment, and records that in the metadata. It also completes a deletion that another
   * broker has begun. It asserts that the evidence gives a reason for the deletion.
   */
  *delete(segment: RemoteSegment, evidence: DeletionEvidence): Steps<Failure> {
    assert(deletionReason(segment, evidence) !== undefined, 'a remote segment is deleted only for a reason');
    const before = this.#stateOf(segment);
    const isBegun = before === 'delete-started' || before === undefined;
    if (!isBegun && !(yield* this.#write(updateOf(segment, 'delete-started')))) return NOT_STORED; // TIR-048
    if (segment.state === 'copy-started') this.#abandoned.push(segment);
    const failure = yield* this.removeObjects(segment);
    if (failure !== undefined || this.#stateOf(segment) === undefined) return failure;
    return (yield* this.#write(updateOf(segment, 'delete-finished'))) ? undefined : NOT_STORED;
  }

  /** Removes from the store all objects of a segment whose deletion has begun. @requirement TIR-015 */
  removeObjects(segment: RemoteSegment): Steps<Failure> {
    const { store } = this.#options;
    const calls = OBJECT_KINDS.map(
      (kind): StoreCall =>
        (done) =>
          store.remove(objectKey(segment, kind), done),
    );
    return callAll(calls, CALL_TIMEOUT_MS);
  }

  /**
   * Schedules late removals for newly abandoned copies, and takes those whose objects are due for removal
   * now.
   */
  takeAbandoned(now: Now): RemoteSegment[] {
    for (const segment of this.#abandoned.splice(0))
      for (const delayMs of LATE_PUT_DELAYS_MS)
        this.#lateRemovals.push({ segment, dueAt: later(now.monotonicMs, delayMs) });
    const due = this.#lateRemovals.filter(({ dueAt }) => dueAt <= now.monotonicMs);
    this.#lateRemovals = this.#lateRemovals.filter(({ dueAt }) => dueAt > now.monotonicMs);
    return due.map(({ segment }) => segment);
  }

  /** Uploads the records and the other objects of a segment, all at once. */
  #put(segment: RemoteSegment, { records, objects }: SegmentCopy): Steps<Failure> {
    const { store } = this.#options;
    const calls = OBJECT_KINDS.flatMap((kind): StoreCall[] => {
      const part: OutgoingPart | undefined = kind === 'log' ? records : objects[kind];
      return part === undefined ? [] : [(done) => store.put(objectKey(segment, kind), [part], done)];
    });
    return callAll(calls, CALL_TIMEOUT_MS + Math.ceil(segment.sizeBytes / SLOWEST_BYTES_PER_MS));
  }

  /**
   * Records the copy as finished, with its checksums if they fit into the custom metadata. It deletes the
   * copy if a later leader has given it up.
   */
  *#finish(segment: RemoteSegment, { objects }: SegmentCopy): Steps<Failure> {
    const { config, metadata, ports } = this.#options;
    const checksums = encodeChecksums(objects, ports.digest);
    const fits = checksums.length <= config().number('remote.log.metadata.custom.metadata.max.bytes');
    const finished = { ...updateOf(segment, 'copy-finished'), customMetadata: fits ? checksums : undefined };
    if (!(yield* this.#write(finished))) return NOT_STORED; // TIR-048
    // A later leader may have deleted the segment before its objects were there.
    const segments = metadata.segmentsOf(segment);
    const isDeleted = segments !== undefined && segments.get(segment.id)?.state !== 'copy-finished';
    return isDeleted ? yield* this.delete(segment, OWN_COPY) : undefined;
  }

  /** Writes an event to the metadata, waits, and returns whether it was stored. */
  *#write(event: SegmentEvent): Steps<boolean> {
    let isStored = false;
    yield {
      begin: (resume, now) => {
        const done = (result: boolean): void => {
          isStored = result;
          resume();
        };
        this.#options.metadata.write(event, done, now);
      },
    };
    return isStored;
  }

  #stateOf(segment: RemoteSegment): RemoteSegment['state'] | undefined {
    return this.#options.metadata.segmentsOf(segment)?.get(segment.id)?.state;
  }
}

function updateOf(segment: RemoteSegment, state: SegmentUpdate['state']): SegmentUpdate {
  const { topic, topicId, partition, id, customMetadata } = segment;
  return { topic, topicId, partition, id, state, customMetadata };
}

/**
 * Makes all calls at once, waits for all of them or for the timeout, and returns the first failure. Calls
 * that are still running then are cancelled.
 */
function* callAll(calls: readonly StoreCall[], timeoutMs: number): Steps<Failure> {
  const results: RemoteWriteResult[] = [];
  let running: RemoteCall[] = [];
  try {
    yield {
      timeoutMs,
      begin: (resume) => {
        const done = (result: RemoteWriteResult): void => {
          if (results.push(result) === calls.length) resume();
        };
        running = calls.map((call) => call(done));
      },
    };
  } finally {
    for (const call of running) call.cancel();
  }

  if (results.length < calls.length) return `the remote tier did not respond within ${timeoutMs} ms`;
  return results.find((result) => result.kind === 'failed')?.reason;
}

/**
 * Records the requests and responses of one test, from which its acknowledged data and its timeline are
 * derived. Most tests never need them, so they are decoded only on demand, or when they exceed 4 MiB.
 *
 * Decoding adds each exchange to its *scope*: the partition, group or transactional id that it is about.
 *
 * Of the exchanges that were decoded on demand, the last 16 MiB keep their bytes. The others keep them only
 * if they show a contradiction.
 */

import type { ExchangeObserver, TranscriptFrame } from '../../../driver/client/transcript.ts';
import type { Session } from '../../../driver/subject/session.ts';
import { isZkWrite } from '../../../wire/zookeeper.ts';
import type { ClusterWatch, ControlCall } from './cluster-watch.ts';
import type { Shown } from './effects.ts';
import type { Frames } from './events.ts';
import type { FrameArchive } from './frame-archive.ts';
import type { DecodedExchange } from './scope.ts';
import { Scopes } from './scopes.ts';

const budgetBytes = 4 * 1024 * 1024;
const mostKeptBytes = 16 * 1024 * 1024;
/** What a frame takes besides its bytes. */
const overheadBytes = 200;

/** The memory that the last frame takes. The request of an exchange was counted when it was sent. */
const sizeOf = (frames: Frames): number => frames.at(-1)!.bytes.byteLength + overheadBytes;

const sizeOfDecoded = ({ frames }: DecodedExchange): number => sizeOf(frames.slice(0, 1)) + sizeOf(frames);

export class Journal implements ExchangeObserver {
  readonly watch: ClusterWatch;
  readonly beganMs: number;
  /** The case has encoded a request to a broker itself. */
  hasSentRawBytes = false;
  hasChangedZooKeeper = false;
  /** Without a write or a fault, no exchange needs to be decoded for a verdict. */
  hasWritten = false;
  /** Gets every exchange, if the journal is to be stored. */
  archive: FrameArchive | undefined;
  readonly #zookeeper: number | undefined;
  readonly #scopes = new Scopes();
  /** Requests, and requests with their responses, in the order of time. */
  readonly #pending: Frames[] = [];
  /** The decoded exchanges that have kept their frames, by their response. */
  readonly #exchangesDecoded = new Map<TranscriptFrame | undefined, DecodedExchange>();
  #pendingBytes = 0;
  #keptBytes = 0;
  #attemptBeganMs = 0;

  constructor(
    watch: ClusterWatch,
    { config = {}, zookeeper }: Pick<Session, 'config' | 'zookeeper'> = {},
    beganMs: number = watch.nowMs(),
  ) {
    this.#zookeeper = zookeeper;
    this.watch = watch;
    this.beganMs = beganMs;
    for (const [name, value] of Object.entries(config)) this.#scopes.topics.defaults.note(name, value);
  }

  /** The faults and repairs since the journal began, in its own time, whichever case has asked for them. */
  get calls(): ControlCall[] {
    const sinceBegin = (ms: number): number => ms - this.beganMs;
    return this.watch.calls
      .filter(({ atMs }) => atMs > this.beganMs)
      .map((call) => ({
        ...call,
        atMs: sinceBegin(call.atMs),
        doneMs: sinceBegin(call.doneMs ?? call.atMs),
      }));
  }

  /** The faults and repairs of this attempt. They differ from `calls` only if steps share a journal. */
  get ownCalls(): ControlCall[] {
    return this.calls.filter(({ atMs }) => atMs > this.#attemptBeganMs);
  }

  /** What the cluster has shown in the present attempt. Without a write or a fault nothing is decoded. */
  get shown(): Shown[] {
    const { calls } = this;
    return this.hasWritten || calls.length > 0
      ? this.scopes().effects.shown(calls, this.#attemptBeganMs)
      : [];
  }

  /** Goes on for the next step on the same topics, and frees the frames of the earlier ones. */
  beginStep(): void {
    this.dropFrames();
    this.#attemptBeganMs = this.nowMs();
  }

  /** Returns the time since the journal began. */
  nowMs(): number {
    return this.watch.nowMs() - this.beganMs;
  }

  /**
   * Queues a request of a known API for decoding, and notes whether it is a write. Any other frame can only
   * set `hasSentRawBytes` or `hasChangedZooKeeper`.
   */
  sent(request: TranscriptFrame): void {
    this.hasWritten ||= ['Produce', 'OffsetCommit', 'TxnOffsetCommit'].includes(request.api ?? '');
    if (request.api !== undefined) this.#add([request]);
    else if (request.node === this.#zookeeper) this.hasChangedZooKeeper ||= isZkWrite(request.bytes);
    else this.hasSentRawBytes = true;
  }

  /** Queues a request and its response for decoding. */
  exchanged(request: TranscriptFrame, response: TranscriptFrame): void {
    this.#add([request, response]);
  }

  /** Returns the current state of all partitions, groups and transactional ids. */
  scopes(): Scopes {
    this.catchUp();
    return this.#scopes;
  }

  /** Decodes the pending exchanges, which brings the scopes up to date. */
  catchUp(): void {
    for (const decoded of this.#decode(this.#pending.length)) {
      this.#exchangesDecoded.set(decoded.frames[1], decoded);
      this.#keptBytes += sizeOfDecoded(decoded);
    }
    if (this.#keptBytes > mostKeptBytes) this.#keepOnly(mostKeptBytes);
  }

  /**
   * Returns the decoded exchange of these frames. If it was not kept, it is decoded again without side
   * effects.
   */
  decodedOf(frames: Frames): DecodedExchange | undefined {
    const scopes = this.scopes();
    return this.#exchangesDecoded.get(frames[1]) ?? scopes.readAgain(frames);
  }

  /** Decodes the exchanges so far, and frees their frames, except those that show a contradiction. */
  dropFrames(): void {
    this.scopes();
    this.#keepOnly(0);
  }

  /** Frees the oldest decoded exchanges, until the others take at most so many bytes. */
  #keepOnly(bytes: number): void {
    for (const [response, decoded] of this.#exchangesDecoded) {
      if (this.#keptBytes <= bytes) return;
      dropFramesOf(decoded);
      this.#exchangesDecoded.delete(response);
      this.#keptBytes -= sizeOfDecoded(decoded);
    }
  }

  /**
   * Queues frames. While the queue exceeds its budget, the oldest exchanges are decoded and their frames
   * freed.
   */
  #add(frames: Frames): void {
    this.archive?.add(frames);
    this.#pending.push(frames);
    this.#pendingBytes += sizeOf(frames);
    while (this.#pendingBytes > budgetBytes && this.#pending.length > 1)
      for (const decoded of this.#decode(Math.ceil(this.#pending.length / 8))) dropFramesOf(decoded);
  }

  /** Applies the oldest `count` pending entries to the scopes, and returns the exchanges among them. */
  #decode(count: number): DecodedExchange[] {
    const { calls } = this;
    return this.#pending.splice(0, count).flatMap((frames) => {
      this.#pendingBytes -= sizeOf(frames);
      if (frames.length === 1) this.#scopes.sent(frames[0]!);
      return this.#scopes.read(frames, calls) ?? [];
    });
  }
}

/** Frees the frames of the events of an exchange, except those that show a contradiction. */
function dropFramesOf({ events }: DecodedExchange): void {
  for (const { scope, event } of events)
    if (!scope.allContradictions.some((each) => each.event === event)) event.frames = undefined;
}

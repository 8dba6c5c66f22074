/**
 * What the leader of a tiered partition decides in one leader epoch: where its log starts, and which segment
 * is copied or deleted next.
 *
 * Shape   decisions only; `RemoteLogManager` carries them out. None is made before the broker has read what
 *         earlier leaders wrote.
 * Units   ends are exclusive.
 * Source  kafka 3.9: core/src/main/java/kafka/log/remote/RemoteLogManager.java#RLMCopyTask,
 *         #RLMExpirationTask; KIP-405, KIP-950
 */
import type { Now } from '../../core/base/actor.ts';
import { type LeaderEpoch, type Offset, offset } from '../../core/base/ids.ts';
import { deletionReason, type LeaderView } from '../../storage/tiered/deletion-reason.ts';
import {
  highestCopiedOffset,
  lastEpochOf,
  undeletedStartOffset,
} from '../../storage/tiered/remote-extent.ts';
import type { RemoteSegment } from '../../storage/tiered/remote-segment.ts';
import type { RemoteSegments } from '../../storage/tiered/remote-segments.ts';
import { type ClosedSegment, nextToCopy } from '../../storage/tiered/segment-copy.ts';
import { TotalRetention } from '../../storage/tiered/total-retention.ts';
import type { Partition } from '../replication/partition.ts';

export class TieredLeader {
  readonly leaderEpoch: LeaderEpoch;
  readonly #partition: Partition;
  readonly #openedStartOffset: Offset;
  #retention = new TotalRetention();
  #doomedId = '';
  #givenUpIds: ReadonlySet<string> | undefined;
  /** The segments that end in an epoch before the first one of the log, as of that epoch. */
  #ofEarlierEpochs: { readonly firstEpoch: number; readonly ids: string[] } | undefined;

  constructor(partition: Partition, openedStartOffset: Offset) {
    this.#partition = partition;
    this.leaderEpoch = partition.leaderEpoch;
    this.#openedStartOffset = openedStartOffset;
  }

  /**
   * Updates the highest copied offset, and raises the log start offset past deleted segments and by total
   * retention. It does neither while a doomed segment still looks like a copy of the log, or with tiering
   * turned off; in the latter case it marks the existing segments as given up.
   */
  update(segments: RemoteSegments, now: Now): void {
    const { log } = this.#partition;
    if (log.config.tiered) this.#givenUpIds = undefined;
    else this.#givenUpIds ??= new Set(Array.from(segments.all(), ({ id }) => id));
    if (!log.config.tiered || this.#isUnsettled(segments)) {
      this.#retention = new TotalRetention();
      return;
    }
    log.highestCopiedOffset = highestCopiedOffset(log, segments);
    log.raiseLogStartOffset(undeletedStartOffset(log, segments)); // TIR-039
    log.raiseLogStartOffset(this.#retention.retainedStartOffset(log, segments, now.wallMs));
  }

  /** Whether copies may be made now. */
  get isCopying(): boolean {
    const { log, isLeader, leaderEpoch } = this.#partition;
    const isAllowed = log.config.tiered && !log.config.remoteCopyDisabled; // TIR-017
    return isAllowed && isLeader && leaderEpoch === this.leaderEpoch && !log.offline;
  }

  /** The next closed segment to copy, or `undefined` if there is none or copying must wait. */
  nextToCopy(segments: RemoteSegments): ClosedSegment | undefined {
    const { log } = this.#partition;
    return this.isCopying && !log.lacksProducers && !this.#isUnsettled(segments)
      ? nextToCopy(log)
      : undefined;
  }

  /** A segment that no replica needs. `isBusy` is true of those that this broker is copying. */
  nextToDelete(
    segments: RemoteSegments,
    isBusy: (segment: RemoteSegment) => boolean,
  ): RemoteSegment | undefined {
    const view = this.viewOf(segments);
    for (const segment of this.#candidates(segments))
      if (!isBusy(segment) && deletionReason(segment, view) !== undefined) return segment;
    return undefined;
  }

  /** The state of this leader from which `deletionReason` decides whether a segment may be deleted. */
  viewOf(segments: RemoteSegments): LeaderView {
    return {
      kind: 'leader',
      log: this.#partition.log,
      segments,
      leaderEpoch: this.leaderEpoch,
      openedStartOffset: this.#openedStartOffset,
      doomedId: this.#doomedId,
      givenUpIds: this.#givenUpIds,
    };
  }

  /** Remembers the segment whose deletion begins. */
  doom({ id }: RemoteSegment): void {
    this.#doomedId = id;
  }

  /**
   * Whether a segment that is about to be deleted still looks like a copy of the log. That happens when
   * tiering was turned off and on again.
   */
  #isUnsettled(segments: RemoteSegments): boolean {
    const doomed = segments.get(this.#doomedId);
    // TIR-019
    return doomed?.state === 'copy-finished' && doomed.endOffset > this.#partition.log.logStartOffset;
  }

  /**
   * Yields the segments that may be due for deletion: the doomed one, unfinished ones, those that begin below
   * the log start, and one of an earlier epoch. With tiering turned off it yields all.
   */
  *#candidates(segments: RemoteSegments): Iterable<RemoteSegment> {
    const { config, logStartOffset } = this.#partition.log;
    const doomed = segments.get(this.#doomedId);
    if (doomed !== undefined) yield doomed;
    if (!config.tiered) return yield* segments.all();
    yield* segments.unfinished();
    for (const segment of segments.finished(offset(0))) {
      if (segment.startOffset >= logStartOffset) break;
      yield segment;
    }
    const ofEarlierEpoch = this.#ofEarlierEpoch(segments);
    if (ofEarlierEpoch !== undefined) yield ofEarlierEpoch;
  }

  /** Returns one finished segment that ends in an epoch before the first one of the log, if there is any. */
  #ofEarlierEpoch(segments: RemoteSegments): RemoteSegment | undefined {
    const firstEpoch = this.#partition.log.epochs[0]?.epoch ?? -1;
    if (this.#ofEarlierEpochs?.firstEpoch !== firstEpoch) {
      const ids = [...segments.all()].filter((one) => lastEpochOf(one) < firstEpoch).map(({ id }) => id);
      this.#ofEarlierEpochs = { firstEpoch, ids };
    }
    const { ids } = this.#ofEarlierEpochs;
    while (ids.length > 0 && segments.get(ids.at(-1)!)?.state !== 'copy-finished') ids.pop();
    return segments.get(ids.at(-1) ?? '');
  }
}

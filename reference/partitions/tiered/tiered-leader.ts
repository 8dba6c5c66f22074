/**
 * What the leader of a tiered partition decides in one leader epoch: where its log starts, and which segment is copied or deleted next.
 *
 * Shape   decisions only; `RemoteLogManager` carries them out. None is made before the broker has read what earlier leaders wrote.
 * Units   ends are exclusive.
 * Errors  none.
 * Source  kafka 3.9: core/src/main/java/kafka/log/remote/RemoteLogManager.java#RLMCopyTask, #RLMExpirationTask; KIP-405, KIP-950
 */
import type { Now } from '../../core/base/actor.ts';
import { type LeaderEpoch, offset } from '../../core/base/ids.ts';
import {
  forgottenEpochs,
  highestCopiedOffset,
  lastEpochOf,
  undeletedStartOffset,
} from '../../storage/tiered/remote-extent.ts';
import type { RemoteSegment } from '../../storage/tiered/remote-segment.ts';
import type { RemoteSegments } from '../../storage/tiered/remote-segments.ts';
import { type ClosedSegment, firstUncopiedOffset, nextToCopy } from '../../storage/tiered/segment-copy.ts';
import { TotalRetention } from '../../storage/tiered/total-retention.ts';
import type { Partition } from '../replication/partition.ts';

export class TieredLeader {
  readonly leaderEpoch: LeaderEpoch;
  readonly #partition: Partition;
  #retention = new TotalRetention();
  /** The segment whose deletion was asked for last. The request can take effect even if it has failed. */
  #doomedId = '';
  /** The segments that end in an epoch before the first one of the log, as of that epoch. */
  #unreferenced: { readonly firstEpoch: number; readonly ids: string[] } | undefined;

  constructor(partition: Partition, segments: RemoteSegments) {
    this.#partition = partition;
    this.leaderEpoch = partition.leaderEpoch;
    const { log } = partition;
    if (log.config.tiered) log.restoreEpochs(forgottenEpochs(log, segments));
  }

  /** Brings the highest copied offset and the log start up to date. */
  update(segments: RemoteSegments, now: Now): void {
    const { log } = this.#partition;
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

  nextToCopy(segments: RemoteSegments): ClosedSegment | undefined {
    return this.isCopying && !this.#isUnsettled(segments) ? nextToCopy(this.#partition.log) : undefined;
  }

  /** A segment that no replica needs. `isBusy` is true of those that this broker is copying. */
  nextToDelete(
    segments: RemoteSegments,
    isBusy: (segment: RemoteSegment) => boolean,
  ): RemoteSegment | undefined {
    const { config } = this.#partition.log;
    const doomed = segments.get(this.#doomedId);
    if (doomed !== undefined) return doomed;
    if (config.tiered)
      return this.#unfinished(segments, isBusy) ?? this.#expired(segments) ?? this.#unreferencedIn(segments);
    if (!config.remoteDeleteOnDisable) return undefined;
    for (const segment of segments.all()) if (!isBusy(segment)) return segment; // TIR-018
    return undefined;
  }

  /** The deletion of this segment begins. */
  doom({ id }: RemoteSegment): void {
    this.#doomedId = id;
  }

  /** Tiering was turned off and on again, and a segment that is about to be deleted still looks like a copy. */
  #isUnsettled(segments: RemoteSegments): boolean {
    const doomed = segments.get(this.#doomedId);
    return doomed?.state === 'copy-finished' && doomed.endOffset > this.#partition.log.logStartOffset; // TIR-019
  }

  /**
   * A copy that another attempt began goes only when other segments have its offsets: a former leader may just be finishing it,
   * and its followers would then delete their local records.
   */
  #unfinished(
    segments: RemoteSegments,
    isBusy: (segment: RemoteSegment) => boolean,
  ): RemoteSegment | undefined {
    const copiedEndOffset = firstUncopiedOffset(this.#partition.log);
    for (const segment of segments.unfinished()) {
      const isReplaced = segment.endOffset <= copiedEndOffset && lastEpochOf(segment) <= this.leaderEpoch;
      if ((segment.state === 'delete-started' || isReplaced) && !isBusy(segment)) return segment;
    }
    return undefined;
  }

  /** A leader that was replaced and does not know it leaves the segments of later epochs alone. */
  #expired(segments: RemoteSegments): RemoteSegment | undefined {
    const { logStartOffset } = this.#partition.log;
    for (const segment of segments.finished(offset(0))) {
      if (segment.startOffset >= logStartOffset) break;
      const isBelowStart = segment.endOffset <= logStartOffset; // TIR-015
      if (isBelowStart && lastEpochOf(segment) <= this.leaderEpoch) return segment;
    }
    return undefined;
  }

  /** Records that an unclean election has cut off stay as long as their epoch: the next election may bring them back. */
  #unreferencedIn(segments: RemoteSegments): RemoteSegment | undefined {
    const firstEpoch = this.#partition.log.epochs[0]?.epoch ?? -1;
    if (this.#unreferenced?.firstEpoch !== firstEpoch) {
      const ids = [...segments.all()].filter((one) => lastEpochOf(one) < firstEpoch).map(({ id }) => id);
      this.#unreferenced = { firstEpoch, ids };
    }
    const { ids } = this.#unreferenced;
    while (ids.length > 0 && segments.get(ids.at(-1)!)?.state !== 'copy-finished') ids.pop();
    return segments.get(ids.at(-1) ?? ''); // TIR-055
  }
}

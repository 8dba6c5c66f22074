/**
 * What a replica needs to continue after a remote segment that it never had: the leader epochs and the
 * producers.
 *
 * Shape   both are objects of the segment, in the formats of the files `leader-epoch-checkpoint` and
 *         `.snapshot`.
 * Errors  `RemoteError` if one is missing or damaged.
 * Source  kafka@3.9:core/src/main/java/kafka/server/TierStateMachine.java#buildRemoteLogAuxState
 */
import { leaderEpoch, offset } from '../../core/base/ids.ts';
import type { Digest } from '../../core/ports/codecs.ts';
import { decodeSnapshot } from '../idempotence/producer-snapshot.ts';
import { isInt32, isSafeInteger } from '../log/checkpoint-file.ts';
import type { EpochEntry } from '../log/leader-epoch-cache.ts';
import type { LocalStart } from '../log/local-start.ts';
import { epochAt } from './lineage.ts';
import { hasChecksum } from './remote-indexes.ts';
import type { RemoteSegment } from './remote-segment.ts';
import { getObject, objectError, type RemoteWork } from './remote-work.ts';

export type StateAfterSegment = Omit<LocalStart, 'logStartOffset'>;

export function* stateAfter(segment: RemoteSegment, digest: Digest): RemoteWork<StateAfterSegment> {
  const kind = 'leader_epoch_checkpoint';
  const checkpoint = yield* getObject(segment, kind);
  const epochs = hasChecksum({ digest }, segment, kind, checkpoint) ? parseEpochs(checkpoint) : undefined;
  // TIR-056
  if (epochs === undefined || !endsLike(epochs, segment)) throw objectError(segment, kind, 'is damaged');
  const producerSnapshot = yield* getObject(segment, 'snapshot');
  if (decodeSnapshot(producerSnapshot, digest) === undefined)
    throw objectError(segment, 'snapshot', 'is damaged');
  return { localLogStartOffset: segment.endOffset, epochs, producerSnapshot }; // TIR-043, TIR-044
}

/** A version, a count and so many ascending entries, each on a whole line. */
function parseEpochs(checkpoint: Uint8Array): EpochEntry[] | undefined {
  const [version, count, ...lines] = new TextDecoder().decode(checkpoint).split(/\r?\n/);
  if (version !== '0' || lines.pop() !== '' || count !== String(lines.length)) return undefined;
  const entries: EpochEntry[] = [];
  for (const line of lines) {
    const [epoch = '', start = ''] = line.split(' ');
    if (!isInt32(epoch) || !isSafeInteger(start)) return undefined;
    const entry = { epoch: leaderEpoch(Number(epoch)), startOffset: offset(Number(start)) };
    const last = entries.at(-1);
    if (last !== undefined && (entry.epoch <= last.epoch || entry.startOffset < last.startOffset))
      return undefined;
    entries.push(entry);
  }
  return entries;
}

function endsLike(leaderEpochs: readonly EpochEntry[], segment: RemoteSegment): boolean {
  const { endOffset } = segment;
  const last = offset(endOffset - 1);
  return epochAt({ leaderEpochs, endOffset }, last) === epochAt(segment, last);
}

/**
 * The log of a replica in the cluster that is simulated around a library under test, and what a follower does
 * with a Fetch response. Epoch and offset identify a record.
 */
import type { LibraryArgs } from '../../../driver/library/operations.ts';
import type { LibraryScenarioContext } from '../library-model.ts';

type Args = LibraryArgs<'follower.applyFetch'>;

export interface ReplicaLog {
  /** The leader epoch of each record. */
  epochs: number[];
  highWatermark: number;
}

/** Lists the leader epochs of a log with their start offsets. */
export const epochsOf = ({ epochs }: ReplicaLog): Args['config']['epochs'] =>
  [...new Set(epochs)].map((leaderEpoch) => ({
    leaderEpoch,
    startOffset: String(epochs.indexOf(leaderEpoch)),
  }));

/** Where the records of this epoch and the earlier ones end. */
const endOfEpoch = ({ epochs }: ReplicaLog, epoch: number): number =>
  epochs.findLastIndex((each) => each <= epoch) + 1;

/** The diverging epoch with which the leader of this log answers a Fetch, or null. */
export function divergenceOf(
  log: ReplicaLog,
  lastFetchedEpoch: number,
  fetchOffset: number,
): Args['input']['divergingEpoch'] {
  const endOffset = endOfEpoch(log, lastFetchedEpoch);
  const leaderEpoch = log.epochs[endOffset - 1] ?? lastFetchedEpoch;
  return leaderEpoch < lastFetchedEpoch || endOffset < fetchOffset
    ? { leaderEpoch, endOffset: String(endOffset) }
    : null;
}

/**
 * Truncates the log and moves its high watermark after a Fetch response, and checks the library's decision if
 * it offers one. The records are already appended.
 */
export async function applyFetch(
  { ask, check, occurred }: LibraryScenarioContext,
  log: ReplicaLog,
  follower: Omit<Args['config'], 'epochs'>,
  input: Args['input'],
): Promise<void> {
  const { divergingEpoch } = input;
  const hasEpoch = divergingEpoch === null || log.epochs.includes(divergingEpoch.leaderEpoch);
  const ownEnd = divergingEpoch ? endOfEpoch(log, divergingEpoch.leaderEpoch) : log.epochs.length;
  const end = divergingEpoch && hasEpoch ? Math.min(ownEnd, Number(divergingEpoch.endOffset)) : ownEnd;
  const own = Math.min(log.highWatermark, end);
  const adopted = divergingEpoch ? own : Math.min(Number(input.highWatermark), end);
  const state = { logEndOffset: String(log.epochs.length), highWatermark: String(log.highWatermark) };
  const answer = await ask('follower.applyFetch', {
    config: { ...follower, epochs: epochsOf(log) },
    state,
    input,
  });
  log.epochs = log.epochs.slice(0, end);
  log.highWatermark = answer ? Number(answer.state.highWatermark) : adopted;
  if (answer === undefined) return;
  const isTruncated = end < Number(state.logEndOffset);
  occurred({ 'GUA-019': isTruncated, 'REP-001': isTruncated, 'REP-012': adopted > own });
  const of = `of broker ${follower.brokerId}`;
  check(hasEpoch ? 'REP-001' : 'REP-014', `the log end offset ${of}`, answer.state.logEndOffset, String(end));
  // A new leader may know a lower high watermark. Without the diverging epoch the logs may still differ.
  const ofLeader = Math.min(Number(input.highWatermark), end);
  const allowed = hasEpoch ? [adopted, ofLeader, Math.max(ofLeader, own)] : [own, Math.min(ofLeader, own)];
  check.oneOf('REP-012', `the high watermark ${of}`, log.highWatermark, allowed);
  const { currentLeaderEpoch, fetchOffset, lastFetchedEpoch } = answer.response;
  check(
    'REP-011',
    `the leader epoch, offset and last epoch in the next Fetch ${of}`,
    [currentLeaderEpoch, fetchOffset, lastFetchedEpoch],
    [follower.leaderEpoch, String(end), log.epochs.at(-1) ?? lastFetchedEpoch],
  );
}

/**
 * The result of a remote read for one partition of a Fetch, as the final read uses it.
 *
 * Shape   functions from the answer, which may be missing, to the records of the response.
 * Units   offsets count records; limits are bytes.
 * Errors  error codes as values.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/DelayedRemoteFetch.scala#onComplete
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { LeaderEpoch } from '../../core/base/ids.ts';
import { kept } from '../../core/protocol/writer.ts';
import { isLogError, type LogError, type ReadLimits } from '../../storage/log/log-results.ts';
import type { PartitionLog } from '../../storage/log/partition-log.ts';
import type { AbortedTransaction } from '../../storage/markers/aborted-transaction.ts';
import { type RemoteRecords, withinLimit } from '../../storage/tiered/read-remote.ts';
import type { Partition } from '../replication/partition.ts';

/** The result of a remote read. It counts only for the log and the leader epoch in which the read began. */
export interface RemoteAnswer {
  readonly log: PartitionLog;
  readonly leaderEpoch: LeaderEpoch;
  readonly outcome: RemoteRecords | LogError;
}

/** The fields of a result that come from the remote tier. */
interface RemoteFields {
  readonly isRemote?: boolean;
  readonly records?: Uint8Array;
  readonly aborted?: readonly AbortedTransaction[];
}

/**
 * The outcome of the remote read, or `undefined` if the log or the leader epoch has changed since it began.
 */
const outcomeOf = (
  partition: Partition,
  remote: RemoteAnswer | undefined,
): RemoteAnswer['outcome'] | undefined =>
  remote?.log === partition.log && remote.leaderEpoch === partition.leaderEpoch ? remote.outcome : undefined;

/**
 * The offset to read from: a later one if the remote tier has found no batch before it. @requirement TIR-027
 */
export function behindGap(
  partition: Partition,
  fetchOffset: number,
  remote: RemoteAnswer | undefined,
): number {
  if (remote === undefined || fetchOffset < partition.log.logStartOffset) return fetchOffset;
  const outcome = outcomeOf(partition, remote);
  const isGap = outcome !== undefined && !isLogError(outcome) && outcome.batches.length === 0;
  return isGap ? outcome.nextOffset : fetchOffset;
}

/**
 * Returns the records of a remote read within the limits, or its error code. Without a usable read it returns
 * `isRemote`, which asks for one.
 */
export function remoteFields(
  partition: Partition,
  remote: RemoteAnswer | undefined,
  limits: ReadLimits,
): RemoteFields | number {
  const outcome = outcomeOf(partition, remote);
  if (outcome === undefined) return { isRemote: true }; // TIR-020, TIR-022, TIR-037
  // Consumers do not expect REQUEST_TIMED_OUT for a partition of a Fetch.
  if (isLogError(outcome))
    // TIR-036
    return outcome.error === errorCodes.REQUEST_TIMED_OUT ? errorCodes.UNKNOWN_SERVER_ERROR : outcome.error;
  const { batches } = withinLimit(outcome.batches, limits); // TIR-023
  return batches.length === 0 ? {} : { records: kept(batches), aborted: outcome.aborted };
}

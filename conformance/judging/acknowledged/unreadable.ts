/**
 * Describes a partition whose records cannot be read back, because it has no leader or its leader refuses
 * Fetch. The errors of an election get more time than others before they count.
 *
 * Units   milliseconds of the journal.
 */
import { errorName } from '../../../spec/protocol/errors.ts';
import { TOPIC_AUTHORIZATION_FAILED } from '../../../spec/protocol/generated/error-codes.ts';
import { partitionErrors } from '../../driver/client/retriable-errors.ts';
import type { RecentExchanges } from '../../driver/client/transcript.ts';
import type { PartitionScope } from './state/partition-scope.ts';

/** The key of the failed check. */
export const unreadableKey = 'unreadable';

/** A partition whose acknowledged records stay unreadable, although all faults have ended. */
export interface Unreadable {
  readonly scope: PartitionScope;
  /** What the nodes answer, as a clause. */
  readonly why: string;
  readonly after: RecentExchanges;
}

/** A Fetch that the leader of a partition has not served. */
export interface FailedFetch {
  readonly scope: PartitionScope;
  readonly node: number;
  readonly offset: number;
  /** Absent if no usable response has come. */
  readonly errorCode: number | undefined;
  /** Why ktck has not read the response, if it was beyond a limit. */
  readonly whyNotRead?: string | undefined;
  readonly after: RecentExchanges;
}

/** The last of the failed fetches of a partition that have followed each other with the same error. */
export interface RepeatedFetch extends FailedFetch {
  readonly firstMs: number;
  readonly lastMs: number;
}

/** Whether the leader has returned an error other than a missing permission. */
export const isRefusal = ({ errorCode }: FailedFetch): boolean =>
  errorCode !== undefined && errorCode !== TOPIC_AUTHORIZATION_FAILED;

/** Whether a correct broker returns this error during an election. */
export const mayBeElection = ({ errorCode }: FailedFetch): boolean => partitionErrors.has(errorCode);

export function failedFetchText({ node, offset, errorCode, whyNotRead }: FailedFetch): string {
  if (whyNotRead !== undefined) return `the response of node ${node} to Fetch was not read: ${whyNotRead}`;
  if (errorCode === undefined) return `node ${node} gives no usable response to Fetch at offset ${offset}`;
  return `node ${node} answers Fetch at offset ${offset} with ${errorName(errorCode) ?? `error ${errorCode}`}`;
}

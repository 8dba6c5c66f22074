/**
 * How the example client treats an error code: it retries some, and reports the others to the application. An
 * id such as `CLT-091` names a requirement for clients that the code meets.
 */
import { errorName } from '../../../../spec/protocol/errors.ts';

/** The step may succeed when it is repeated, with new metadata and a new coordinator. */
export class Retriable extends Error {}

/** The application has to learn of it. */
export class Fatal extends Error {}

const retriable: ReadonlySet<string> = new Set([
  'UNKNOWN_TOPIC_OR_PARTITION',
  'LEADER_NOT_AVAILABLE',
  'NOT_LEADER_OR_FOLLOWER',
  'REQUEST_TIMED_OUT',
  'NOT_ENOUGH_REPLICAS',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'CORRUPT_MESSAGE',
  'REPLICA_NOT_AVAILABLE',
  'OFFSET_NOT_AVAILABLE',
  'KAFKA_STORAGE_ERROR',
  'FENCED_LEADER_EPOCH',
  'UNKNOWN_LEADER_EPOCH',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
  'CONCURRENT_TRANSACTIONS',
  'UNSTABLE_OFFSET_COMMIT',
  'REBALANCE_IN_PROGRESS',
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
  'MEMBER_ID_REQUIRED',
  'FETCH_SESSION_ID_NOT_FOUND',
  'INVALID_FETCH_SESSION_EPOCH',
]);

/** The name of an error code. */
export const nameOf = (errorCode: unknown): string => errorName(errorCode as number) ?? `error ${errorCode}`;

/** Throws `Retriable` or `Fatal` for an error code other than 0. */
export function throwIfError(errorCode: unknown): void {
  if (errorCode === 0) return;
  const name = nameOf(errorCode);
  // CLT-091, CLT-092, CLT-067, CLT-027, CLT-043
  throw retriable.has(name) ? new Retriable(name) : new Fatal(name);
}

/**
 * The errors after which a request is sent again. Choose the shortest list that fits, because a retry can
 * hide a bug.
 */
import { errorCodes, errorRow, isErrorName } from '../../../spec/protocol/errors.ts';
import * as code from '../../../spec/protocol/generated/error-codes.ts';

export type RetriableErrors = Pick<ReadonlySet<unknown>, 'has'>;

/** The partition exists, and its leader is changing. */
export const electionErrors: ReadonlySet<unknown> = new Set([
  code.LEADER_NOT_AVAILABLE,
  code.NOT_LEADER_OR_FOLLOWER,
  code.OFFSET_NOT_AVAILABLE,
]);

/** The partition has no leader that serves it. Nothing was appended. */
export const leaderErrors: ReadonlySet<unknown> = new Set([
  ...electionErrors,
  code.UNKNOWN_TOPIC_OR_PARTITION,
  code.UNKNOWN_TOPIC_ID,
]);

/** `leaderErrors`, and the errors of a changing leader or ISR. The records may have been appended. */
export const partitionErrors: ReadonlySet<unknown> = new Set([
  ...leaderErrors,
  code.REQUEST_TIMED_OUT,
  code.NETWORK_EXCEPTION,
  code.NOT_ENOUGH_REPLICAS,
  code.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  code.FENCED_LEADER_EPOCH,
  code.UNKNOWN_LEADER_EPOCH,
]);

/** The controller has moved or is busy. After a timeout the request may still have taken effect. */
export const controllerErrors: ReadonlySet<unknown> = new Set([code.NOT_CONTROLLER, code.REQUEST_TIMED_OUT]);

/** The coordinator is loading, or does not exist yet. */
export const startingCoordinatorErrors: ReadonlySet<unknown> = new Set([
  code.COORDINATOR_LOAD_IN_PROGRESS,
  code.COORDINATOR_NOT_AVAILABLE,
]);

/** `startingCoordinatorErrors`, and the error of a coordinator that has moved. */
export const coordinatorErrors: ReadonlySet<unknown> = new Set([
  ...startingCoordinatorErrors,
  code.NOT_COORDINATOR,
]);

/** `coordinatorErrors`, and the error of a coordinator that is still completing the previous transaction. */
export const busyCoordinatorErrors: ReadonlySet<unknown> = new Set([
  ...coordinatorErrors,
  code.CONCURRENT_TRANSACTIONS,
]);

/** `busyCoordinatorErrors`, and the error of a coordinator that does not know a new topic yet. */
export const transactionErrors: ReadonlySet<unknown> = new Set([
  ...busyCoordinatorErrors,
  code.UNKNOWN_TOPIC_OR_PARTITION,
]);

/** `transactionErrors`, and the error of a coordinator that could not replicate its write in time. */
export const coordinatorFailoverErrors: ReadonlySet<unknown> = new Set([
  ...transactionErrors,
  code.REQUEST_TIMED_OUT,
]);

/** All errors that the protocol marks as retriable. */
export const protocolRetriableErrors: RetriableErrors = {
  has: (errorCode) => errorRow(errorCode as number)?.retriable ?? false,
};

/** Whether the protocol marks the error with this name as retriable. */
export const isRetriableName = (name = ''): boolean =>
  isErrorName(name) && protocolRetriableErrors.has(errorCodes[name]);

/** Whether a client of a partition sends the request again. */
export const isRetriable = (errorCode: unknown): boolean => partitionErrors.has(errorCode);

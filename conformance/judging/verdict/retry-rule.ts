/**
 * Says which failed checks a successful retry clears. A bug in replication often shows in only some runs, so
 * a second attempt that passes proves little. It clears only a response that a delay or an observed election
 * explains. Nothing clears a lost or changed record.
 *
 * The class of the response decides, together with the kind of value that the check has compared. No error
 * outside the lists below is excused.
 */
import { isAboutData } from '../../driver/checks/consequences.ts';
import { isRetriableName } from '../../driver/client/retriable-errors.ts';
import type { Cause } from '../../driver/endings.ts';
import type { Attempt, CaseResult, CheckResult } from '../result.ts';

/**
 * What a failed check has seen. It decides whether a successful retry clears the failure.
 *
 * - `missing`: silence, a closed connection, a late response, a retriable error, or the error of an expired
 *   member or transaction. A retry clears it.
 * - `cluster-state`: another leader, ISR, coordinator or membership than the case had set up, or a stall
 *   among prompt nodes. A retry clears it if the run has observed an election or a stall, or if the runner
 *   has kept the case waiting.
 * - `less-data`: fewer records, a lower offset or an unknown topic. A retry clears it if the run has observed
 *   an election or a stall, and the log still has all acknowledged data.
 * - `wrong`: any other answer, such as changed records, an accepted fenced write or unreadable bytes.
 */
export type ResponseClass = 'missing' | 'cluster-state' | 'less-data' | 'wrong';

/** What the run has observed besides the checks of an attempt. */
export interface Observed {
  /** Responses have shown an election or a stall that the case had not caused. */
  readonly isDisturbed: boolean;
  /**
   * The runner has kept the case waiting: for a fault that it shares with others, or because it was blocked.
   */
  readonly isHeldUp: boolean;
  /** The log was read afterwards, and no acknowledged data was found to be missing. */
  readonly isLogChecked: boolean;
}

type Failure = Pick<CheckResult, 'diag' | 'difference' | 'consequence' | 'exchange' | 'isStall'>;

const words = (text: string): ReadonlySet<unknown> => new Set(text.split(/\s+/));

export const silences: readonly string[] = ['no-answer', 'closed', 'timed-out'] satisfies Cause[];
const unreadable: readonly string[] = ['undecodable', 'undecodable-records', 'bad-frame'] satisfies Cause[];
/** What a case or an emulated client compares in place of a field if no response has come. */
const absentValues = words('undefined [] "timeout" "closed" "broken"');
const expiryErrors = words(`UNKNOWN_MEMBER_ID ILLEGAL_GENERATION REBALANCE_IN_PROGRESS FENCED_MEMBER_EPOCH
  STALE_MEMBER_EPOCH PRODUCER_FENCED INVALID_PRODUCER_EPOCH INVALID_TXN_STATE TRANSACTION_ABORTABLE`);
const unknownTopicErrors = words('UNKNOWN_TOPIC_OR_PARTITION UNKNOWN_TOPIC_ID');
/** These errors state the role of the broker, or which brokers are alive and in sync. */
const roleErrors = words(`NOT_LEADER_OR_FOLLOWER NOT_COORDINATOR NOT_CONTROLLER UNKNOWN_LEADER_EPOCH
  NOT_ENOUGH_REPLICAS NOT_ENOUGH_REPLICAS_AFTER_APPEND REQUEST_TIMED_OUT ELECTION_NOT_NEEDED INVALID_REPLICATION_FACTOR`);

/** Whether the error says that the broker lacks a topic or records. Such a broker is not merely slow. */
export const mayMeanLoss = (error = ''): boolean =>
  unknownTopicErrors.has(error) || error === 'OFFSET_OUT_OF_RANGE';

/**
 * Whether a correct broker may return this error for a while: a retriable one, or that of an expired member
 * or transaction. Errors that may mean a loss are none, and no valid batch becomes corrupt by waiting.
 */
export const isTemporaryError = (error = ''): boolean =>
  expiryErrors.has(error) || (isRetriableName(error) && !mayMeanLoss(error) && error !== 'CORRUPT_MESSAGE');

/** Whether a slow machine or an election may be the cause of this error. */
export const mayBeDelay = (error: string): boolean =>
  isTemporaryError(error) || unknownTopicErrors.has(error) || roleErrors.has(error);

/**
 * Whether the failure shows unreadable bytes, or changed or repeated records. No state of a correct broker
 * explains them.
 */
export const isCorrupt = ({ diag, difference }: Failure): boolean =>
  unreadable.includes(diag) || Boolean(difference?.records?.changed || difference?.records?.repeated);

/** Whether a request has succeeded that a broker must refuse whatever its role. */
export const isWronglyAccepted = ({ consequence, difference }: Failure): boolean =>
  consequence === 'accepted' &&
  difference?.kind === 'error' &&
  !difference.errors?.some((name) => roleErrors.has(name));

/**
 * Classifies the response on which a check has failed: as missing, as another state of the cluster, as less
 * data than expected, or as wrong. This decides whether a retry can clear the failure.
 */
export function classifyResponse(failure: Failure): ResponseClass {
  const { diag, difference, consequence, exchange } = failure;
  const { kind, actual, errors = [], isAbove, records } = difference ?? {};
  if (isCorrupt(failure) || isWronglyAccepted(failure) || records?.extra) return 'wrong';
  // The topic was not served. A retry has another topic, so its success says nothing about this one.
  if (diag === 'not-served') return 'cluster-state';

  // A case may compare the empty values of a response that has failed, so the response is asked for its
  // error.
  const error = kind === 'error' ? actual : exchange?.error;
  if (unknownTopicErrors.has(error)) return 'less-data';
  if (mayMeanLoss(error)) return 'wrong';

  const isLate = kind === 'duration' && isAbove;
  const hasNoReply = kind === 'reply' && actual !== 'answer';
  // A slow machine does not explain a stall, but an election does.
  const missing = failure.isStall ? 'cluster-state' : 'missing';
  if (isTemporaryError(error) || isLate || hasNoReply) return missing;
  const isSilent = difference ? exchange?.isUnanswered && absentValues.has(actual) : silences.includes(diag);
  if (isSilent && !isAboutData(consequence)) return missing;

  if ([error, ...errors].some((name) => roleErrors.has(name))) return 'cluster-state';
  // A fenced broker gets no replica. An invalid assignment that was accepted is wrong in any state.
  if (error === 'INVALID_REPLICA_ASSIGNMENT') return 'cluster-state';

  // A later commit can cover a lost one, so the log cannot decide about committed offsets.
  const isOfLog =
    exchange?.api !== 'OffsetFetch' && (kind === 'offset' ? isAbove === false : records?.missing);
  const isStatedLoss = difference === undefined && consequence === 'lost';
  if (isOfLog || isStatedLoss) return 'less-data';
  return kind === 'cluster-state' ? kind : 'wrong';
}

/**
 * Marks the failed checks that a successful retry clears. One that follows from another failure is cleared
 * with that failure. A check is also marked if the case has gone on after a retriable error without repeating
 * the request, unless it shows corrupt data or a loss that no read of the log has ruled out.
 */
export function withTransient(checks: readonly CheckResult[], observed: Observed): CheckResult[] {
  const { isDisturbed, isHeldUp, isLogChecked } = observed;
  const clears: Readonly<Record<ResponseClass, boolean>> = {
    missing: true,
    'cluster-state': isDisturbed || isHeldUp,
    'less-data': isDisturbed && isLogChecked,
    wrong: false,
  };

  const failed = checks.filter(({ verdict }) => verdict === 'fail');
  const isTransient = (check: CheckResult): boolean => {
    const causes = check.followUpOf
      ? failed.filter(({ req, followUpOf }) => req === check.followUpOf && !followUpOf)
      : [];
    const mayFollow = causes.length > 0 && !isCorrupt(check) && !isWronglyAccepted(check);
    const follows =
      mayFollow && (isLogChecked || !isAboutData(check.consequence)) && causes.every(isTransient);
    return follows || clears[classifyResponse(check)];
  };

  // The case may have taken its expected value from an error response, or relied on a change that was
  // refused.
  const lacksResult = (check: CheckResult): boolean =>
    check.unsettledError !== undefined &&
    check.diag !== 'not-served' &&
    (check.verdict === 'fail' || check.verdict === 'warn') &&
    !isCorrupt(check) &&
    (isLogChecked || check.consequence !== 'lost');

  return checks.map((check) =>
    lacksResult(check) || (failed.includes(check) && isTransient(check))
      ? { ...check, isTransient: true }
      : check,
  );
}

/**
 * Whether a delay explains all violations that do not follow from others. No delay explains a closed
 * connection. It is `true` if there is no violation.
 */
export const areLateOrExpired = (checks: readonly CheckResult[]): boolean =>
  checks
    .filter(({ verdict, followUpOf }) => (verdict === 'fail' || verdict === 'warn') && !followUpOf)
    .every(
      (check) => check.diag !== 'closed' && ['missing', 'cluster-state'].includes(classifyResponse(check)),
    );

/**
 * Whether an attempt without a verdict has seen something that no later pass explains, such as unread data.
 */
export const staysUndecided = ({
  verdict,
  ending,
  exchange,
  whyUnread,
}: Attempt & Pick<CaseResult, 'whyUnread'>): boolean =>
  whyUnread !== undefined ||
  verdict === 'kit-fault' ||
  verdict === 'harness-fault' ||
  (ending?.cause === 'unusable-answers' && !ending.isTransient) ||
  ((ending?.cause === 'refused' || ending?.cause === 'not-reached') && mayMeanLoss(exchange?.error)) ||
  ((ending?.cause === 'refused' || ending?.cause === 'no-topic') &&
    !!exchange?.error &&
    !mayBeDelay(exchange.error));

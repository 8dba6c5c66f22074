/**
 * Before its checks a case creates topics and writes records. If the broker refuses such a valid request, the
 * requirements of the case are not to blame. So the request itself becomes the failure, under PIPE-011, and
 * no retry clears it.
 */
import type { RecentExchanges } from '../../driver/client/transcript.ts';
import type { Ending } from '../../driver/endings.ts';
import { wholeErrorOf } from '../../judging/diagnosis/exchanges.ts';
import { mayBeDelay } from '../../judging/verdict/retry-rule.ts';

/**
 * With these errors a correct broker states a limit or a policy of its own. The test then stays undecided.
 */
const errorsOfLimits =
  /_TOO_LARGE$|_AUTHORIZATION_FAILED$|_DISABLED$|^INVALID_(CONFIG|TIMESTAMP|\w+_TIMEOUT)$|^UNSUPPORTED_(?!VERSION)|^POLICY_VIOLATION$/;

/**
 * Returns the failure that replaces an inconclusive ending, if the last request has got an error that neither
 * a delay nor a limit explains. While a fault lasts (`hasFault`), a correct broker may refuse requests, so
 * the ending stays.
 */
export function withFailedSetup(ending: Ending, [last]: RecentExchanges, hasFault: boolean): Ending {
  if (ending.kind !== 'inconclusive' || hasFault || last === undefined) return ending;
  if (ending.cause !== 'refused' && ending.cause !== 'no-topic') return ending;

  const error = wholeErrorOf(last);
  if (error === undefined || mayBeDelay(error) || errorsOfLimits.test(error)) return ending;

  const { reason: message, refusedTopic } = ending;
  const failure = { kind: 'unexpected', diagnosis: 'error-answer', consequence: 'error' } as const;
  return { ...failure, message, after: [last], ...(refusedTopic !== undefined && { refusedTopic }) };
}

/** Requests that prepare a case. Other cases test them, so an error makes the case inconclusive. */
import { errorName } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type RetriableErrors, transactionErrors } from '../../driver/client/retriable-errors.ts';
import { CaseEnded } from '../../driver/endings.ts';
import type { Waiter } from '../../driver/waits.ts';

/** Ends the case as inconclusive if a request that it needs has got an error. */
export function mustSucceed(api: string, errorCode: unknown): void {
  if (errorCode === NONE) return;
  const reason = `${api}, which the case needs, was answered with ${errorName(Number(errorCode)) ?? errorCode}`;
  throw new CaseEnded({ kind: 'inconclusive', cause: 'refused', reason });
}

/** Sends a request until it succeeds, for at most 30 seconds. */
export async function untilSucceeded<Result extends { readonly errorCode: number }>(
  client: Waiter,
  api: string,
  attempt: () => Promise<Result>,
  retriableErrors: RetriableErrors = transactionErrors,
  intervalMs = 50,
): Promise<Result> {
  const isFinal = ({ errorCode }: Result): boolean => !retriableErrors.has(errorCode);
  const result = await client.within(30_000, attempt, isFinal, { intervalMs });
  mustSucceed(api, result.errorCode);
  return result;
}

/**
 * A broker that refuses one kind of valid request fails every test that needs it. So failures share an entry
 * if one API returns the same error for them, without a fault. An error that a correct broker returns for a
 * while, or that may mean a loss, has many causes, and joins nothing.
 */
import { isAboutData } from '../driver/checks/consequences.ts';
import { readableResponse } from '../judging/diagnosis/checks.ts';
import { isTemporaryError, mayMeanLoss } from '../judging/verdict/retry-rule.ts';
import type { Failure } from './failures.ts';

/**
 * Returns a function that finds the failures with the same refusal that need no fault, the clearest first. A
 * refusal may also be the wrong decision that one requirement is about. So it finds none unless a request
 * that a test only relies on has got this error too. Such a request fails under `readableResponse`, which
 * holds for every request.
 */
export function sameRefusalsIn(failures: readonly Failure[]): (failure: Failure) => Failure[] {
  const byRefusal = Map.groupBy(failures, refusalOf);
  const isOfAnyRequest = ({ requirement }: Failure): boolean => requirement === readableResponse;

  return (failure) => {
    const refusal = refusalOf(failure);
    const same = refusal === undefined ? [] : (byRefusal.get(refusal) ?? []);
    if (!same.some(isOfAnyRequest)) return [];

    const withoutFault = same.filter(({ isAfterFault }) => isAfterFault === false);
    const clearest = withoutFault.find(isOfAnyRequest) ?? withoutFault[0];
    return withoutFault.filter(({ key }) => key === clearest!.key);
  };
}

/** Returns the API and the error of a failure that consists in the refusal of a request that must succeed. */
function refusalOf({ exchange, difference, requirement, consequence }: Failure): string | undefined {
  const { api, error } = exchange ?? {};
  if (error === undefined || isTemporaryError(error) || mayMeanLoss(error)) return undefined;
  if (isAboutData(consequence)) return undefined;

  const expectsSuccess = difference?.actual === error && difference.errors?.join() === 'NONE';
  return expectsSuccess || requirement === readableResponse ? `${api} ${error}` : undefined;
}

/** A case may take its expected values from a response. One with a retriable error has no such values. */
import { hasError } from '../../driver/client/destinations.ts';
import { controllerErrors, coordinatorErrors, electionErrors } from '../../driver/client/retriable-errors.ts';
import { CaseEnded } from '../../driver/endings.ts';
import type { Value } from '../../wire/tree.ts';

const passingErrors: ReadonlySet<unknown> = new Set([
  ...electionErrors,
  ...coordinatorErrors,
  ...controllerErrors,
]);

/**
 * Returns the response. If it has a retriable error, the attempt is inconclusive, and the case runs again.
 */
export function requireSettled<Response extends Value>(api: string, response: Response): Response {
  if (!hasError(response, passingErrors)) return response;
  const reason = `${api} returned a retriable error in place of the result that the case needs`;
  throw new CaseEnded({ kind: 'inconclusive', cause: 'refused', reason });
}

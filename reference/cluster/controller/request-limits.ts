/** The limits of a request that changes topics: its timeout, and the quota of its client. */
import { type ApiError, apiError } from '../../core/protocol/api-error.ts';
import type { MutationQuota } from '../../security/quotas/mutation-quotas.ts';

/** Returns REQUEST_TIMED_OUT for a timeout of 0 or less. Such a request is not started. */
export function late(timeoutMs: number | undefined): ApiError | undefined {
  return timeoutMs !== undefined && timeoutMs <= 0 ? apiError(7, null) : undefined; // TOP-028
}

/**
 * Counts the partitions of a topic against the quota of the client, or refuses the topic.
 * @requirement QTA-017
 */
export const checkMutationQuota = (
  quota: MutationQuota | undefined,
  partitions: number,
): ApiError | undefined =>
  quota?.admit(partitions) === false ? apiError(89, 'The throttling quota has been exceeded.') : undefined;

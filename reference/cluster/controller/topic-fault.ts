/**
 * Why the controller refuses one topic of a request.
 *
 * Shape   an error code and a message. `isTopicFault` distinguishes it from a result.
 * Errors  the codes are Kafka's.
 */
import type { MutationQuota } from '../../security/quotas/mutation-quotas.ts';
export interface TopicFault {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export const topicFault = (errorCode: number, errorMessage: string | null): TopicFault => ({
  errorCode,
  errorMessage,
});

export const isTopicFault = (result: object): result is TopicFault => 'errorCode' in result;

/** Returns REQUEST_TIMED_OUT for a timeout of 0 or less. Such a request is not started. */
export function late(timeoutMs: number | undefined): TopicFault | undefined {
  return timeoutMs !== undefined && timeoutMs <= 0 ? topicFault(7, null) : undefined; // TOP-028
}

/**
 * Counts the partitions of a topic against the quota of the client, or refuses the topic.
 * @requirement QTA-017
 */
export const quotaFault = (quota: MutationQuota | undefined, partitions: number): TopicFault | undefined =>
  quota?.admit(partitions) === false ? topicFault(89, 'The throttling quota has been exceeded.') : undefined;

/**
 * What is wrong with a ConsumerGroupHeartbeat by itself, whatever the group.
 *
 * Errors  INVALID_REQUEST, UNSUPPORTED_ASSIGNOR and INVALID_REGULAR_EXPRESSION, each with an error message.
 * Source  Apache Kafka 4.3.1,
 *         org.apache.kafka.coordinator.group.GroupCoordinatorService#throwIfConsumerGroupHeartbeatRequestIsInvalid
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Expressions } from '../../core/ports/expressions.ts';
import type { ApiError } from '../../core/protocol/api-error.ts';
import type { Messages } from '../../core/protocol/codec.ts';

/** Since this version the client makes up the member id. */
const OWN_ID_SINCE = 1;
const SMALLEST_EPOCH = -2;

/** @requirement CGP-009 CGP-034 CGP-055 */
export function checkHeartbeat(
  request: Messages['ConsumerGroupHeartbeatRequest'],
  apiVersion: number,
  assignors: readonly string[],
  expressions: Expressions,
  topics: Iterable<string>,
): ApiError | undefined {
  const { memberId, memberEpoch, instanceId, serverAssignor, subscribedTopicRegex } = request;
  const needsId = apiVersion >= OWN_ID_SINCE || memberEpoch > 0 || memberEpoch === -1;
  if (needsId && isBlank(memberId)) return invalid('The member id must not be empty.');
  if (isBlank(request.groupId)) return invalid('The group id must not be empty.');
  if (isBlank(instanceId)) return invalid('The instance id must not be empty.');
  if (isBlank(request.rackId)) return invalid('The rack id must not be empty.');
  if (memberEpoch < SMALLEST_EPOCH) return invalid(`The member epoch ${memberEpoch} is invalid.`);
  if (memberEpoch === SMALLEST_EPOCH && instanceId === null)
    return invalid('Only a member with an instance id can leave with epoch -2.');
  const error = memberEpoch === 0 ? checkJoin(request) : undefined;
  if (error !== undefined) return invalid(error);
  if (serverAssignor !== null && !assignors.includes(serverAssignor))
    return {
      errorCode: errorCodes.UNSUPPORTED_ASSIGNOR,
      errorMessage: `The assignor ${serverAssignor.slice(0, 100)} is not supported. Use one of: ${assignors.join(', ')}.`,
    };
  if (subscribedTopicRegex && expressions.matching(subscribedTopicRegex, topics) === undefined)
    return {
      errorCode: errorCodes.INVALID_REGULAR_EXPRESSION, // CGP-011
      errorMessage: `${subscribedTopicRegex.slice(0, 100)} is not a valid RE2 regular expression, or is too long or too costly.`,
    };
  return undefined;
}

function checkJoin(request: Messages['ConsumerGroupHeartbeatRequest']): string | undefined {
  if (request.rebalanceTimeoutMs === -1) return 'A member that joins must send its rebalance timeout.';
  if (request.topicPartitions?.length !== 0)
    return 'A member that joins must send an empty list of partitions.';
  if (request.subscribedTopicNames === null && request.subscribedTopicRegex === null)
    return 'A member that joins must send topic names or a regular expression.';
  return undefined;
}

/** Java takes all characters up to the space for blanks. */
const isBlank = (text: string | null): boolean => text !== null && !/[!-\uffff]/.test(text);

const invalid = (errorMessage: string): ApiError => ({
  errorCode: errorCodes.INVALID_REQUEST,
  errorMessage,
});

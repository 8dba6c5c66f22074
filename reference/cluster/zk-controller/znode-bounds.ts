/**
 * The most that a request may ask ZooKeeper to store. ZooKeeper closes the connection at a larger write, and
 * the broker would repeat this write for ever.
 *
 * Units   bytes; partitions.
 * Errors  POLICY_VIOLATION for partitions, INVALID_CONFIG for settings.
 * Source  OURS: Apache Kafka 3.9.2 has no such limits, and answers neither this request nor later ones.
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import { type ApiError, apiError } from '../../core/protocol/api-error.ts';
import { MAX_ZNODE_BYTES } from '../../zookeeper/znodes/json.ts';

export { MAX_ZNODE_BYTES };

/** New partitions in one request. */
export const MAX_NEW_PARTITIONS = 50_000;

export const TOO_MANY_PARTITIONS: ApiError = apiError(
  errorCodes.POLICY_VIOLATION,
  `Excessively large number of partitions: a request can add at most ${MAX_NEW_PARTITIONS}, and the replicas of a topic must not exceed ${MAX_ZNODE_BYTES} bytes in ZooKeeper.`,
);

export const TOO_MANY_SETTINGS: ApiError = apiError(
  errorCodes.INVALID_CONFIG,
  `The settings of a topic or broker must not exceed ${MAX_ZNODE_BYTES} bytes in ZooKeeper.`,
);

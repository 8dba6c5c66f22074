/**
 * Refuses a topic whose directories would be those of another topic, on a disk that ignores letter case.
 *
 * Errors  INVALID_TOPIC_EXCEPTION, as for other names that collide.
 * Source  OURS: Apache Kafka needs a case-sensitive file system.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { type ApiError, apiError } from '../../core/protocol/api-error.ts';
import { CLUSTER_METADATA_TOPIC, isInternalTopic } from '../metadata/topic-name.ts';

/** Returns an error if the name differs only in letter case from that of an existing or an internal topic. */
export function checkLetterCase(name: string, existing: readonly string[]): ApiError | undefined {
  const lowerCase = name.toLowerCase();
  const isReserved = lowerCase === CLUSTER_METADATA_TOPIC || isInternalTopic(lowerCase);
  const other = isReserved ? lowerCase : existing.find((each) => each.toLowerCase() === lowerCase);
  if (other === undefined || other === name) return undefined;

  return apiError(
    errorCodes.INVALID_TOPIC_EXCEPTION,
    `Topic '${name}' collides with topic '${other}', because the file system of the data directory ignores letter case.`,
  );
}

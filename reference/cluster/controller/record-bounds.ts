/**
 * Limits on what a request may write to the metadata log: strings that fit into a record, and records that
 * fit into one batch.
 *
 * Shape   pure functions over the records of one decision.
 * Units   bytes.
 * Errors  INVALID_CONFIG for one setting, RECORD_LIST_TOO_LARGE for the whole request.
 * Source  kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/internals/BatchAccumulator.java#maybeAllocateBatch.
 *         OURS: a string that is too long gets INVALID_CONFIG; Kafka's controller returns
 *         UNKNOWN_SERVER_ERROR and gives up its leadership.
 */

import { type ApiError, apiError } from '../../core/protocol/api-error.ts';
import { utf8Size } from '../../core/protocol/strings.ts';
import { LONGEST_TEXT_BYTES } from '../../core/protocol/text-too-long.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import { batchBytes } from '../quorum/batch-bounds.ts';
import { MAX_METADATA_BATCH_BYTES } from '../quorum/metadata-log.ts';

/** Returns INVALID_CONFIG if a name or value is too long for a metadata record. */
export function checkSettings(settings: ReadonlyMap<string, string>): ApiError | undefined {
  for (const [name, value] of settings) {
    if (utf8Size(name) > LONGEST_TEXT_BYTES)
      return apiError(40, `A configuration name must not exceed ${LONGEST_TEXT_BYTES} bytes.`);
    if (utf8Size(value) > LONGEST_TEXT_BYTES)
      return apiError(40, `The value of configuration ${name} is longer than ${LONGEST_TEXT_BYTES} bytes.`);
  }
  return undefined;
}

/** Returns RECORD_LIST_TOO_LARGE if the records do not fit into one batch. */
export function checkBatchSize(records: readonly MetadataRecord[]): ApiError | undefined {
  const sizeBytes = batchBytes(records);
  if (sizeBytes <= MAX_METADATA_BATCH_BYTES) return undefined;
  const bound = `exceeds the maximum allowed batch size of ${MAX_METADATA_BATCH_BYTES}`;
  return apiError(18, `The total record(s) size of ${sizeBytes} ${bound}`);
}

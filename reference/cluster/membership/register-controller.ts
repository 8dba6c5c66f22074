/**
 * ControllerRegistration: a controller tells the active one where it listens and which features it supports.
 *
 * Shape   a pure function of the request and the metadata. The last registration of a controller replaces the
 *         one before.
 * Errors  UNSUPPORTED_VERSION while the metadata.version of the cluster has no record for it;
 *         RECORD_LIST_TOO_LARGE for a record larger than a batch.
 * Source  KIP-919;
 *         kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ClusterControlManager.java#registerController
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { Decision } from '../controller/decision.ts';
import { checkBatchSize } from '../controller/record-bounds.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { hasControllerRegistrations } from '../metadata/metadata-version.ts';

type Answer = Draft<Messages['ControllerRegistrationResponse']>;

/**
 * Returns the record that registers a controller, or an error if metadata.version is too old or the record
 * exceeds a batch.
 */
export function decideControllerRegistration(
  { listeners: endPoints, ...registration }: Messages['ControllerRegistrationRequest'],
  image: MetadataImage,
): Decision<Answer> {
  if (!hasControllerRegistrations(image)) {
    const errorMessage = 'The current MetadataVersion is too old to support controller registrations.';
    return { result: { errorCode: errorCodes.UNSUPPORTED_VERSION, errorMessage }, records: [] }; // REG-039
  }
  const value = { ...registration, endPoints };
  const records = [{ type: 'RegisterControllerRecord', version: 0, value } as const];
  const error = checkBatchSize(records);
  if (error !== undefined) return { result: error, records: [] };
  return { result: { errorCode: errorCodes.NONE, errorMessage: null }, records };
}

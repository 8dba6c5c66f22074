/**
 * Decides AlterClientQuotas: a result for each entity, and a record for each value that changes.
 *
 * Shape   a pure function of the request and the image.
 * Errors  INVALID_REQUEST for an invalid entry; RECORD_LIST_TOO_LARGE for all others if their records do not
 *         fit into one batch.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ClientQuotaControlManager.java#alterClientQuotas
 */
import type { Messages } from '../../core/protocol/codec.ts';
import { type AlteredEntity, alterationsOf } from '../../security/quotas/alterations.ts';
import { entityKey, type QuotaChange } from '../../security/quotas/quota-table.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import type { Decision } from './decision.ts';
import { checkBatchSize } from './record-bounds.ts';

/**
 * Returns a result for each entity, and a record for each quota value that changes. There are no records if
 * the request only validates, or if they exceed one batch, which fails all entities.
 * @requirement QTA-024 QTA-031
 */
export function decideAlterQuotas(
  { entries, validateOnly }: Messages['AlterClientQuotasRequest'],
  { quotas }: MetadataImage,
): Decision<readonly AlteredEntity[]> {
  const alterations = alterationsOf(entries);
  const isNew = ({ entity, key, value, remove }: QuotaChange): boolean =>
    quotas.get(entityKey(entity))?.values.get(key) !== (remove ? undefined : value);
  const records = alterations
    .flatMap(({ changes }) => changes.filter(isNew))
    .map((value): MetadataRecord => ({ type: 'ClientQuotaRecord', version: 0, value }));
  const error = checkBatchSize(records);
  if (error === undefined) return { result: alterations, records: validateOnly ? [] : records }; // QTA-025
  const result = alterations.map((altered) => (altered.errorCode === 0 ? { ...altered, ...error } : altered));
  return { result, records: [] };
}

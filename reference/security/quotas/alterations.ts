/**
 * AlterClientQuotas, checked: which entries are valid, and the changes that they ask for.
 *
 * Shape   a pure function of the request. Each entity has one verdict, and an invalid entry changes nothing.
 * Errors  INVALID_REQUEST, per entry.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ClientQuotaControlManager.java;
 *         KIP-546. OURS: Kafka also takes the name of a host for an `ip`, and stores the first of two entries
 *         for one entity although it returns INVALID_REQUEST (AMB-QTA-1).
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import {
  CLIENT_ID,
  CLIENT_KEYS,
  CONNECTION_RATE,
  entityKey,
  IP,
  nameIn,
  type QuotaChange,
  type QuotaEntity,
  USER,
} from './quota-table.ts';

type Entry = Messages['AlterClientQuotasRequest']['entries'][number];
type Operation = Entry['ops'][number];

export interface AlteredEntity {
  readonly entity: QuotaEntity;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export interface Alteration extends AlteredEntity {
  /** None after an error. */
  readonly changes: readonly QuotaChange[];
}

/** The keys whose values are whole numbers. */
export const LARGEST_WHOLE_VALUE: ReadonlyMap<string, number> = new Map([
  ['producer_byte_rate', 2 ** 63],
  ['consumer_byte_rate', 2 ** 63],
  [CONNECTION_RATE, 2 ** 31 - 1],
]);
const TOLERATED_FRACTION = 1e-6;

/** @requirement QTA-026 QTA-027 */
export function alterationsOf(entries: readonly Entry[]): Alteration[] {
  const byEntity = new Map<string, Alteration>();
  for (const { entity: parts, ops } of entries) {
    // If two parts have the same type, the last one counts.
    const names = new Map(parts.map(({ entityType, entityName }) => [entityType, entityName]));
    const entity = [...names].map(([entityType, entityName]) => ({ entityType, entityName }));
    const error = byEntity.has(entityKey(entity))
      ? 'The request has the entity twice.'
      : (checkEntity(entity) ?? checkOperations(entity, ops));
    byEntity.set(entityKey(entity), {
      entity,
      errorCode: error === undefined ? errorCodes.NONE : errorCodes.INVALID_REQUEST,
      errorMessage: error ?? null,
      changes: error === undefined ? ops.map((operation) => changeOf(entity, operation)) : [],
    });
  }
  return [...byEntity.values()];
}

const changeOf = (entity: QuotaEntity, { key, value, remove }: Operation): QuotaChange => ({
  entity,
  key,
  value: remove ? 0 : value,
  remove,
});

function checkEntity(entity: QuotaEntity): string | undefined {
  if (entity.length === 0) return 'Invalid empty client quota entity';
  for (const { entityType, entityName } of entity) {
    if (![USER, CLIENT_ID, IP].includes(entityType))
      return `Unhandled client quota entity type: ${entityType}`;
    if (entityName === '') return `Empty ${entityType} not supported`;
  }
  const address = nameIn(entity, IP);
  if (address === undefined) return undefined;
  if (entity.length > 1) return 'An ip cannot be combined with a user or a client id.';
  return address === null || isAddress(address) ? undefined : `${address} is not an IP address.`;
}

function isAddress(text: string): boolean {
  if (text.includes(':')) return /^[\da-f:.]{2,45}$/i.test(text);
  const numbers = text.split('.');
  return numbers.length === 4 && numbers.every((number) => /^\d{1,3}$/.test(number) && Number(number) < 256);
}

export const keysOf = (entity: QuotaEntity): readonly string[] =>
  nameIn(entity, IP) === undefined ? CLIENT_KEYS : [CONNECTION_RATE];

function checkOperations(entity: QuotaEntity, operations: readonly Operation[]): string | undefined {
  const seen = new Set<string>();
  for (const { key, value, remove } of operations) {
    if (seen.has(key)) return `Duplicate quota key ${key}`;
    seen.add(key);
    if (remove) continue;
    if (!keysOf(entity).includes(key)) return `Invalid configuration key ${key}`;
    const error = checkValue(key, value);
    if (error !== undefined) return error;
  }
  return undefined;
}

/** @requirement QTA-036 */
function checkValue(key: string, value: number): string | undefined {
  if (!(value > 0)) return `Quota ${key} must be greater than 0`;
  const largest = LARGEST_WHOLE_VALUE.get(key);
  if (largest === undefined) return undefined;
  if (value > largest) return `Proposed value for ${key} is too large.`;
  return value % 1 > TOLERATED_FRACTION ? `${key} cannot be a fractional value.` : undefined;
}

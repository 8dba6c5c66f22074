/**
 * Quotas as settings in `/config/users/USER`, `/config/users/USER/clients/ID`, `/config/clients/ID` and
 * `/config/ips/ADDRESS`.
 *
 * Shape   the znode of a user also holds its SCRAM credentials, which these functions leave as they are.
 * Errors  `undefined` for a path of no entity. A value that is no number is left out.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/ZkAdminManager.scala#alterClientQuotas,
 *         ConfigHandler.scala
 */
import { keysOf, LARGEST_WHOLE_VALUE } from '../../security/quotas/alterations.ts';
import {
  CLIENT_ID,
  type EntityPart,
  type EntityQuotas,
  IP,
  nameIn,
  type QuotaEntity,
  USER,
} from '../../security/quotas/quota-table.ts';
import { desanitize, sanitize } from './entity-names.ts';

type Settings = ReadonlyMap<string, string>;

/** The path is `/config/<type>/<name>`; the name of a user's client id has two slashes. */
export interface QuotaZnode {
  readonly type: 'users' | 'clients' | 'ips';
  readonly name: string;
}

const ENTITY_TYPES = { users: USER, clients: CLIENT_ID, ips: IP } as const;

export function znodeOf(entity: QuotaEntity): QuotaZnode {
  const [user, clientId] = [nameIn(entity, USER), nameIn(entity, CLIENT_ID)];
  if (user !== undefined) {
    const below = clientId === undefined ? '' : `/clients/${sanitize(clientId)}`;
    return { type: 'users', name: sanitize(user) + below };
  }
  if (clientId !== undefined) return { type: 'clients', name: sanitize(clientId) };
  return { type: 'ips', name: sanitize(nameIn(entity, IP) ?? null) };
}

function entityAt({ type, name }: QuotaZnode): QuotaEntity | undefined {
  const [, first, clientId] = /^([^/]+)(?:\/clients\/([^/]+))?$/.exec(name) ?? [];
  if (first === undefined || (clientId !== undefined && type !== 'users')) return undefined;
  const parts = [{ entityType: ENTITY_TYPES[type] as string, entityName: desanitize(first) }];
  if (clientId !== undefined) parts.push({ entityType: CLIENT_ID, entityName: desanitize(clientId) });
  return parts.every((part): part is EntityPart => part.entityName !== undefined) ? parts : undefined;
}

/** @requirement QTA-032 */
export function decodeQuotas(znode: QuotaZnode, settings: Settings): EntityQuotas | undefined {
  const entity = entityAt(znode);
  if (entity === undefined) return undefined;
  const numbers = keysOf(entity).map((key) => [key, Number(settings.get(key))] as const);
  return { entity, values: new Map(numbers.filter(([, value]) => value >= 0)) };
}

/** The settings of the znode with these quotas in the place of those that it has. */
export function withQuotas(settings: Settings, { entity, values }: EntityQuotas): Settings {
  const others = [...settings].filter(([key]) => !keysOf(entity).includes(key));
  return new Map([...others, ...[...values].map(([key, value]) => [key, quotaText(key, value)] as const)]);
}

const LARGEST_LONG = 2n ** 63n - 1n;

/** Kafka reads a byte rate as a `long`: it has no point and no exponent. */
function quotaText(key: string, value: number): string {
  if (!LARGEST_WHOLE_VALUE.has(key)) return /^\d+$/.test(String(value)) ? `${value}.0` : String(value);
  return String(value < 2 ** 63 ? BigInt(Math.floor(value)) : LARGEST_LONG);
}

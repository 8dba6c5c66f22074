/**
 * Sets and describes quotas. The runner removes them after the case.
 *
 *     await setQuotas(context, [set(ofClient(id), { producer_byte_rate: 10_000 })]);
 *
 * Errors  the case is untestable if the subject refuses a quota that it needs.
 */
import { errorText } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type {
  AlterClientQuotasRequest,
  DescribeClientQuotasRequest,
  DescribeClientQuotasResponse,
} from '../../../spec/protocol/generated/message-types.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, Requester } from '../../driver/client/client.ts';
import { promised } from '../../driver/waits.ts';

export const quotaApis = { AlterClientQuotas: 0, DescribeClientQuotas: 0 };

/** Type → name; `null` is the default. */
export type Entity = Readonly<Record<string, string | null>>;
/** Key → value; `null` removes the key. */
export type Values = Readonly<Record<string, number | null>>;

export type QuotaEntry = AlterClientQuotasRequest.EntryData;
export type Component = DescribeClientQuotasRequest.ComponentData;

/** The quota entity of a client id; `null` is the default one. */
export const clientEntity = (clientId: string | null): Entity => ({ 'client-id': clientId });

/** Builds an entry of AlterClientQuotas. The value `null` removes a quota. */
export const quotaEntry = (entity: Entity, values: Values): QuotaEntry => ({
  entity: Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName })),
  ops: Object.entries(values).map(([key, value]) => ({ key, value: value ?? 0, remove: value === null })),
});

/** Formats an entity, such as `client-id=a,user=<default>`, with its parts sorted. */
export const entityText = (entity: Entity): string =>
  Object.entries(entity)
    .map(([type, name]) => `${type}=${name ?? '<default>'}`)
    .sort()
    .join();

/** Formats the entity of an entry like `entityText`. */
const textOf = ({ entity }: Pick<QuotaEntry, 'entity'>): string =>
  entityText(Object.fromEntries(entity.map(({ entityType, entityName }) => [entityType, entityName])));

/** Sends AlterClientQuotas. Returns, for each entry, the error codes that the response has for its entity. */
export async function alterQuotas(
  client: Client,
  entries: readonly QuotaEntry[],
  { validateOnly = false, over = client as Requester } = {},
): Promise<number[][]> {
  const body = { entries, validateOnly };
  const response = await over.call('AlterClientQuotas', body);
  return entries.map((entry) =>
    response.entries.filter((row) => textOf(row) === textOf(entry)).map(({ errorCode }) => errorCode),
  );
}

/** Sets quotas that the case needs. A refusal makes the case untestable. */
export async function setQuotas(
  { client, untestable }: CaseContext,
  entries: readonly QuotaEntry[],
): Promise<void> {
  const errorCode = (await alterQuotas(client, entries)).flat().find((code) => code !== NONE);
  if (errorCode !== undefined)
    untestable(`the subject has refused a quota that the case needs, with ${errorText(errorCode)}`);
}

/** The values of `matchType` in DescribeClientQuotas. */
export const [matchName, matchDefault, matchAnyName] = [0, 1, 2];

/** Builds a component of the filter of DescribeClientQuotas. */
export const quotaFilter = (
  entityType: string,
  matchType: number,
  match: string | null = null,
): Component => ({
  entityType,
  matchType,
  match,
});

export const describeQuotas = async (
  client: Client,
  components: readonly Component[],
  { strict = true, over = client as Requester } = {},
): Promise<DescribeClientQuotasResponse> => await over.call('DescribeClientQuotas', { components, strict });

/** The entities of a response, sorted. */
export const entitiesIn = ({ entries }: DescribeClientQuotasResponse): string[] =>
  (entries ?? []).map(textOf).sort();

/** Formats each entity of a response, such as `client-id=a: producer_byte_rate=5`, or its error. */
function described(response: DescribeClientQuotasResponse): string[] {
  if (response.errorCode !== NONE) return [`error ${response.errorCode}`];
  return (response.entries ?? []).map((entry) =>
    line(
      textOf(entry),
      entry.values.map(({ key, value }) => [key, value]),
    ),
  );
}

/** Formats an entity with its sorted values. */
const line = (entity: string, values: readonly (readonly unknown[])[]): string =>
  `${entity}: ${values
    .map((pair) => pair.join('='))
    .sort()
    .join()}`;

export interface Described {
  readonly found: readonly string[];
  readonly wanted: readonly string[];
}

/** Returns the lines that describe an entity with these values. Without values it must be absent. */
const linesFor = (entity: Entity, values: Values): string[] =>
  Object.keys(values).length === 0 ? [] : [line(entityText(entity), Object.entries(values))];

/** Describes the quotas of exactly this entity, as lines. */
async function describeEntity(client: Client, entity: Entity, over: Requester): Promise<string[]> {
  const filter = Object.entries(entity).map(([type, name]) =>
    quotaFilter(type, name === null ? matchDefault : matchName, name),
  );
  return described(await describeQuotas(client, filter, { over }));
}

/**
 * Describes exactly this entity until it has these values or the time is up. Returns the found and the wanted
 * lines for a check.
 */
export async function untilQuotaDescribed(
  client: Client,
  entity: Entity,
  values: Values,
  over: Requester = client,
): Promise<Described> {
  const wanted = linesFor(entity, values);
  const found = await client.eventually(
    () => describeEntity(client, entity, over),
    (lines) => lines.join('\n') === wanted.join('\n'),
  );
  return { found, wanted };
}

/** Waits until a broker describes a quota that was set. A timeout fails QTA-023. */
export async function waitForQuota(
  client: Client,
  entity: Entity,
  values: Values,
  over: Requester = client,
): Promise<void> {
  const wanted = linesFor(entity, values).join('\n');
  await client.waitFor(
    promised('QTA-023', `the quota ${wanted}`),
    () => describeEntity(client, entity, over),
    (lines) => lines.join('\n') === wanted,
  );
}

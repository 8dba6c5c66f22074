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

export const ofClient = (clientId: string | null): Entity => ({ 'client-id': clientId });

export const set = (entity: Entity, values: Values): QuotaEntry => ({
  entity: Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName })),
  ops: Object.entries(values).map(([key, value]) => ({ key, value: value ?? 0, remove: value === null })),
});

/** `client-id=a,user=<default>`: the parts of an entity have no order. */
export const entityText = (entity: Entity): string =>
  Object.entries(entity)
    .map(([type, name]) => `${type}=${name ?? '<default>'}`)
    .sort()
    .join();

const textOf = ({ entity }: Pick<QuotaEntry, 'entity'>): string =>
  entityText(Object.fromEntries(entity.map(({ entityType, entityName }) => [entityType, entityName])));

/** For each entry, the error codes that the response has for its entity. */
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

export async function setQuotas(
  { client, untestable }: CaseContext,
  entries: readonly QuotaEntry[],
): Promise<void> {
  const errorCode = (await alterQuotas(client, entries)).flat().find((code) => code !== NONE);
  if (errorCode !== undefined)
    untestable(`the subject has refused a quota that the case needs, with ${errorText(errorCode)}`);
}

/** `matchType` */
export const [byName, byDefault, byAnyName] = [0, 1, 2];

export const component = (entityType: string, matchType: number, match: string | null = null): Component => ({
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

/** `client-id=a: producer_byte_rate=5` for each entity of a response, or its error. */
function described(response: DescribeClientQuotasResponse): string[] {
  if (response.errorCode !== NONE) return [`error ${response.errorCode}`];
  return (response.entries ?? []).map((entry) =>
    line(
      textOf(entry),
      entry.values.map(({ key, value }) => [key, value]),
    ),
  );
}

const line = (entity: string, values: readonly (readonly unknown[])[]): string =>
  `${entity}: ${values
    .map((pair) => pair.join('='))
    .sort()
    .join()}`;

export interface Described {
  readonly found: readonly string[];
  readonly wanted: readonly string[];
}

/** Without values the entity is wanted to be absent. */
const linesFor = (entity: Entity, values: Values): string[] =>
  Object.keys(values).length === 0 ? [] : [line(entityText(entity), Object.entries(values))];

async function describeEntity(client: Client, entity: Entity, over: Requester): Promise<string[]> {
  const filter = Object.entries(entity).map(([type, name]) =>
    component(type, name === null ? byDefault : byName, name),
  );
  return described(await describeQuotas(client, filter, { over }));
}

/** The description of exactly this entity, for a check that must fail if it never has these values. */
export async function untilDescribed(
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

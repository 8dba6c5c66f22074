/** Sends the request of one row of the permission table, and finds the refusals in its response. */

import type { CaseContext } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { type ResourceType, refusalCodes, valuesAt } from '../../testkit/security/acls.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { clientRows, type Resources, type Row } from './permission-table.ts';

export const rowName = ({ api, form }: Row): string => (form === undefined ? api : `${api} (${form})`);

/** The versions of the row that the subject serves, in ascending order. */
export function versionsOf(
  client: Client,
  { api, from = 0, to = Number.POSITIVE_INFINITY, cameWith }: Row,
): number[] {
  const range = client.versions(api);
  if (range === undefined || (cameWith && (client.versions(cameWith[0])?.max ?? -1) < cameWith[1])) return [];
  const first = Math.max(from, range.min);
  return Array.from({ length: Math.min(to, range.max) - first + 1 }, (_, at) => first + at);
}

/** Creates a topic, and a group that has an offset in it. */
export async function createResources({
  client,
  topicName,
}: Pick<CaseContext, 'client' | 'topicName'>): Promise<Resources> {
  const topic = topicName();
  const { topicId } = await client.createTopic(topic);
  const names = { groupId: topicName('group'), transactionalId: topicName('transaction') };
  const resources = { topic, topicId, ...names, nowMs: await wallClock(client) };
  const commit = clientRows.find(({ api }) => api === 'OffsetCommit')!;
  const version = versionsOf(client, commit).at(-1);
  if (version !== undefined) await client.request(commit.api, version, commit.body(resources, version));
  return resources;
}

const refusals: ReadonlySet<unknown> = new Set(Object.values(refusalCodes));

/**
 * Collects the authorization errors anywhere in a response. It leaves out topic_config_error_code of
 * CreateTopics, which has a requirement of its own.
 */
function refusalsIn(value: Value | undefined): Value[] {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return [];
  const { errorCode, partitionErrorCode } = value as Tree;
  const own = [errorCode, partitionErrorCode].filter((code) => refusals.has(code)) as Value[];
  return [...own, ...Object.values(value).flatMap(refusalsIn)];
}

export interface Trial {
  /** The error code of a refusal, or none. */
  readonly expected: readonly number[];
  /**
   * Sends the request. Gives the codes in the row's field if a refusal is expected, and otherwise all
   * authorization errors.
   */
  readonly send: () => Promise<Value[]>;
}

/**
 * Pairs the request of a row with its expected result. `lacking` is the type of the resource on which the
 * user lacks a permission, or undefined if the request is allowed.
 */
export function trialOf(
  user: Client,
  row: Row,
  resources: Resources,
  version: number,
  lacking: ResourceType | undefined,
): Trial {
  const send = async (): Promise<Value[]> => {
    const response = await user.request(row.api, version, row.body(resources, version));
    if (lacking === undefined) return refusalsIn(response);
    return valuesAt(response, typeof row.field === 'string' ? row.field : row.field(version, lacking));
  };
  return { expected: lacking === undefined ? [] : [row.code ?? refusalCodes[lacking]], send };
}

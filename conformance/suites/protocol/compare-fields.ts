/**
 * Some fields apply to a whole request, such as `validateOnly`. This checks that such a field has the same
 * effect on several entries (topics, partitions) as on each alone. A `FieldState` describes one API: its
 * fields, and how to prepare a cluster in which they matter.
 */
import { errorName } from '../../../spec/protocol/errors.ts';
import { NONE, UNSTABLE_OFFSET_COMMIT } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { asList, hasError } from '../../driver/client/destinations.ts';
import { protocolRetriableErrors } from '../../driver/client/retriable-errors.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { requireApis } from '../../testkit/cluster/versions.ts';
import type { FieldState, PreparedRequest } from '../../testkit/requests/field-states.ts';
import { combinedRequests, singleRequests, variedFields } from '../../testkit/requests/request-fields.ts';
import { sameValue, type Tree, type Value } from '../../wire/tree.ts';

const identifying = [
  'groupId',
  'key',
  'name',
  'topic',
  'resourceName',
  'index',
  'partitionIndex',
  'partitionId',
];

/** Formats a value for a comparison. For a list, a text or records it shows only that they are present. */
function textOf(value: Value): string {
  if (typeof value === 'number' || typeof value === 'bigint') return String(value);
  return (value as ArrayLike<unknown> | null)?.length ? 'present' : 'empty';
}

/** One line for each error and each of these fields, after the names of its entry. */
function resultsIn(row: Tree, shown: readonly string[], outer: readonly Value[] = []): string[] {
  const names = [...outer, ...identifying.flatMap((key) => row[key] ?? [])];
  return Object.entries(row).flatMap(([key, value]) => {
    if (key === 'errorCode' && value !== NONE) return [...names, errorName(Number(value)) ?? value].join(' ');
    if (shown.includes(key)) return [...names, `${key}=${textOf(value)}`].join(' ');
    return asList(value).flatMap((entry) =>
      typeof entry === 'object' ? resultsIn(entry, shown, names) : [],
    );
  });
}

/** The sorted results of the requests, or `undefined` if one gets no response, or only retriable errors. */
async function settledResults(
  { client, topicName }: CaseContext,
  { api, versions, shownIn = [], lastingError }: FieldState,
  requests: readonly Tree[],
): Promise<string[] | undefined> {
  // These errors are retriable, but here they are the expected result.
  const lasting: unknown[] = [UNSTABLE_OFFSET_COMMIT, lastingError];
  const transient = { has: (code: unknown) => protocolRetriableErrors.has(code) && !lasting.includes(code) };

  const results = new Set<string>();
  for (const request of requests) {
    const reply = await client.within(
      thresholds.metadataMs,
      async () => await client.tryRequest(api, client.version(api, versions[1]), request),
      (found) => found.kind !== 'answer' || !hasError(found.body, transient),
    );
    if (reply.kind !== 'answer' || hasError(reply.body, transient)) return undefined;
    for (const line of resultsIn(reply.body, shownIn)) results.add(line.replaceAll(`${topicName()}-`, ''));
  }
  return [...results].sort();
}

/** Compares each request that has this value and several entries with the requests for its single entries. */
async function compareField(
  context: CaseContext,
  fieldState: FieldState,
  { body, state = async () => [] }: PreparedRequest,
  [field, value]: [string, Value],
): Promise<void> {
  const { expect, noteGap, evidence } = context;
  const { api, rules = {} } = fieldState;
  const what = `${api} with ${field}=${value}`;
  const requests = combinedRequests({ ...body, [field]: value });

  const before = await state();
  const expected: string[][] = [];
  for (const request of requests) {
    const results = await settledResults(context, fieldState, singleRequests(request));
    if (results === undefined)
      return noteGap('not-occurred', `${what}, which gets no final result for one entry`, []);
    expected.push(results);
  }
  if (!sameValue(await state(), before))
    return noteGap('undecided', `${what}, which changes the state even with one entry`, [
      rules[field] ?? 'RSP-022',
    ]);

  for (const [at, request] of requests.entries()) {
    const results = await settledResults(context, fieldState, [request]);
    const meaning = {
      api,
      after: context.recentExchanges(),
      consequence: 'state',
      disputes: rules[field],
    } as const;
    const after = await state();

    const ofState = `the state after ${what} and several entries`;
    expect('RSP-022.1', results, `the results of ${what} and several entries`, meaning)
      .equals(expected[at])
      .orStop();
    expect('RSP-022.1', after, ofState, meaning).equals(before).orStop();
  }
  evidence('comparedFields');
}

/** Prepares the state, and compares each field that the subject's version of the API has. */
export async function compareFields(context: CaseContext, fieldState: FieldState): Promise<void> {
  const { client } = context;
  const { api, versions, alsoNeeds, values, prepare } = fieldState;
  requireApis(client, { ...alsoNeeds, [api]: versions[0] });
  const fields = variedFields(api, client.version(api, versions[1]), values);

  const prepared = await prepare(context);
  for (const field of fields) await compareField(context, fieldState, prepared, field);
  await client.expectAlive();
}

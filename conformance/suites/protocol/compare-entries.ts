/**
 * Checks that the entries of a request, such as its topics or partitions, do not affect each other. It sends
 * each entry alone and then all in one request, and expects the same results and effects.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import type { CaseContext } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { requireSettled } from '../../testkit/cluster/expected-response.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import type { Entries, EntryList } from './entry-lists.ts';

/** The fields of a response that say which entry a result belongs to. */
const identifying =
  /^(name|key|topic|(topic|resource)Name|(group|groupInstance|transactional)Id|index|partition(Id|Index)?)$/;
/**
 * The fields that are compared. Ids, times and leaders are not, because they may differ between two requests.
 */
const compared =
  /^(errorCode|(base|end|committed)?[oO]ffset|(high|low)Watermark|numPartitions|value|metadata|isFutureKey|(group|transaction)State)$/;

/**
 * One line for each compared field, as in `…-t 0 baseOffset=3`. Each of `partitions` is named by its position
 * there.
 */
function resultsIn(row: Tree, partitions: readonly Value[] = [], path = ''): string[] {
  const fields = Object.entries(row);
  const names = fields
    .filter(([key]) => identifying.test(key))
    .map(([, name]) => (partitions.includes(name) ? partitions.indexOf(name) : name));
  const here = `${path}${names.map((name) => `${name} `).join('')}`;
  return fields.flatMap(([key, value]) => {
    if (!compared.test(key))
      return asList(value).flatMap((each) =>
        typeof each === 'object' ? resultsIn(each, partitions, here) : [],
      );
    return `${here}${key}=${key === 'errorCode' ? errorName(Number(value)) : String(value).slice(0, 20)}`;
  });
}

export async function compareEntries(
  context: CaseContext,
  lists: Readonly<Record<string, EntryList>>,
): Promise<void> {
  const { client, expect, axis, topicName } = context;
  const api = String(axis.api);
  const { versions, alsoNeeds = [], changes, unnamedResults, prepare } = lists[api]!;
  for (const needed of alsoNeeds) client.version(needed);
  const version = client.version(api, versions[1]);
  if (version < versions[0])
    throw new CaseEnded({
      kind: 'inapplicable',
      reason: `the subject does not offer ${api} v${versions[0]}`,
    });
  // `first` is for the single requests, and `second` for the combined one. They have their own topics and
  // groups if the request changes them.
  const first = await prepare(context, (suffix) => topicName(`a-${suffix}`));
  const second = changes ? await prepare(context, (suffix) => topicName(`b-${suffix}`)) : first;
  const shown = ({ partitions }: Entries, responses: readonly Tree[]): string[] =>
    [
      ...new Set(
        responses
          .flatMap((each) => resultsIn(each, partitions))
          // Removes the prefix of each name, in which the two sets differ.
          .map((line) => line.replace(/\S*independent-(entries|acls)-([ab]-)?/g, '')),
      ),
    ].sort();

  const send = async ({ requester = client, body }: Entries, entries: readonly Value[]): Promise<Tree> =>
    await requester.request(api, version, body(entries));
  const named = (responses: Tree[]): Tree[] =>
    unnamedResults
      ? responses.flatMap((each) => asList(each[unnamedResults])).map((row, index) => ({ ...row, index }))
      : responses;

  const alone: Tree[] = [];
  for (const entry of first.entries) alone.push(requireSettled(api, await send(first, [entry])));
  const together = await send(second, second.entries);
  const after = context.recentExchanges();
  const compare = (what: string, actual: string[], expected: string[]): void => {
    const only = (these: string[], those: string[]): string =>
      these.filter((line) => !those.includes(line)).join(', ') || 'nothing';
    const message = `${what} of ${api} is ${only(actual, expected)} for entries in one request, and ${only(expected, actual)} for each alone`;
    expect('RSP-022.1', actual, `${what} of the entries in one request`, {
      after,
      key: `entries-of-${api}`,
      message,
      consequence: 'state',
    }).equals(expected);
  };
  compare('the result', shown(second, named([together])), shown(first, named(alone)));
  if (!first.effect || !second.effect) return;
  const effectAlone = requireSettled(`the read after ${api}`, await first.effect('alone'));
  compare('the effect', shown(second, [await second.effect('together')]), shown(first, [effectAlone]));
}

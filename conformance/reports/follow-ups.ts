/**
 * Lists a failure under the failure that explains it: the first one of its case, one with the same
 * contradiction, a refusal that came before it, the violation of a more basic requirement, or a worse failure
 * with the same wrong value in the same field.
 *
 * Shape   a requirement explains another only if it was violated in the run, and neither ranks lower nor has
 *         a milder consequence for records. A failure that the baseline lists explains no new one.
 */

import { type Feature, type FeatureId, featureOf, withPrerequisites } from '../../spec/features/index.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { isAboutData, isHarmless } from '../driver/checks/consequences.ts';
import { grouped } from '../driver/grouped.ts';
import { changesNothing } from '../judging/diagnosis/dependence.ts';
import { featureOfResult } from '../judging/verdict/first-tests.ts';
import { type Failure, isLoss, isWrongData, severityOf } from './failures.ts';
import { representativesIn } from './same-contradiction.ts';

/**
 * Cases also provoke errors on purpose, so a refusal explains other failures only if this many cases or cells
 * have met it.
 */
const commonRefusal = 2;

/** Its violation explains records that are unreadable for lack of a leader, although those rank higher. */
const failover: RequirementId = 'GUA-013';

/**
 * Groups the failures by the key of their entry. A failure that follows from another one joins that entry.
 */
export function groupedByCause(failures: readonly Failure[]): Map<string, Failure[]> {
  const firsts = failures.filter(({ followUpOf }) => followUpOf === undefined);
  const byKey = grouped(firsts, ({ key }) => key);
  const byResult = grouped(firsts, ({ result }) => result);
  const refusals = grouped(
    firsts.filter(({ isRefusal }) => isRefusal),
    ({ exchange }) => `${exchange?.api} ${exchange?.error}`,
  );
  const meeting = new Map<string, Set<unknown>>();
  for (const failure of failures)
    for (const error of errorsOf(failure))
      meeting.set(error, (meeting.get(error) ?? new Set()).add(failure.caseId ?? failure.cell));
  const refusalBefore = (failure: Failure): Failure[] =>
    failure.isWrongResponse || (isWrongData(failure) && failure.isAfterFault !== false)
      ? []
      : errorsOf(failure).flatMap(
          (error) => (meeting.get(error)!.size >= commonRefusal && refusals.get(error)?.[0]) || [],
        );
  const byValue = grouped(firsts, wrongValueOf);
  const worstWithValue = (failure: Failure): Failure[] => {
    const value = wrongValueOf(failure);
    const same = (value !== undefined && byValue.get(value)) || [];
    if (!same.some(({ isWrongResponse }) => isWrongResponse)) return [];
    return same.toSorted((a, b) => severityOf(a) - severityOf(b)).slice(0, 1);
  };
  const representativeOf = representativesIn(firsts);
  const causesElsewhere = (failure: Failure): Failure[] => [
    ...((failure.isLeaderless && byKey.get(failover)) || []),
    ...refusalBefore(failure),
    ...(failure.followsFrom ?? []).flatMap(
      (id) => byKey.get(id)?.find((each) => explains(each, failure)) ?? [],
    ),
    ...worstWithValue(failure),
  ];
  const causesOf = (failure: Failure): Failure[] => {
    const inCase = (byResult.get(failure.result) ?? []).filter(
      ({ requirement }) => requirement !== undefined && requirement === failure.followUpOf,
    );
    return inCase.concat(representativeOf(failure) ?? causesElsewhere(failure));
  };
  const rootOf = (failure: Failure, seen: readonly string[]): string => {
    const cause = causesOf(failure).find(
      ({ key, isListed }) => !seen.includes(key) && (!isListed || failure.isListed),
    );
    return cause ? rootOf(cause, [...seen, cause.key]) : failure.key;
  };
  return grouped(failures, (failure) => rootOf(failure, failure.followUpOf ? [] : [failure.key]));
}

/**
 * Rates a failure: 2 for a loss, 1 for other wrong data, otherwise 0. An entry hides no failure with more
 * harm than it shows.
 */
const harmOf = (failure: Failure): number => Number(isWrongData(failure)) + Number(isLoss(failure));

/** Their entries would hide every other bug of the broker. */
const neededByAll: readonly FeatureId[] = ['protocol', 'records'];

/**
 * Moves the entries of cases that need a feature under the entry of its failed first test. A crash keeps its
 * own, and so does a violation from which that of the first test can follow.
 */
export function underFirstTests(
  byCause: ReadonlyMap<string, Failure[]>,
  broken: readonly Feature[],
): Map<string, Failure[]> {
  const entries = new Map(byCause);
  for (const { id, firstTest } of broken.filter((each) => !neededByAll.includes(each.id))) {
    const isFirst = ({ caseId, requirement, isListed }: Failure): boolean =>
      caseId === firstTest?.case && requirement === firstTest?.requirement && !isListed;
    const [firstKey, first] = [...entries].find(([, group]) => group.some(isFirst)) ?? [];
    if (firstKey === undefined || first === undefined) continue;
    const harm = Math.max(...first.map(harmOf));
    const causes: readonly string[] = requirements[firstTest!.requirement].followsFrom ?? [];
    const follows = (failure: Failure): boolean =>
      !causes.includes(failure.key) &&
      featuresIn(failure).includes(id) &&
      harmOf(failure) <= harm &&
      failure.consequence !== 'crash' &&
      failure.verdict !== 'kit-fault';
    for (const [key, group] of entries) {
      if (key === firstKey || !group.every(follows)) continue;
      entries.set(firstKey, [...entries.get(firstKey)!, ...group]);
      entries.delete(key);
    }
  }
  return entries;
}

/** The features of its requirement and of its case, with their prerequisites. */
function featuresIn({ requirement = '', result }: Failure): FeatureId[] {
  const own = [featureOf(requirement), result && featureOfResult(result)];
  return withPrerequisites(own.flatMap((feature) => feature?.id ?? []));
}

/**
 * Returns a key for the wrong value in a failure's response. An error code has none, because it has many
 * causes; nor has a loss, which always has its own entry.
 */
function wrongValueOf(failure: Failure): string | undefined {
  const { api, valueKey, error } = failure.exchange ?? {};
  return valueKey === undefined || error !== undefined || isLoss(failure) ? undefined : `${api} ${valueKey}`;
}

/** Lists the error responses, each as API and error, that may have caused the failure. */
const errorsOf = ({ afterErrors, exchange, endedBy, consequence }: Failure): string[] => [
  ...Object.entries(afterErrors ?? {})
    .filter(([api]) => !changesNothing(api) || endedBy !== undefined || isAboutData(consequence))
    .map(([api, error]) => `${api} ${error}`),
  ...(exchange?.error ? [`${exchange.api} ${exchange.error}`] : []),
];

/** Whether `follower` may be shown as a consequence of `cause` without hiding something worse. */
function explains(cause: Failure, follower: Failure): boolean {
  if (cause.trigger === 'invalid' && follower.trigger !== 'invalid') return false;
  if (isWrongData(follower) && !isWrongData(cause))
    return follower.consequence === 'offset' && !!cause.isWrongResponse;
  if (severityOf(cause) > severityOf(follower)) return false;
  return !isHarmless(cause.consequence) || cause.consequence === follower.consequence;
}

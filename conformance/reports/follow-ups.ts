/**
 * Lists a failure under another one if there is evidence that both show the same bug: a failure or a lost
 * topic that explains it in its test, the same contradiction, the same refusal, or the same wrong response.
 *
 * Shape   a failure that the baseline lists takes in no new one.
 */

import type { RequirementId } from '../../spec/requirements/index.ts';
import { isHarmless } from '../driver/checks/consequences.ts';
import { type Failure, isLoss, isWrongData, severityOf } from './failures.ts';
import { representativesIn } from './same-contradiction.ts';
import { sameRefusalsIn } from './same-error.ts';

/** Its violation explains records that are unreadable for lack of a leader, although those rank higher. */
const failover: RequirementId = 'GUA-013';

/** Its violation explains whatever else its test has seen after the fault. */
const lostTopic: RequirementId = 'ACK-001';

/**
 * Groups the failures by the key of their entry. A failure that follows from another one joins that entry.
 */
export function groupedByCause(failures: readonly Failure[]): Map<string, Failure[]> {
  const firsts = failures.filter(({ followUpOf }) => followUpOf === undefined);
  const byKey = Map.groupBy(firsts, ({ key }) => key);
  const byResult = Map.groupBy(firsts, ({ result }) => result);
  const byValue = Map.groupBy(firsts, wrongValueOf);
  const representativeOf = representativesIn(firsts);
  const sameRefusalsAs = sameRefusalsIn(firsts);

  const inTest = ({ result }: Failure, id: string | undefined): Failure[] =>
    (byResult.get(result) ?? []).filter(({ requirement }) => id !== undefined && requirement === id);
  const worstWithValue = (failure: Failure): Failure[] => {
    const value = wrongValueOf(failure);
    const same = (value !== undefined && byValue.get(value)) || [];
    if (!same.some(({ isWrongResponse }) => isWrongResponse)) return [];
    return same.toSorted((a, b) => severityOf(a) - severityOf(b)).slice(0, 1);
  };
  const otherCauses = (failure: Failure): Failure[] => [
    ...((failure.isLeaderless && byKey.get(failover)) || []),
    ...(failure.trigger === 'node-loss' ? inTest(failure, lostTopic) : []),
    ...(byKey.get(failure.definedBy ?? '') ?? []).filter((each) => isNoMilder(each, failure)),
    ...worstWithValue(failure),
    ...sameRefusalsAs(failure),
  ];

  const rootOf = (failure: Failure, seen: readonly string[]): string => {
    const cause = inTest(failure, failure.followUpOf)
      .concat(representativeOf(failure) ?? otherCauses(failure))
      .find(({ key, isListed }) => !seen.includes(key) && (!isListed || failure.isListed));
    return cause ? rootOf(cause, [...seen, cause.key]) : failure.key;
  };
  return Map.groupBy(failures, (failure) => rootOf(failure, failure.followUpOf ? [] : [failure.key]));
}

/**
 * Returns a key for the wrong value in a failure's response. An error code has none, because it has many
 * causes; nor has a loss, which always has its own entry.
 */
function wrongValueOf(failure: Failure): string | undefined {
  const { api, valueKey, error } = failure.exchange ?? {};
  return valueKey === undefined || error !== undefined || isLoss(failure) ? undefined : `${api} ${valueKey}`;
}

/** Whether the entry of `cause` may take in `follower` without hiding something worse. */
function isNoMilder(cause: Failure, follower: Failure): boolean {
  if (cause.trigger === 'invalid' && follower.trigger !== 'invalid') return false;
  if (isWrongData(follower) && !isWrongData(cause))
    return follower.consequence === 'offset' && !!cause.isWrongResponse;
  if (severityOf(cause) > severityOf(follower)) return false;
  return !isHarmless(cause.consequence) || cause.consequence === follower.consequence;
}

/**
 * Groups the failures of a run into the entries of its report: one for each cause, the worst first.
 *
 * One bug in a broker can fail hundreds of tests, and an unfinished broker has dozens of bugs. A list of
 * failed tests would bury the one lost record among them. So the terminal, the HTML report and the Markdown
 * summary all show this list of causes. It decides nothing: the exit code comes from the problems of the
 * tests, and an entry joins those of many tests.
 *
 *     test  failure                                        entry
 *     A     Produce returns a wrong offset ────────────┬─▶ 2) wrong offsets, in two tests
 *     A     a Fetch at that offset gets another record ┤
 *     B     Produce returns a wrong offset ────────────┘
 *     C     a record is lost after a kill ───────────────▶ 1) lost records
 *
 * The invariant is: a milder failure never hides a worse one, and a failure that the baseline lists never
 * hides a new one. Failures are joined only on evidence of one bug. In doubt, one bug gets two entries.
 *
 * The code groups and sorts by fields, and never by the text of a label or a reason. Texts differ between
 * cases and between releases of ktck, and a stored report must give the same list later. The kinds of values,
 * the clauses and the triggers that checks state are model-labelled.
 */
import type { Feature } from '../../spec/features/index.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { isHarmless } from '../driver/checks/consequences.ts';
import { readableResponse } from '../judging/diagnosis/checks.ts';
import type { Header, Summary } from '../judging/report.ts';
import type { CaseResult } from '../judging/result.ts';
import { brokenFeatures } from '../judging/verdict/first-tests.ts';
import { failsAsExpected, unacceptedWaits } from '../judging/verdict/problems/problems.ts';
import { verifyCommandOf } from '../runner/command-line.ts';
import { type Entry, entryOf, isRepeatable, type Unranked } from './entry.ts';
import { type Failure, failuresOf, failuresOfCell } from './failures.ts';
import { withListed } from './listed-failures.ts';
import { withOpenWaits } from './open-waits.ts';
import { representativesIn } from './same-contradiction.ts';
import { sameRefusalsIn } from './same-error.ts';
import { byKeys, isLoss, isWrongData, severityOf } from './severity.ts';

/** The parts of a report from which its entries are made. */
export interface EntrySource {
  readonly cases: readonly CaseResult[];
  readonly header?: {
    readonly subject: Pick<Header['subject'], 'identity'> &
      Partial<Pick<Header['subject'], 'address' | 'claims'>>;
    readonly invocation?: Header['invocation'];
    readonly baseline?: Header['baseline'];
  };
  readonly summary?: Pick<Summary, 'clients' | 'leftOut' | 'notRun'>;
}

/** Returns the entries of a report, the worst first. */
export function entriesOf(report: EntrySource): Entry[] {
  const { cases, header } = report;

  // Collect the failures. Each has a key, which is usually the requirement that it violates (1).
  const keyed = withUnreadableApart(underOwnRules(failuresIn(report)));

  // Mark those that the baseline lists, so that they take in no new failure.
  const failures = withListed(keyed, cases, header?.baseline?.content);

  // Failures with the same key form a group. One that follows from another failure joins that group (2).
  const groups = groupedByCause(failures);

  // Describe each group by its simplest example.
  const violatedAlone = new Set(
    failures.flatMap(({ requirement = [], followUpOf }) => (followUpOf ? [] : requirement)),
  );
  const entries = [...groups].map(([key, group]) =>
    entryOf(key, group, violatedAlone, header?.subject.claims),
  );

  // Sort them by their harm to an application, and number them (3).
  return numbered(entries.sort(worstFirst(brokenFeatures(cases))), header);
}

// ── 1. Each failure gets a key ──

/**
 * Collects the failures of the tests, of the clients that lack an API, and of the waits that the end of the
 * run has cut off. A test that has only known failures gives none.
 */
function failuresIn({ cases, header, summary }: EntrySource): Failure[] {
  const ofTests = cases.filter((result) => !failsAsExpected(result)).flatMap(failuresOf);
  const cellsWithoutFailedTest = (summary?.clients ?? []).filter((cell) => cell.lacks || !cell.case);
  return [
    ...cellsWithoutFailedTest.flatMap(failuresOfCell),
    ...withOpenWaits(ofTests, unacceptedWaits(summary?.leftOut?.openWaits, header)),
  ];
}

/**
 * A request that gets an error or no response has a key such as `Fetch is not answered`, because any test can
 * meet that. If only the tests of one requirement have met it, this moves it under that requirement. An
 * unreadable response keeps its own key. So do several causes under PIPE-011, which holds for every request.
 */
function underOwnRules(failures: readonly Failure[]): Failure[] {
  const rules = new Map<string, Set<string | undefined>>();
  for (const { key, requirement } of failures.filter(({ followUpOf }) => !followUpOf))
    rules.getOrInsert(key, new Set()).add(requirement);

  const generalCauses = [...rules].filter(([, ids]) => ids.size === 1 && ids.has(readableResponse));
  const apart = new Set(generalCauses.length > 1 ? generalCauses.map(([key]) => key) : []);
  const hasOwnRule = ({ key, endedBy, symptom }: Failure): boolean =>
    rules.get(key)?.size === 1 && !apart.has(key) && endedBy !== 'undecodable' && symptom === undefined;
  return failures.map((each) => (hasOwnRule(each) ? { ...each, key: each.requirement ?? each.key } : each));
}

/**
 * Gives unreadable records a key of their own if their requirement is also violated in another way. One entry
 * would show only one of the two bugs.
 */
function withUnreadableApart(failures: readonly Failure[]): Failure[] {
  const otherKeys = new Set(failures.flatMap(({ key, isUnreadable }) => (isUnreadable ? [] : key)));
  const heading = 'Acknowledged records cannot be read';
  return failures.map((each) =>
    each.isUnreadable && otherKeys.has(each.key) ? { ...each, key: heading, heading } : each,
  );
}

// ── 2. Failures with one cause are joined ──

/** A new leader must be elected. A violation explains records that are unreadable for lack of one. */
const failover: RequirementId = 'GUA-013';

/** A topic must remain. A violation explains whatever else its test has seen after the fault. */
const lostTopic: RequirementId = 'ACK-001';

/**
 * Groups the failures by the key of their entry. A failure joins the entry of its cause, if there is evidence
 * for one. That it came later in the same test is no evidence.
 */
function groupedByCause(failures: readonly Failure[]): Map<string, Failure[]> {
  const firsts = failures.filter(({ followUpOf }) => followUpOf === undefined);
  const byKey = Map.groupBy(firsts, ({ key }) => key);
  const byResult = Map.groupBy(firsts, ({ result }) => result);
  const byValue = Map.groupBy(firsts, wrongValueOf);
  const withSameContradiction = representativesIn(firsts);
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
    // The requirement that defines the wrong value is violated too.
    ...(byKey.get(failure.definedBy ?? '') ?? []).filter((each) => isNoMilder(each, failure)),
    // Another test has got the same wrong value, or the same error, from the same API.
    ...worstWithValue(failure),
    ...sameRefusalsAs(failure),
  ];

  // The cause is an earlier failure of the same test, a failure whose log is wrong in the same way, or one of
  // the causes above. It may have a cause in turn.
  const rootOf = (failure: Failure, seen: readonly string[]): string => {
    const cause = inTest(failure, failure.followUpOf)
      .concat(withSameContradiction(failure) ?? otherCauses(failure))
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

// ── 3. The worst entry comes first ──

/**
 * Returns the comparator for entries. Lost records come first, then other harm to acknowledged data, missing
 * features, wrong data, crashes, other harm after the loss of a node, what breaks the most clients, and the
 * rest by severity; warnings and known failures come last. A bug in ktck puts everything else in doubt, and
 * so precedes it.
 */
function worstFirst(broken: readonly Feature[]): (a: Unranked, b: Unranked) => number {
  // A feature that only accepts too much still works for a correct client.
  const firstTestOf = ({ cases, consequence }: Unranked): number =>
    [...broken, undefined].findIndex(
      (each) => !each || (consequence !== 'accepted' && cases.some(({ id }) => id === each.firstTest?.case)),
    );
  return byKeys<Unranked>([
    ({ verdict }) => verdict !== 'kit-fault',
    ({ isListed }) => isListed,
    ({ verdict }) => verdict === 'warn',
    (entry) => !isLoss(entry),
    (entry) => !entry.harmsAcknowledged,
    firstTestOf,
    ({ showsWrongData }) => !showsWrongData,
    ({ verdict }) => verdict !== 'crash',
    (entry) => !followsNodeLoss(entry),
    ({ cells }) => -cells.length,
    rankOf,
    ({ call }) => call?.steps ?? 0,
    ({ failures }) => -failures,
  ]);
}

/** Whether the loss of a node triggers a failure that an application notices, such as a stall. */
const followsNodeLoss = ({ trigger, consequence }: Unranked): boolean =>
  trigger === 'node-loss' && consequence !== undefined && !isHarmless(consequence);

/**
 * Ranks an entry by its severity. Of requests that should have been refused, those that can damage data come
 * first, whatever it takes to send them.
 */
function rankOf(entry: Unranked): number {
  if (entry.consequence !== 'accepted') return severityOf(entry);
  const isOfData = requirements[entry.requirement as RequirementId]?.harm === 'data';
  return severityOf({ ...entry, trigger: isOfData ? 'fault' : 'invalid' });
}

/**
 * Gives the sorted entries their numbers, their names, and the commands that check whether they are fixed.
 */
function numbered(entries: readonly Unranked[], header: EntrySource['header']): Entry[] {
  return entries.map((entry, at) => {
    const isFirst = entries.findIndex(({ requirement }) => requirement === entry.requirement) === at;
    const name = (isFirst && entry.requirement) || String(at + 1);
    const command = isRepeatable(entry)
      ? verifyCommandOf(name, header?.subject.address, header?.invocation)
      : undefined;
    return { ...entry, number: at + 1, name, command };
  });
}

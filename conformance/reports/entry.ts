/**
 * An entry of a report describes one cause of failures. It may stand for hundreds of tests, so it shows the
 * simplest of its worst failures as the example, and names a quick one for `ktck verify` to repeat.
 * `entries.ts` decides which failures belong together.
 */

import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { isHarmless } from '../driver/checks/consequences.ts';
import type { Harm } from '../judging/problem.ts';
import type { ClientCell, Header, Suggestion } from '../judging/report.ts';
import type { CaseResult } from '../judging/result.ts';
import { harms } from '../judging/verdict/problems/find-problems.ts';
import { lacksText } from './causes.ts';
import { type Failure, failuresOf, harmsAcknowledged } from './failures.ts';
import { signatureLines } from './known-bugs.ts';
import { unreadKey } from './open-waits.ts';
import { byKeys, isLoss, isWrongData, severityOf } from './severity.ts';
import { diagnose } from './suggestions/suggestion.ts';

/** Failures with one cause, and the simplest of them as the example. */
export interface Entry
  extends Pick<
    Failure,
    | 'verdict'
    | 'trigger'
    | 'consequence'
    | 'found'
    | 'frequency'
    | 'exchange'
    | 'call'
    | 'account'
    | 'timeline'
    | 'facts'
    | 'rule'
    | 'hint'
    | 'comesAfter'
  > {
  /** The broken requirement; absent where a case ended without a check, or where several have this cause. */
  readonly requirement?: string;
  readonly title: string;
  /** What the example does to an application, in the words of a baseline. */
  readonly harm: Harm;
  readonly suggestion: Suggestion | undefined;
  /** The number of failed tests. */
  readonly failures: number;
  /**
   * Its cases, each with the parameters of a failed test. The example's is first, then those that fail most.
   */
  readonly cases: readonly {
    readonly id: string;
    readonly axes: CaseResult['axes'];
    readonly failures: number;
  }[];
  /** The cells of the table of clients that it breaks. */
  readonly cells: readonly ClientCell[];
  /** Other requirements whose failures follow from it. */
  readonly followers: readonly string[];
  /** All its failures, each with its requirement and its test. */
  readonly members: readonly Failure[];
  /** Whether a correct application can miss records or get wrong ones. */
  readonly showsWrongData: boolean;
  /** Whether acknowledged data is lost or wrong, or was still unread when the time ended. */
  readonly harmsAcknowledged: boolean;
  /** A sentence for each known bug of Apache Kafka whose signature it has. */
  readonly knownBugs: readonly string[];
  /** Whether the baseline has all its failures. */
  readonly isListed: boolean;
  /** Its place in the list, from 1. */
  readonly number: number;
  /** Its requirement, or else its number. */
  readonly name: string;
  /** The failure that is best to repeat; absent if only emulated clients fail. */
  readonly sample: (Failure & { readonly result: CaseResult }) | undefined;
  /** The command that checks whether it is fixed. Reports of earlier releases lack it. */
  readonly command: string | undefined;
}

/** An entry that has no place in the list yet. */
export type Unranked = Omit<Entry, 'number' | 'name' | 'command'>;

/** Whether `ktck verify` can repeat the entry. An open wait has no result to repeat. */
export const isRepeatable = ({ cases, cells }: Pick<Entry, 'cases' | 'cells'>): boolean =>
  cases.length + cells.length > 0;

const requirementsIn = (failures: readonly Failure[]): string[] => [
  ...new Set(
    failures.flatMap(({ requirement = [], alsoViolates = [] }) => [requirement, alsoViolates].flat()),
  ),
];

/**
 * Builds the entry for the failures with one cause. It does not name a follow-up whose requirement is also
 * violated without an earlier failure, because that violation has its own place in the list.
 */
export function entryOf(
  key: string,
  group: readonly Failure[],
  violatedAlone: ReadonlySet<string>,
  claims: Header['subject']['claims'] | undefined,
): Unranked {
  const isListed = group.every((failure) => failure.isListed);
  const open = group.filter((failure) => isListed || !failure.isListed);
  const own = open.filter((failure) => failure.key === key && failure.followUpOf === undefined);
  const shown = own.length > 0 ? own : open;
  const example = exampleOf(shown);
  const { verdict, trigger, consequence, found, frequency, exchange, account, title, heading } = example;
  const cells = [
    ...new Map(group.flatMap(({ cell }) => (cell ? [[cell.case ?? cell, cell] as const] : []))).values(),
  ];
  const cases = casesOf(group, example);
  const named = group.filter((each) => !each.followUpOf || !violatedAlone.has(each.requirement ?? ''));
  const isApart = example.symptom !== undefined || example.isUnreadable;
  const requirement = isApart ? example.requirement : requirementsIn(group).find((id) => id === key);
  const ofSameTest = example.result ? failuresOf(example.result) : [];
  const lacks = cells.flatMap((cell) => cell.lacks ?? []);
  return {
    verdict,
    ...(requirement === undefined ? {} : { requirement }),
    title: heading ?? requirements[requirement as RequirementId]?.title ?? title ?? key,
    harm: example.harm ?? (consequence ? harms[consequence] : 'undecided'),
    failures: cases.reduce((sum, { failures }) => sum + failures, 0),
    cases,
    cells,
    members: group,
    followers: requirementsIn(named)
      .filter((id) => id !== requirement)
      .sort(),
    trigger,
    ...(consequence && { consequence }),
    found: new Set(lacks).size > 1 ? 'APIs or versions that clients need are not advertised' : found,
    frequency,
    exchange,
    call: example.call,
    comesAfter: example.comesAfter,
    account,
    timeline: example.timeline,
    ...diagnose({ ...example, requirement: requirement ?? example.awaited }, ofSameTest, claims),
    rule: example.rule,
    hint: lacks.length > 0 ? `Advertise and serve ${lacksText(lacks)}.` : example.hint,
    knownBugs: [
      ...new Set(
        group.flatMap((each) =>
          each.result && each.requirement ? signatureLines(each.result, each.requirement) : [],
        ),
      ),
    ],
    isListed,
    showsWrongData: own.some(isWrongData),
    harmsAcknowledged: key === unreadKey || open.some(harmsAcknowledged),
    sample: sampleOf(shown),
  };
}

/**
 * Chooses the failure that `ktck verify` repeats: the quickest of the worst, if possible one that does not
 * depend on chance.
 */
function sampleOf(failures: readonly Failure[]): Entry['sample'] {
  const withResult = failures.flatMap(({ result, ...failure }) => (result ? [{ ...failure, result }] : []));
  const bestFirst = byKeys<NonNullable<Entry['sample']>>([
    severityOf,
    ({ frequency, result }) => frequency !== undefined || result.isDrawn === true,
    needsFault,
    ({ result }) => result.durationMs,
  ]);
  return withResult.sort(bestFirst)[0];
}

const needsFault = ({ trigger }: Failure): boolean => trigger !== 'ordinary';

/** Orders failures by their harm, and equally harmful ones by how simple they are to understand. */
const worstAndSimplestFirst = byKeys<Failure>([
  severityOf,
  needsFault,
  ({ comesAfter }) => !!comesAfter,
  // An emulated client is simpler than a case, and a fixed case simpler than a generated one.
  ({ cell }) => !cell,
  ({ result }) => result?.isDrawn ?? false,
  ({ call }) => call?.steps ?? 0,
  // The first requirement of a case is its main one, so a failure under that is the most direct.
  ({ result, requirement }) => result?.reqs[0] !== requirement,
  ({ result }) => result?.reqs.length ?? 0,
]);

/**
 * Chooses the failure that an entry shows: the simplest of the worst. Only wrong data is more telling than a
 * response whose wrong field is known.
 */
function exampleOf(failures: readonly Failure[]): Failure {
  const violations = failures.filter(({ verdict }) => verdict !== 'warn');
  const sorted = (violations.length > 0 ? violations : failures).toSorted(worstAndSimplestFirst);
  const wrongField = sorted.find((each) => each.isWrongResponse && !isHarmless(each.consequence));
  return (
    sorted.find(isLoss) ??
    sorted.find(({ isWrongLog }) => isWrongLog) ??
    sorted.find(isWrongData) ??
    wrongField ??
    sorted[0]!
  );
}

/** Lists the cases of a group with their numbers of failed tests, that of the example first. */
function casesOf(group: readonly Failure[], example: Failure): Entry['cases'] {
  const results = [...new Set([example, ...group].flatMap(({ result }) => result ?? []))];
  return [...Map.groupBy(results, ({ caseId }) => caseId)]
    .map(([id, own]) => ({ id, axes: own[0]!.axes, failures: own.length }))
    .sort(
      (a, b) => Number(b.id === example.caseId) - Number(a.id === example.caseId) || b.failures - a.failures,
    );
}

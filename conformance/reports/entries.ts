/**
 * The failures of a run, grouped by cause and sorted, for the terminal, the page and the summary in Markdown.
 */

import type { Feature } from '../../spec/features/index.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { isHarmless } from '../driver/checks/consequences.ts';
import { readableResponse } from '../judging/diagnosis/checks.ts';
import type { Harm } from '../judging/problem.ts';
import type { ClientCell, Header, Suggestion, Summary } from '../judging/report.ts';
import type { CaseResult } from '../judging/result.ts';
import { brokenFeatures } from '../judging/verdict/first-tests.ts';
import { harms } from '../judging/verdict/problems/problems.ts';
import { failsAsExpected, unacceptedWaits } from '../judging/verdict/problems/settle.ts';
import { verifyCommandOf } from '../runner/command-line.ts';
import { lacksText } from './causes.ts';
import {
  type Failure,
  failuresOf,
  failuresOfCell,
  harmsAcknowledged,
  isLoss,
  isWrongData,
  severityOf,
} from './failures.ts';
import { groupedByCause } from './follow-ups.ts';
import { signatureLines } from './known-bugs.ts';
import { withListed } from './listed-failures.ts';
import { unreadKey, withOpenWaits } from './open-waits.ts';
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
   * That of the example first, then by their failures. Each has the axis values of a result that shows it.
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
  /** Says whether it is fixed. Reports of earlier releases lack it. */
  readonly command: string | undefined;
}

type Unranked = Omit<Entry, 'number' | 'name' | 'command'>;

/** What entries are made from. */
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

/** Whether `ktck verify` can repeat the entry. An open wait has no result to repeat. */
export const isRepeatable = ({ cases, cells }: Pick<Entry, 'cases' | 'cells'>): boolean =>
  cases.length + cells.length > 0;

/** Groups the failures of a report by their causes into entries, worst first. */
export function entriesOf({ cases, header, summary }: EntrySource): Entry[] {
  const cells = summary?.clients ?? [];
  const ofCases = cases.filter((result) => !failsAsExpected(result)).flatMap(failuresOf);
  const failures = underOwnRules([
    // The other cells have failed cases.
    ...cells.filter((cell) => cell.lacks || !cell.case).flatMap(failuresOfCell),
    ...withOpenWaits(ofCases, unacceptedWaits(summary?.leftOut?.openWaits, header)),
  ]);
  const broken = brokenFeatures(cases);
  const byCause = groupedByCause(withListed(withUnreadableApart(failures), cases, header?.baseline?.content));
  const violatedAlone = new Set(
    failures.flatMap(({ requirement = [], followUpOf }) => (followUpOf ? [] : requirement)),
  );
  const entries = [...byCause].map(([key, group]) =>
    entryOf(key, group, violatedAlone, header?.subject.claims),
  );
  return entries.sort(worstFirst(broken)).map((entry, at, all) => {
    const isFirst = all.findIndex(({ requirement }) => requirement === entry.requirement) === at;
    const name = (isFirst && entry.requirement) || String(at + 1);
    return {
      ...entry,
      number: at + 1,
      name,
      command: isRepeatable(entry)
        ? verifyCommandOf(name, header?.subject.address, header?.invocation)
        : undefined,
    };
  });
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
  const keys: ((entry: Unranked) => number | boolean)[] = [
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
  ];
  return (a, b) => keys.map((key) => Number(key(a)) - Number(key(b))).find(Boolean) ?? 0;
}

/**
 * Moves a refusal or a missing response under its requirement, if only the cases of that requirement have met
 * it. An unreadable response keeps its own key. PIPE-011 holds for every request, so it joins no different
 * causes.
 */
function underOwnRules(failures: readonly Failure[]): Failure[] {
  const rules = new Map<string, Set<string | undefined>>();
  for (const { key, requirement } of failures.filter(({ followUpOf }) => !followUpOf))
    rules.set(key, (rules.get(key) ?? new Set()).add(requirement));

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

const requirementsIn = (failures: readonly Failure[]): string[] => [
  ...new Set(
    failures.flatMap(({ requirement = [], alsoViolates = [] }) => [requirement, alsoViolates].flat()),
  ),
];

/**
 * Builds the entry for the failures with one cause. It does not name a follow-up whose requirement is also
 * violated without an earlier failure, because that violation has its own place in the list.
 */
function entryOf(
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
  const byChance = ({ frequency, result }: Failure): number =>
    Number(frequency !== undefined || result?.isDrawn === true);
  return failures
    .flatMap(({ result, ...failure }) => (result ? [{ ...failure, result }] : []))
    .sort(
      (a, b) =>
        severityOf(a) - severityOf(b) ||
        byChance(a) - byChance(b) ||
        needsFault(a) - needsFault(b) ||
        a.result.durationMs - b.result.durationMs,
    )[0];
}

/** Returns 1 if ordinary traffic does not trigger the failure, and otherwise 0, for sorting. */
const needsFault = ({ trigger }: Failure): number => Number(trigger !== 'ordinary');

/**
 * Returns 1 if the case is about another requirement than the failure, for sorting. A case is about its first
 * requirement.
 */
const isIncidental = ({ result, requirement }: Failure): number => Number(result?.reqs[0] !== requirement);

/**
 * Orders failures by how simple they are to understand. An emulated client is simpler than a case, and a case
 * with few requirements simpler than a drawn one.
 */
const simplerFirst = (a: Failure, b: Failure): number =>
  needsFault(a) - needsFault(b) ||
  Number(!!a.comesAfter) - Number(!!b.comesAfter) ||
  Number(!a.cell) - Number(!b.cell) ||
  Number(a.result?.isDrawn ?? false) - Number(b.result?.isDrawn ?? false) ||
  (a.call?.steps ?? 0) - (b.call?.steps ?? 0) ||
  isIncidental(a) - isIncidental(b) ||
  (a.result?.reqs.length ?? 0) - (b.result?.reqs.length ?? 0);

/**
 * Chooses the failure that an entry shows: the simplest of the worst. Only wrong data is more telling than a
 * response whose wrong field is known.
 */
function exampleOf(failures: readonly Failure[]): Failure {
  const violations = failures.filter(({ verdict }) => verdict !== 'warn');
  const sorted = (violations.length > 0 ? violations : failures).toSorted(
    (a, b) => severityOf(a) - severityOf(b) || simplerFirst(a, b),
  );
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

/**
 * What is wrong in a run, grouped by cause and ranked, for the terminal, the page and the summary in Markdown.
 *
 * Shape   first lost records, then features whose first test fails, other wrong data and crashes, then what breaks the emulated clients, then a cause that blocks many cases, then
 *         the rest by trigger and consequence (failures.ts).
 *         Of equal ones a MUST comes before a SHOULD, and then what affects most clients. What the baseline lists comes last.
 */

import { ofAcknowledgedData } from '../../spec/requirements/ack.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { isHarmless } from '../driver/checks/consequences.ts';
import { grouped } from '../driver/grouped.ts';
import type { CaseResult, ClientCell, Header, Summary } from '../result.ts';
import { verifyCommandOf } from '../runner/command-line.ts';
import { brokenFeatures } from '../runner/first-tests.ts';
import { isKnownFailure } from '../verdict/exit-code.ts';
import { affectedText, sendersIn, servedClients } from './affected-clients.ts';
import { lacksText } from './causes.ts';
import { type Failure, failuresOf, failuresOfCell, isLoss, isWrongData, severityOf } from './failures.ts';
import { groupedByCause, underFirstTests } from './follow-ups.ts';
import { withListed } from './listed-failures.ts';

/** Failures with one cause, and the simplest of them as the example. */
export interface Finding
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
    | 'action'
    | 'isAfterFault'
  > {
  /** The broken requirement; absent where a case ended without a check, or where several have this cause. */
  readonly requirement?: string;
  readonly title: string;
  /** Runs of cases, one for each value of their axes. */
  readonly failures: number;
  /** That of the example first, then by their failures. Each has the axis values of a result that shows it. */
  readonly cases: readonly {
    readonly id: string;
    readonly axes: CaseResult['axes'];
    readonly failures: number;
  }[];
  /** The cells of the table of clients that it breaks. */
  readonly cells: readonly ClientCell[];
  /** Other requirements whose failures follow from it. */
  readonly followers: readonly string[];
  /** How many clients it affects, and in words which. */
  readonly clients: number;
  readonly affects: string;
  /** How many cases it has ended before their other checks, and the requirements that no case has decided for it. */
  readonly blocked: number;
  readonly unchecked: readonly string[];
  /** Whether these cases are many, or would have shown whether records survive a fault. */
  readonly isBlocking: boolean;
  /** Whether a known client can miss records or get wrong ones. */
  readonly showsWrongData: boolean;
  /** Whether the baseline has all its failures. */
  readonly isListed: boolean;
  /** The failure by which it ranks, if the example is milder. */
  readonly worst: Failure | undefined;
  /** Its requirement, or else its number in the list. */
  readonly name: string;
  /** The failure that is best to repeat; absent if only emulated clients fail. */
  readonly sample: (Failure & { readonly result: CaseResult }) | undefined;
  /** Says whether it is fixed. Reports of earlier releases lack it. */
  readonly command: string | undefined;
}

type Unranked = Omit<Finding, 'name' | 'command'>;

/** What findings are made from. */
export interface Findable {
  readonly cases: readonly CaseResult[];
  readonly header?: {
    readonly subject: Pick<Header['subject'], 'identity'> & { readonly address?: string };
    readonly invocation?: Header['invocation'];
    readonly baseline?: Header['baseline'];
  };
  readonly summary?: Pick<Summary, 'clients' | 'leftOut' | 'notRun'>;
}

/** A cause blocks from this number of cases on. */
const manyCases = 10;
const severalFaultCases = 3;
const fewClients = 2;

/** The findings, worst first. */
export function findingsOf({ cases, header, summary }: Findable): Finding[] {
  const senders = sendersIn(cases, header?.subject.identity.apiVersions);
  const cells = summary?.clients ?? [];
  const ofCases = cases
    .filter((result) => !isKnownFailure(result))
    .flatMap((result) => failuresOf(result, senders));
  const failures = underOwnRules([
    // The other cells have failed cases.
    ...cells.filter((cell) => cell.lacks || !cell.case).flatMap(failuresOfCell),
    ...ofCases.map((each) => agreeingWith(cells, each)),
  ]);
  const decided = new Set(cases.flatMap(({ checks }) => checks.map(({ req }) => req)));
  const broken = brokenFeatures(cases);
  const byCause = groupedByCause(withListed(failures, cases, header?.baseline?.wholeRows));
  const placeOf = ({ cases: own }: Unranked): number =>
    [...broken, undefined].findIndex((each) => !each || own.some(({ id }) => id === each.firstTest?.case));
  const ranked = [...underFirstTests(byCause, broken)]
    .map(([key, group]) => findingOf(key, group, decided))
    .sort(
      (a, b) =>
        Number(b.verdict === 'kit-fault') - Number(a.verdict === 'kit-fault') ||
        Number(a.isListed) - Number(b.isListed) ||
        Number(isWarningOfClient(a)) - Number(isWarningOfClient(b)) ||
        Number(isLoss(b)) - Number(isLoss(a)) ||
        placeOf(a) - placeOf(b) ||
        Number(b.showsWrongData) - Number(a.showsWrongData) ||
        Number(isCrash(b)) - Number(isCrash(a)) ||
        b.cells.length - a.cells.length ||
        blockedBy(b) - blockedBy(a) ||
        rankOf(a) - rankOf(b) ||
        Number(a.verdict === 'warn') - Number(b.verdict === 'warn') ||
        b.blocked - a.blocked ||
        b.clients - a.clients ||
        b.failures - a.failures,
    );
  return causesFirst(ranked).map((finding, at, all) => {
    const isFirst = all.findIndex(({ requirement }) => requirement === finding.requirement) === at;
    const name = (isFirst && finding.requirement) || String(at + 1);
    return {
      ...finding,
      name,
      command: verifyCommandOf(name, header?.subject.address, header?.invocation),
    };
  });
}

/** A milder entry cannot absorb a worse one. But if that needed no fault, the more basic violation is the first to fix. */
function causesFirst(ranked: readonly Unranked[]): Unranked[] {
  const causes = ranked.filter(
    ({ trigger, consequence, isListed, verdict }) =>
      !isListed && verdict !== 'warn' && trigger !== 'invalid' && !isHarmless(consequence),
  );
  const withCauses = ranked.flatMap((finding) => {
    const { followsFrom = [] } = requirements[finding.requirement as RequirementId] ?? {};
    const own = causes.filter(({ requirement }) => followsFrom.some((id) => id === requirement));
    return (finding.worst ?? finding).isAfterFault === false ? [...own, finding] : [finding];
  });
  return [...new Set(withCauses)];
}

/** If the emulated clients get their responses, a request without one is not ordinary. They all play ApiVersions in full. */
function agreeingWith(cells: readonly ClientCell[], failure: Failure): Failure {
  const { trigger, consequence, requirement, exchange, endedBy, clients } = failure;
  const api = requirement === 'META-001' ? 'ApiVersions' : exchange?.api;
  if (trigger !== 'ordinary' || api === undefined) return failure;
  const served = servedClients(cells, api).filter((name) => clients.includes(name));
  if (api === 'ApiVersions') return { ...failure, clients: clients.filter((name) => !served.includes(name)) };
  const isUnserved = consequence === 'error' || endedBy === 'no-answer' || endedBy === 'closed';
  return isUnserved && served.length > 0 ? { ...failure, trigger: 'fault' } : failure;
}

/** A refusal or a missing response that only the cases of one requirement have met is a violation of this requirement. An unreadable response is not. */
function underOwnRules(failures: readonly Failure[]): Failure[] {
  const rules = new Map<string, Set<string | undefined>>();
  for (const { key, requirement } of failures.filter(({ followUpOf }) => !followUpOf))
    rules.set(key, (rules.get(key) ?? new Set()).add(requirement));
  return failures.map((each) =>
    rules.get(each.key)?.size === 1 && each.endedBy !== 'undecodable' && each.symptom === undefined
      ? { ...each, key: each.requirement ?? each.key }
      : each,
  );
}

/** A request that no known client sends does not put an entry first, except for acknowledged data. */
const reachesClients = (failure: Failure): boolean =>
  isWrongData(failure) &&
  (failure.clients.length > 0 || ofAcknowledgedData.some((id) => id === failure.requirement));

/** A client meets each requirement in a fault of the runner's choice, so only the level says which is worse. */
const isWarningOfClient = ({ verdict, sample }: Unranked): boolean =>
  verdict === 'warn' && sample?.symptom !== undefined;

/** The process ends without invalid input. */
const isCrash = ({ verdict, trigger }: Unranked): boolean => verdict === 'crash' && trigger !== 'invalid';

const blockedBy = ({ isBlocking, blocked }: Unranked): number => (isBlocking ? blocked : 0);

function isAboutFaults(id: string): boolean {
  const { harm, trigger } = requirements[id as RequirementId] ?? {};
  return harm === 'data' && trigger === 'node-loss';
}

function blockingOf(
  group: readonly Failure[],
  decided: ReadonlySet<string>,
): Pick<Finding, 'blocked' | 'unchecked' | 'isBlocking'> {
  const casesIn = (some: readonly Failure[]): number => new Set(some.map(({ caseId }) => caseId)).size;
  // Cases that run into their time limit have no cause in common.
  const stopped = group.filter(
    ({ endedBy, unchecked = [], key, requirement }) =>
      endedBy !== 'time-limit' && (unchecked.length > 0 || (endedBy !== undefined && key !== requirement)),
  );
  const harmful = stopped.filter(
    ({ consequence, clients }) =>
      consequence === undefined || (clients.length > 0 && !isHarmless(consequence)),
  );
  const ofFaults = stopped.filter(({ unchecked = [] }) => unchecked.some(isAboutFaults));
  return {
    blocked: casesIn(stopped),
    unchecked: [...new Set(stopped.flatMap(({ unchecked = [] }) => unchecked))].filter(
      (id) => !decided.has(id),
    ),
    isBlocking:
      (harmful.length > 0 && casesIn(stopped) >= manyCases) || casesIn(ofFaults) >= severalFaultCases,
  };
}

/** A request is rare if few of the known clients send it to this broker, and counts as invalid if none does. */
function rankOf({ worst, clients, ...example }: Unranked): number {
  const finding = worst ?? example;
  const { exchange, trigger } = finding;
  if (isLoss(finding)) return severityOf(finding);
  if ((exchange || trigger === 'ordinary') && clients === 0)
    return severityOf({ ...finding, trigger: 'invalid' });
  return severityOf(
    trigger === 'ordinary' && clients <= fewClients ? { ...finding, trigger: 'fault' } : finding,
  );
}

function findingOf(key: string, group: readonly Failure[], decided: ReadonlySet<string>): Unranked {
  const isListed = group.every((failure) => failure.isListed);
  const open = group.filter((failure) => isListed || !failure.isListed);
  const own = open.filter((failure) => failure.key === key && failure.followUpOf === undefined);
  const shown = own.length > 0 ? own : open;
  const { example, worst } = examplesOf(shown);
  const { verdict, trigger, consequence, found, frequency, exchange, account, action, title, heading } =
    example;
  const cells = [
    ...new Map(group.flatMap(({ cell }) => (cell ? [[cell.case ?? cell, cell] as const] : []))).values(),
  ];
  const cases = casesOf(group, example);
  const violated = [...new Set(group.flatMap((failure) => failure.requirement ?? []))];
  const requirement = example.symptom ? example.requirement : violated.find((id) => id === key);
  const clients = [...new Set(shown.flatMap((failure) => failure.clients))];
  const lacks = cells.flatMap((cell) => cell.lacks ?? []);
  return {
    verdict,
    ...(requirement === undefined ? {} : { requirement }),
    title: heading ?? requirements[requirement as RequirementId]?.title ?? title ?? key,
    failures: cases.reduce((sum, { failures }) => sum + failures, 0),
    cases,
    cells,
    followers: violated.filter((id) => id !== requirement).sort(),
    trigger,
    ...(consequence && { consequence }),
    found: new Set(lacks).size > 1 ? 'APIs or versions that clients need are not advertised' : found,
    frequency,
    exchange,
    call: example.call,
    account,
    action: lacks.length > 0 ? `Advertise and serve ${lacksText(lacks)}` : action,
    clients: clients.length,
    affects: affectedText(clients),
    ...blockingOf(group, decided),
    isListed,
    showsWrongData: own.some(reachesClients),
    isAfterFault: example.isAfterFault,
    worst: worst.consequence === consequence ? undefined : worst,
    sample: sampleOf(shown),
  };
}

/** Of the worst failures the quickest one, if possible one that does not depend on chance. */
function sampleOf(failures: readonly Failure[]): Finding['sample'] {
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

const needsFault = ({ trigger }: Failure): number => Number(trigger !== 'ordinary');

/** The first requirement of a case is the one that it is about. */
const isIncidental = ({ result, requirement }: Failure): number => Number(result?.reqs[0] !== requirement);

/** An emulated client is simpler than a case, and a case with few requirements simpler than a drawn one. */
const simplerFirst = (a: Failure, b: Failure): number =>
  needsFault(a) - needsFault(b) ||
  Number(!a.cell) - Number(!b.cell) ||
  Number(a.result?.isDrawn ?? false) - Number(b.result?.isDrawn ?? false) ||
  isIncidental(a) - isIncidental(b) ||
  b.clients.length - a.clients.length ||
  (a.result?.reqs.length ?? 0) - (b.result?.reqs.length ?? 0);

/** What also fails without a fault is shown without it. A loss is always shown. */
function examplesOf(failures: readonly Failure[]): Record<'example' | 'worst', Failure> {
  const sorted = failures.toSorted((a, b) => severityOf(a) - severityOf(b) || simplerFirst(a, b));
  const worst = sorted[0]!;
  const wrongField = sorted.find((each) => each.isWrongResponse && !isHarmless(each.consequence));
  const ordinary = sorted.find((each) => each.trigger === 'ordinary' && !isHarmless(each.consequence));
  const wrongData = sorted.find(reachesClients);
  return { example: isLoss(worst) ? worst : (wrongData ?? wrongField ?? ordinary ?? worst), worst };
}

function casesOf(group: readonly Failure[], example: Failure): Finding['cases'] {
  const results = [example, ...group.filter((each) => each !== example)].flatMap(
    ({ result }) => result ?? [],
  );
  return [...grouped(results, ({ caseId }) => caseId)]
    .map(([id, own]) => ({ id, axes: own[0]!.axes, failures: own.length }))
    .sort(
      (a, b) => Number(b.id === example.caseId) - Number(a.id === example.caseId) || b.failures - a.failures,
    );
}

/**
 * What is wrong in a run, ranked and grouped, for the terminal and the page.
 *
 * Shape   one finding for each cause: a broken requirement, or an API that is not answered, with all its failures. A cause that blocks
 *         many cases comes first; then broken MUSTs and crashes by their harm, what could not be decided, and broken SHOULDs. Of equal
 *         harm, what breaks most clients comes first.
 */
import { type Harm, harms } from '../../spec/requirements/define.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import type { CaseResult, CheckResult, Verdict } from '../runner/result.ts';
import { isKnownFailure } from '../runner/verdicts.ts';
import { affectedText, clientsBrokenBy } from './affected-clients.ts';
import { commonReason, correction, lacksTopic, lastWords, remedy, sharedCause } from './causes.ts';

/** Failures with one cause. */
export interface Finding {
  readonly verdict: Verdict;
  /** The broken requirement; absent where a case ended without a check, or where several have this cause. */
  readonly requirement?: string;
  /** Runs of cases, one for each value of their axes. */
  readonly failures: number;
  /** Most failures first. */
  readonly cases: readonly { readonly id: string; readonly failures: number }[];
  /** What was seen most often. */
  readonly message: string;
  /** What a maintainer of the broker can do, in one line. */
  readonly action: string;
  /** How many clients it breaks, and in words which. */
  readonly clients: number;
  readonly affects: string;
  /** Absent where nothing was decided. */
  readonly harm?: Harm;
  /** Whether it keeps many cases from testing anything. */
  readonly isBlocking: boolean;
}

/** A cause blocks from this number of cases on. */
const manyCases = 10;

const harmTexts: Readonly<Record<Harm, string>> = {
  data: 'Data can be lost, repeated or wrong.',
  client: 'A client can stall or end.',
  crash: 'The broker can end or stop answering.',
  other: '',
};

/** The effect of a finding, in one or two sentences. */
export function effectText({ isBlocking, cases, harm, clients, affects }: Finding): string {
  if (isBlocking)
    return `It keeps ${cases.length === 1 ? '1 case' : `${cases.length} cases`} from a verdict.`;
  if (harm === undefined) return 'Nothing was decided.';
  return harm !== 'other' && clients === 0
    ? harmTexts[harm]
    : `${harmTexts[harm]} Affects ${affects}.`.trim();
}

/** Verdicts of one line are ranked together. */
const ranks: readonly (readonly Verdict[])[] = [
  ['kit-fault'],
  ['crash', 'timeout', 'fail'],
  ['harness-fault', 'inconclusive'],
  ['warn'],
];
const rankOf = (verdict: Verdict): number => ranks.findIndex((together) => together.includes(verdict));
const endings: readonly Verdict[] = ['crash', 'timeout'];

interface Failure {
  readonly key: string;
  readonly verdict: Verdict;
  readonly requirement?: string;
  readonly caseId: string;
  readonly message: string;
  readonly action: string;
  readonly clients: readonly string[];
  readonly harm?: Harm;
  /** Whether the case ended before it could check its requirements. */
  readonly isCutShort: boolean;
}

/** The findings, worst first. */
export function findingsOf(results: readonly CaseResult[]): Finding[] {
  const groups = new Map<string, Failure[]>();
  for (const failure of results.filter((result) => !isKnownFailure(result)).flatMap(failuresOf)) {
    const group = groups.get(failure.key);
    if (group) group.push(failure);
    else groups.set(failure.key, [failure]);
  }
  return [...groups.values()]
    .map(findingOf)
    .sort(
      (a, b) =>
        blockedBy(b) - blockedBy(a) ||
        rankOf(a.verdict) - rankOf(b.verdict) ||
        harmRank(a.harm) - harmRank(b.harm) ||
        b.clients - a.clients ||
        b.failures - a.failures,
    );
}

const blockedBy = ({ isBlocking, cases }: Finding): number => (isBlocking ? cases.length : 0);
const harmRank = (harm: Harm = 'other'): number => harms.indexOf(harm);

/** A request without a usable answer stalls its client, whichever requirement was about to be checked. */
const harmOf = (check: CheckResult): Harm =>
  sharedCause(check) === undefined ? (requirements[check.req as RequirementId]?.harm ?? 'other') : 'client';

/** One for each requirement that the run of a case broke, or one for its end. */
function failuresOf(result: CaseResult): Failure[] {
  const { caseId, verdict, checks, reason } = result;
  const message = reason ?? 'no reason was given';
  const ended = { verdict, caseId, message, action: remedy(result), clients: clientsBrokenBy(result) };
  if (endings.includes(verdict))
    return [{ ...ended, key: `${verdict} ${lastWords(reason) ?? caseId}`, harm: 'crash', isCutShort: true }];
  const cause = lacksTopic(reason) ? 'no topic' : commonReason(message);
  if (verdict !== 'fail' && verdict !== 'warn')
    return rankOf(verdict) < 0 ? [] : [{ ...ended, key: `${verdict} ${cause}`, isCutShort: true }];
  const broken = checks.filter((check) => check.verdict === 'fail' || check.verdict === 'warn');
  return [...new Set(broken.map(({ req }) => req))].map((requirement) => {
    const check = broken.find(({ req }) => req === requirement)!;
    const { verdict: how, message } = check;
    const key = `${how} ${sharedCause(check) ?? requirement}`;

    return {
      key,
      verdict: how,
      requirement,
      caseId,
      message,
      action: correction(check),
      clients: clientsBrokenBy(result, check),
      harm: harmOf(check),
      isCutShort: sharedCause(check) !== undefined,
    };
  });
}

function findingOf(failures: readonly Failure[]): Finding {
  const { verdict, requirement, harm, isCutShort } = failures[0]!;
  const cases = counted(failures.map(({ caseId }) => caseId));
  const isOne = failures.every((failure) => failure.requirement === requirement);
  const clients = [...new Set(failures.flatMap((failure) => failure.clients))];
  const message = counted(failures.map((failure) => failure.message))[0]![0];
  return {
    verdict,
    ...(requirement === undefined || !isOne ? {} : { requirement }),
    failures: failures.length,
    cases: cases.map(([id, times]) => ({ id, failures: times })),
    message,
    action: failures.find((failure) => failure.message === message)!.action,
    clients: clients.length,
    affects: affectedText(clients),
    ...(harm === undefined ? {} : { harm }),
    isBlocking: isCutShort && cases.length >= manyCases,
  };
}

/** Each text once with its number, the most frequent first. */
function counted(texts: readonly string[]): [string, number][] {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  return [...counts].sort(([, a], [, b]) => b - a);
}

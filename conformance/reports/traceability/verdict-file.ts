/**
 * Reduces a report to the results of a product that are published in `docs/generated/verdicts`. They have no
 * times, ports or names of topics, so that a repeated run changes a file only where a verdict has changed.
 * Each requirement and kind of verdict gets one failure, with one example.
 */

import { isFollowUp, isGone } from '../../judging/attempts.ts';
import { isViolation, readableResponse } from '../../judging/diagnosis/checks.ts';
import type { ClientCell, Report } from '../../judging/report.ts';
import type { CaseResult, CheckResult, Exchange } from '../../judging/result.ts';
import { nameOf, restartTest } from '../../judging/result.ts';
import { assess } from '../../judging/verdict/assessment.ts';
import { caseOutcomes } from '../../judging/verdict/case-outcomes.ts';
import { bugBehind } from '../../judging/verdict/known-bugs.ts';
import { adviceFor } from '../causes.ts';
import { exchangeLines } from '../entry-text.ts';
import { foundIn } from '../found-text.ts';
import { isViolatedByKnownBugs } from '../known-bugs.ts';
import { leftOutText } from '../not-run.ts';
import { type CaseOrigin, caseLine } from './case-line.ts';

export interface FailureExample {
  /** The case with its axis values. */
  readonly case: string;
  /** What was found and expected, and the request with its response. Verdicts of older runs lack both. */
  readonly found?: string;
  readonly exchange?: readonly string[];
}

/** What a product does against a requirement. */
export interface CommittedFailure {
  readonly requirement: string;
  readonly verdict: string;
  readonly cases: readonly string[];
  /** The violated rule, or a hint. Verdicts of older runs have neither this nor an example. */
  readonly action?: string;
  readonly example?: FailureExample;
  /** The id of the known bug of the release that causes it. */
  readonly knownFault?: string;
  /** Each API that is not served is a failure of its own. */
  readonly api?: string | undefined;
}

/** Versions of one API as ranges, for example `0-2, 5`. */
export interface ApiFacts {
  /** What the broker says in its ApiVersions response; absent if the API is not in it. */
  readonly advertised?: string;
  /** Advertised, but not answered. */
  readonly notServed?: string;
  /** Answered, but not advertised. */
  readonly onlyServed?: string;
}

/** The content of a file, as stored-verdicts.ts reads it. */
export interface CommittedVerdicts {
  readonly subject: { readonly name: string; readonly version: string; readonly address: string };
  readonly claims: {
    readonly profiles: readonly string[];
    readonly release: string;
    readonly mode?: string | undefined;
  };
  /** The commit of this project in the latest run. Each of `cases` names its own run. */
  readonly commit?: string;
  /** The day of the latest run, for example `2026-12-26`. */
  readonly date?: string;
  readonly counts: Readonly<Record<string, number>>;
  /** What the run left out, in a sentence. */
  readonly limits?: string | undefined;
  /** The APIs that the broker answers in other versions than it advertises, by name. */
  readonly apis?: Readonly<Record<string, ApiFacts>>;
  /** The state of each requirement, by id; `known-fault` if only known bugs violate it. */
  readonly requirements: Readonly<Record<string, string>>;
  readonly failures: readonly CommittedFailure[];
  /** The table of clients, if the run had their tests. */
  readonly clients?: readonly Omit<ClientCell, 'exchange'>[];
  /** What each case has contributed, by id (case-line.ts). The verdicts of a client lack it. */
  readonly cases?: Readonly<Record<string, string>>;
  /** Runs with different seeds, and the cases whose verdicts differed between them. */
  readonly repeated?: { readonly runs: number; readonly differing: readonly string[] };
}

type Apis = Readonly<Record<string, ApiFacts>>;

/**
 * Takes from a report what does not change from run to run. With `originOf` the verdicts can be renewed in
 * part.
 */
export function committedVerdicts(
  { header, summary, cases }: Report,
  apis: Apis = {},
  originOf?: (caseId: string) => CaseOrigin,
): CommittedVerdicts {
  const { name, version, address, claims } = header.subject;
  const stateIn = (some: readonly CaseResult[], id: string, state: string): [string, string] => [
    id,
    state === 'covered-fail' && isViolatedByKnownBugs(id, some) ? 'known-fault' : state,
  ];
  const states = new Map(assess({ header, cases }).requirements.map(({ id, state }) => [id, state]));
  const byCase = Map.groupBy(cases, ({ caseId }) => caseId);
  const ofSuite = cases.filter(({ caseId }) => caseId !== restartTest);
  const lines = [...caseOutcomes(originOf ? ofSuite : [], claims)].map(([id, outcome]) => {
    const own = Object.entries(outcome.states).map((each) => stateIn(byCase.get(id)!, ...each));
    return [id, caseLine({ ...originOf!(id), ...outcome, states: Object.fromEntries(own) }, id)];
  });
  return {
    subject: { name, version, address },
    claims: { profiles: claims.profiles, release: claims.release, mode: claims.mode },
    counts: summary.counts,
    apis,
    limits: leftOutText(summary),
    requirements: Object.fromEntries(
      summary.requirements
        .filter(({ id }) => !summary.leftOut?.requirements.includes(id))
        .filter(({ profile }) => (profile === 'client') === (header.subject.kind === 'client'))
        .map(({ id }) => stateIn(cases, id, states.get(id)!)),
    ),
    failures: failuresOf(cases),
    ...(originOf && { cases: Object.fromEntries(lines) }),
    ...(summary.clients && { clients: summary.clients.map(committedCell) }),
  };
}

const committedCell = ({ exchange: _, cause, ...cell }: ClientCell): Omit<ClientCell, 'exchange'> => ({
  ...cell,
  ...(cause && { cause: cause.replace(/ktck-[0-9a-f]{8}-/g, '') }),
});

interface Violation {
  readonly requirement: string;
  /** Differs between violations of one requirement that have nothing to do with each other. */
  readonly cause?: string | undefined;
  readonly verdict: string;
  readonly action: string;
  readonly found: string;
  readonly exchange?: Exchange | undefined;
  readonly result: CaseResult;
}

function violationsOf(result: CaseResult): Violation[] {
  const { verdict, reqs, checks, reason = verdict } = result;
  if (isGone(result)) return [{ requirement: reqs[0]!, verdict, action: '', found: reason, result }];
  const violations = checks.filter((check) => isViolation(check) && !isFollowUp(check, result));
  return violations.map((check) => {
    const { rule, hint } = adviceFor(check);
    return {
      requirement: check.req,
      verdict: check.verdict,
      cause: (bugBehind(check, result) ?? result.knownFault)?.id ?? apiOf(check),
      action: rule ?? hint ?? '',
      found: foundIn(check),
      exchange: check.exchange,
      result,
    };
  });
}

/** Each API that is not served is a violation of its own. */
const apiOf = ({ req, exchange }: CheckResult): string | undefined =>
  req === 'META-002' || req === readableResponse ? exchange?.api : undefined;

function failuresOf(results: readonly CaseResult[]): CommittedFailure[] {
  const groups = Map.groupBy(
    results.flatMap(violationsOf),
    (each) => `${each.requirement} ${each.verdict} ${each.cause}`,
  );
  return [...groups.entries()]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, violations]) => {
      const shown = mostFrequent(violations);
      const { requirement, verdict, action, result } = shown;
      const cases = [...new Set(violations.map((each) => each.result.caseId))].sort();
      const lines = shown.exchange ? exchangeLines(shown.exchange) : [];
      const example = {
        case: nameOf(result),
        found: withoutNames(shown.found),
        exchange: lines.map(({ label, text }) => `${label}: ${withoutNames(text)}`),
      };
      const known = result.knownFault && { knownFault: shown.cause! };
      const cause = known ?? { api: shown.cause };
      return { requirement, verdict, cases, action, example, ...cause };
    });
}

/** The first violation of those that say the same most often. */
function mostFrequent(violations: readonly Violation[]): Violation {
  const same = Map.groupBy(violations, ({ found }) => shapeOf(found));
  return [...same.values()].reduce((most, each) => (each.length > most.length ? each : most))[0]!;
}

/** Names of topics contain the run. */
const withoutNames = (text: string): string => text.replace(/ktck-[0-9a-f]{8}-[0-9a-f]{6}-/g, '');

/** A sentence without ids, timestamps and ports, which differ in each run. */
const shapeOf = (text: string): string =>
  text.replace(/[\w-]*\d[\w-]*/g, (word) => (word.length > 4 ? '#' : word));

/**
 * The found verdicts, with the committed text and example of each failure that is still the same, and what
 * repeated runs have shown.
 */
export function withKnownFacts(found: CommittedVerdicts, committed: CommittedVerdicts): CommittedVerdicts {
  const keyOf = (failure: CommittedFailure): string => {
    const { requirement, verdict, cases, action, example, knownFault } = failure;
    return [requirement, verdict, cases, knownFault, action, shapeOf(example?.found ?? '')].join(' ');
  };
  const known = new Map(committed.failures.map((failure) => [keyOf(failure), failure]));
  const { repeated } = committed;
  return {
    ...(repeated ? { repeated } : {}),
    ...found,
    failures: found.failures.map((failure) => ({
      ...failure,
      ...known.get(keyOf(failure)),
      api: failure.api,
    })),
  };
}

/** The differences between two lists of failures. */
export function differences(committed: CommittedVerdicts, found: CommittedVerdicts): string[] {
  const keys = (verdicts: CommittedVerdicts): Set<string> =>
    new Set(
      verdicts.failures.flatMap((each) =>
        each.cases.map((id) => `${each.requirement} ${each.verdict} in ${id}`),
      ),
    );
  const [before, now] = [keys(committed), keys(found)];
  const fresh = [...now].filter((key) => !before.has(key)).map((key) => `new: ${key}`);
  const gone = [...before].filter((key) => !now.has(key)).map((key) => `no longer: ${key}`);
  return [...fresh, ...gone];
}

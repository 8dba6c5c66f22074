/**
 * Turns the observations of a case into a verdict, and the verdicts of a run into an exit code. All pass/fail decisions are made here.
 *
 * Shape   pure functions. A violated requirement counts only under a claimed profile and for a release that it applies to.
 * Errors  a declared requirement that a complete case never checked is a `kit-fault`.
 */

import type { Mode, Profile, Requirement } from '../../spec/requirements/define.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import type { CaseFacts } from '../case.ts';
import type { Ending } from '../driver/endings.ts';
import type { Observation } from '../driver/expectations.ts';
import { appliesTo } from '../driver/releases.ts';
import type { Attribution, CaseResult, CheckResult, Exchange, Verdict } from './result.ts';

/** The profiles and the release that the subject claims. They decide which requirements are enforced. */
export interface Claims {
  readonly profiles: readonly Profile[];
  readonly release: string;
  /** Absent where nobody knows it; then requirements of both modes are enforced. */
  readonly mode?: Mode;
}

/** The observations of one run of a case, and how it ended. */
export interface Trace {
  readonly observations: readonly Observation[];
  readonly counters: Readonly<Record<string, number>>;
  /** How the case ended early; absent if it ran to its end. */
  readonly ending?: Ending;
  /** An error of the case or of the adapter, not of the subject. */
  readonly fault?: { readonly of: 'kit' | 'harness'; readonly message: string };
}

/** The verdict with its checks and reason. */
export interface Judgement {
  readonly verdict: Verdict;
  readonly attribution: Attribution;
  readonly checks: readonly CheckResult[];
  readonly reason?: string;
  readonly claimedNotExercised?: boolean;
  readonly exchange?: Exchange;
}

/** Whether a violation of the requirement counts against the subject. */
export function isEnforced(requirement: Requirement, claims: Claims): boolean {
  const { modes, since, until } = requirement.applies;
  const isOfThisMode = claims.mode === undefined || modes.includes(claims.mode);
  return isOfThisMode && isClaimed(requirement.profile, claims) && appliesTo(claims.release, since, until);
}

const partsOfApache: readonly Profile[] = ['isr', 'internal'];

/** Whether the subject claims the profile. `apache` includes `isr` and `internal`. */
export function isClaimed(profile: Profile, { profiles }: Pick<Claims, 'profiles'>): boolean {
  return profiles.includes(profile) || (partsOfApache.includes(profile) && profiles.includes('apache'));
}

/** Decides the verdict of one run of a case. */
export function judge(definition: CaseFacts, trace: Trace, claims: Claims): Judgement {
  const { fault } = trace;
  const ending = enforcedEnding(trace.ending, claims);
  const checks = checksOf(definition, { ...trace, ...(ending && { ending }) }, claims);
  if (fault) {
    const verdict = fault.of === 'kit' ? 'kit-fault' : 'harness-fault';
    return { verdict, attribution: fault.of, checks, reason: fault.message };
  }
  const worst = worstOf(checks);
  if (ending && ending.kind !== 'stopped' && ending.kind !== 'unexpected') {
    // A violation that was found before the case ended early still counts.
    if (worst === 'fail' && ending.kind !== 'gone')
      return { verdict: 'fail', attribution: 'subject', checks };
    return { ...endedEarly(ending), checks };
  }
  // After a failure, an early end or too little evidence the case may rightly have skipped its other checks.
  const lacking = Object.entries(definition.minEvidence ?? {}).filter(
    ([name, need]) => (trace.counters[name] ?? 0) < need,
  );
  const explained = ending !== undefined || worst === 'fail' || lacking.length > 0;
  const unchecked = explained || definition.isDrawn ? undefined : neverChecked(definition, trace, claims);
  if (unchecked) return { verdict: 'kit-fault', attribution: 'kit', checks, reason: unchecked };
  if (worst === 'fail' || worst === 'warn') {
    return { verdict: worst, attribution: 'subject', checks, ...reasonOf(ending) };
  }
  const anyEnforced = definition.checks.some((id) => isEnforced(requirements[id], claims));
  if (lacking.length > 0 && (worst === 'pass' || (ending === undefined && anyEnforced))) {
    return tooLittle(lacking, trace, checks);
  }
  return {
    verdict: worst,
    attribution: worst === 'pass' ? 'subject' : 'environment',
    checks,
    ...reasonOf(ending),
  };
}

/** A case cannot go on without a state that the subject has not promised, and nothing is known about its remaining checks. */
function enforcedEnding(ending: Ending | undefined, claims: Claims): Ending | undefined {
  if (ending?.kind !== 'unexpected' || ending.requirement === undefined) return ending;
  if (isEnforced(requirements[ending.requirement], claims)) return ending;
  const reason = `${ending.message}; the subject does not claim ${ending.requirement}, which promises this`;
  return { kind: 'untestable', cause: 'declined', reason };
}

/** How the reason of a case begins that ran, but saw too little. */
export const tooLittleEvidence = 'there is too little evidence for a verdict';

/** The judgement of a case that did not reach its minimum evidence: untestable. */
function tooLittle(
  lacking: readonly (readonly [string, number])[],
  trace: Trace,
  checks: readonly CheckResult[],
): Judgement {
  const named = lacking.map(([name, need]) => `${name} ${trace.counters[name] ?? 0} of ${need}`).join(', ');
  const reason = `${tooLittleEvidence}: ${named}`;
  return { verdict: 'untestable', attribution: 'environment', checks, reason, claimedNotExercised: true };
}

const reasonOf = (ending: Ending | undefined): { reason?: string } =>
  ending?.kind === 'unexpected' ? { reason: ending.message } : {};

function endedEarly(
  ending: Exclude<Ending, { kind: 'stopped' } | { kind: 'unexpected' }>,
): Omit<Judgement, 'checks'> {
  switch (ending.kind) {
    case 'untestable': {
      const claimed = ending.cause === 'evidence' || ending.cause === 'subject-gone';
      const reason = ending.reason;
      return {
        verdict: 'untestable',
        attribution: 'environment',
        reason,
        ...(claimed ? { claimedNotExercised: true } : {}),
      };
    }
    case 'inapplicable':
      return { verdict: 'inapplicable', attribution: 'environment', reason: ending.reason };
    case 'inconclusive':
      return { verdict: 'inconclusive', attribution: 'environment', reason: ending.reason };
    case 'gone':
      return { verdict: ending.how, attribution: 'subject', reason: ending.message };
  }
}

/** A message about declared requirements that the case never checked, or `undefined`. */
function neverChecked(definition: CaseFacts, trace: Trace, claims: Claims): string | undefined {
  const asserted = new Set(trace.observations.map((observation) => observation.requirement));
  const unchecked = definition.checks.filter((id) => {
    const { since, until } = requirements[id].applies;
    return !asserted.has(id) && appliesTo(claims.release, since, until);
  });
  return unchecked.length === 0
    ? undefined
    : `the case declares ${unchecked.join(', ')} but never checked it`;
}

const severity: readonly Verdict[] = ['inapplicable', 'pass', 'warn', 'fail'];

function worstOf(checks: readonly CheckResult[]): Verdict {
  return checks.reduce<Verdict>(
    (worst, check) => (severity.indexOf(check.verdict) > severity.indexOf(worst) ? check.verdict : worst),
    'inapplicable',
  );
}

const shownFailures = 20;

/** One check for each failed observation, at most 20 for a requirement, and one for each requirement without failures. */
function checksOf(definition: CaseFacts, trace: Trace, claims: Claims): CheckResult[] {
  const checks: CheckResult[] = [];
  for (const id of definition.checks) {
    const mine = trace.observations.filter((observation) => observation.requirement === id);
    const failed = mine.filter((observation) => !observation.passed);
    for (const [i, observation] of failed.slice(0, shownFailures).entries()) {
      checks.push(failedCheck(id, `${definition.id}#${id}-${i + 1}`, observation, claims));
    }
    if (failed.length === 0 && mine.length > 0) checks.push(heldCheck(definition, id, mine, claims));
  }
  if (trace.ending?.kind === 'unexpected')
    checks.push(unexpectedCheck(definition, trace, trace.ending, claims));
  return checks;
}

function failedCheck(
  id: RequirementId,
  checkId: string,
  observation: Observation,
  claims: Claims,
): CheckResult {
  const requirement = requirements[id];
  const { diagnosis, expected, actual, at, ambiguity } = observation;
  return {
    checkId,
    req: id,
    verdict: verdictOfFailure(requirement, claims),
    diag: diagnosis,
    message: `${at ?? 'the value'} is ${actual}, expected ${expected}`,
    expected,
    actual,
    ...(at === undefined ? {} : { path: at }),
    ...(ambiguity === undefined ? {} : { ambiguity }),
    specUrl: specUrlOf(id),
  };
}

function verdictOfFailure(requirement: Requirement, claims: Claims): Verdict {
  if (!isEnforced(requirement, claims)) return 'inapplicable';
  return requirement.level === 'MUST' ? 'fail' : requirement.level === 'SHOULD' ? 'warn' : 'inapplicable';
}

function heldCheck(
  definition: CaseFacts,
  id: RequirementId,
  held: readonly Observation[],
  claims: Claims,
): CheckResult {
  const times = held.length === 1 ? 'once' : `${held.length} times`;
  return {
    checkId: `${definition.id}#${id}`,
    req: id,
    verdict: isEnforced(requirements[id], claims) ? 'pass' : 'inapplicable',
    diag: 'held',
    message: `held ${times}`,
    specUrl: specUrlOf(id),
  };
}

/** An unexpected ending is a failure of the requirement that it names, or else of the first declared one that was not checked yet. */
function unexpectedCheck(
  definition: CaseFacts,
  trace: Trace,
  ending: Extract<Ending, { kind: 'unexpected' }>,
  claims: Claims,
): CheckResult {
  const asserted = new Set(trace.observations.map((observation) => observation.requirement));
  const open = definition.checks.filter((id) => !asserted.has(id));
  const candidates = open.length > 0 ? open : definition.checks;
  const id =
    ending.requirement ??
    candidates.find((candidate) => isEnforced(requirements[candidate], claims)) ??
    candidates[0]!;
  return {
    checkId: `${definition.id}#unexpected`,
    req: id,
    verdict: verdictOfFailure(requirements[id], claims),
    diag: ending.diagnosis,
    message: ending.message,
    expected: ending.requirement
      ? 'this state within the timeout'
      : 'a response with which the case can continue',
    actual: ending.message,
    specUrl: specUrlOf(id),
  };
}

/** The link to the requirement in the report. */
export const specUrlOf = (id: string): string => `#/requirements/${id}`;

/** Whether the baseline of the run or a known fault of the release has exactly this failure, so that it does not count. */
export const isKnownFailure = ({ expectation, baselineRow, knownFault }: CaseResult): boolean =>
  knownFault !== undefined || (expectation === 'expected' && baselineRow !== undefined);

/** The exit code of a run; see docs/verdicts.md. */
export function exitCodeOf(all: readonly CaseResult[], strict: boolean): number {
  const results = all.filter((result) => !isKnownFailure(result));
  const has = (...wanted: readonly Verdict[]): boolean =>
    results.some((result) => wanted.includes(result.verdict));
  if (has('kit-fault')) return 70;
  if (has('fail', 'crash', 'timeout')) return 1;
  if (has('inconclusive', 'harness-fault')) return 2;
  if (results.some((result) => result.claimedNotExercised)) return 2;
  if (strict && results.some((result) => result.verdict === 'untestable' && result.level === 'MUST'))
    return 2;
  return results.some(({ expectation }) => expectation === 'stale') ? 3 : 0;
}

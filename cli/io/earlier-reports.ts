/**
 * Converts the report of an earlier release of ktck when it is read, so that no other code needs to know
 * these forms.
 *
 * Shape   pure functions. The file stays as it is.
 */

import { currentNameOf } from '../../conformance/driver/subject/capabilities.ts';
import type { Shown } from '../../conformance/judging/acknowledged/state/effects.ts';
import {
  isCutShort,
  isViolation,
  readableResponse,
  withoutResponse,
} from '../../conformance/judging/diagnosis/checks.ts';
import type { Header, NpmStart, Report } from '../../conformance/judging/report.ts';
import type { CaseResult, CheckResult } from '../../conformance/judging/result.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { withGaps, withRequiredGap } from '../../conformance/judging/verdict/change-result.ts';
import { coreFaults, injectsFault } from '../../conformance/judging/verdict/core-faults.ts';
import { withProblems } from '../../conformance/judging/verdict/problems/problems.ts';
import { withoutDerivedFields } from './stored-fields.ts';

/** A result with the fields in which earlier releases recorded gaps: the parts of a test that did not run. */
interface EarlierResult extends CaseResult {
  readonly leftOut?: readonly string[];
  readonly cannotMeet?: readonly string[];
  readonly claimedNotExercised?: boolean;
}

/**
 * Converts a report of an earlier release. The states of the requirements follow today's rule. The checks
 * of the cases and the exit code stay.
 */
export function upgraded(earlier: Report): Report {
  const report = withoutDerivedFields({ ...earlier, header: withCapabilities(withNpmStart(earlier.header)) });
  const stored = new Set(report.summary.requirements.map(({ id }) => id));
  const cases = report.cases
    .map((result) => (stored.has(readableResponse) ? result : withEnding(withOwnRequirement(result))))
    .map(
      (result): CaseResult => (mayLackParameters(result, report) ? { ...result, isShortened: true } : result),
    )
    .map(withFormerGaps)
    .map(withFormerEvidence)
    .map((result) => withProblems(result, report.header));
  const requirements = assess({ ...report, cases }).requirements.filter(
    ({ id, state }) => stored.has(id) || (id === readableResponse && state === 'covered-fail'),
  );
  return { ...report, cases, summary: { ...report.summary, requirements } };
}

/** Renames the field in which earlier releases had the tests of `npm start`. */
function withNpmStart(header: Header): Header {
  const { quickRun, ...invocation }: Header['invocation'] & { quickRun?: NpmStart } = header.invocation;
  return quickRun ? { ...header, invocation: { ...invocation, npmStart: quickRun } } : header;
}

/** Renames the capabilities that had other names in earlier releases. */
function withCapabilities(header: Header): Header {
  const { subject } = header;
  const capabilities = subject.claims.capabilities.map(currentNameOf).sort();
  return { ...header, subject: { ...subject, claims: { ...subject.claims, capabilities } } };
}

/**
 * Whether a result of an earlier release may stand for only some parameter values of its case. A result did
 * not say how many parameters its case has, so only a run that cannot have left out any is trusted.
 */
function mayLackParameters(result: CaseResult, { header, summary, footer }: Report): boolean {
  const { caseId, axes, parameterSets, verdict } = result;
  if (parameterSets !== undefined || Object.keys(axes).length === 0 || verdict === 'inapplicable')
    return false;
  const { argv, select, skip } = header.invocation;
  const isNarrowed = argv[0] !== 'run' || [...select, ...skip].some((pattern) => pattern.includes('['));
  return isNarrowed || !footer.complete || (summary.leftOut?.partly.includes(caseId) ?? false);
}

/**
 * Returns a predicate for the checks that have failed only because a response was missing. Earlier releases
 * charged that to the next requirement of the case. The verdict of the case stays, and with it the exit code.
 */
const lacksResponse =
  ({ surface }: CaseResult) =>
  (check: CheckResult): boolean =>
    surface === 'wire' &&
    isViolation(check) &&
    isCutShort(check) &&
    check.trigger !== 'invalid' &&
    withoutResponse.includes(check.diag);

/** Moves the checks about missing responses to the requirement that demands a response. */
function withOwnRequirement(result: CaseResult): CaseResult {
  const isLacking = lacksResponse(result);
  if (!result.checks.some(isLacking)) return result;
  const checks = result.checks.map((check) =>
    isLacking(check) ? { ...check, req: readableResponse } : check,
  );
  return { ...result, checks, reqs: [...result.reqs, readableResponse] };
}

/**
 * Adds the fields for unread data and for too little evidence. In earlier releases the first had only its
 * ending, and the second only its counters.
 */
function withEnding(result: EarlierResult): CaseResult {
  const { verdict, ending, reason = '', claimedNotExercised, durationMs, vacuity } = result;
  if (ending?.cause === 'not-read') return { ...result, whyUnread: reason };
  const lacksEvidence = Object.entries(vacuity.need).some(([name, need]) => (vacuity.got[name] ?? 0) < need);
  const hasRun = verdict === 'untestable' && claimedNotExercised === true && durationMs > 0;
  return ending === undefined && hasRun && lacksEvidence
    ? { ...result, ending: { cause: 'too-little-evidence' } }
    : result;
}

/**
 * Converts the fields that earlier releases had in place of gaps. They did not record why a part was left
 * out, or which part the requirements of `cannotMeet` have needed.
 */
function withFormerGaps({ leftOut, cannotMeet, claimedNotExercised, ...result }: EarlierResult): CaseResult {
  const { gaps, reason = 'it could not be decided' } = result;
  if (gaps !== undefined) return result;

  const texts = leftOut ?? (cannotMeet ? ['the stricter variant of the case'] : []);
  const parts = texts.map(
    (text) => ({ cause: 'not-offered', text, requirements: cannotMeet ?? [] }) as const,
  );
  const partial = withGaps(result, parts);
  return claimedNotExercised ? withRequiredGap(partial, 'not-occurred', reason) : partial;
}

/**
 * Fills in `shown`, the list of faults whose effect the test has observed. Earlier releases had no such list.
 * They counted each recorded fault, and assumed that a passing test of a failover or of one of `coreFaults`
 * had seen its effect. Some releases recorded the faults only in `readBack`.
 */
function withFormerEvidence(result: CaseResult): CaseResult {
  const { caseId, shown, faults, readBack } = result;
  const kinds = faults ?? (readBack && [...readBack.faults, ...(readBack.withoutEffect ?? [])]);
  if (shown !== undefined) return result;

  const failoverEffect = { effect: 'failover', faults: ['kill'] } as const;
  const coreEffect = coreFaults.find((fault) => injectsFault(result, fault))?.shows;
  const wanted = caseId === 'guarantees/killed-leader' ? failoverEffect : coreEffect;
  const assumed: Shown[] = kinds?.map((fault) => ({ effect: 'response', fault })) ?? [];
  if (wanted && ['pass', 'warn'].includes(result.verdict))
    assumed.push({ effect: wanted.effect, ...(wanted.faults && { fault: wanted.faults[0]! }) });
  return kinds || assumed.length > 0 ? { ...result, shown: assumed } : result;
}

/**
 * Turns what a case has compared, its *observations*, into the checks of its result. A case that could not go
 * on, for example without a response, has an unexpected *ending*, which becomes a failed check too.
 *
 * A failed check gets the facts by which it is judged and grouped: its response, its *clause* (the violated
 * sentence of the requirement), its *consequence* for an application, and its *trigger* (what it takes to
 * cause it, such as ordinary traffic or the loss of a node). The functions at the end also read checks of
 * earlier releases, which have only texts.
 */

import { clausesOf, withClauseForEarlyOffsets } from '../../../spec/requirements/clauses.ts';
import type { Harm, Trigger } from '../../../spec/requirements/define.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { CaseFacts } from '../../case.ts';
import { consequenceOf, consequenceOfObservation, isAboutData } from '../../driver/checks/consequences.ts';
import { isClusterField, isOffsetAhead, isOffsetBehind } from '../../driver/checks/difference.ts';
import type { Observation } from '../../driver/checks/expectations.ts';
import type { Consequence } from '../../driver/checks/meaning.ts';
import { countBy } from '../../driver/count-by.ts';
import type { Cause, Ending, Unexpected } from '../../driver/endings.ts';
import type { Awaited } from '../../driver/waits.ts';
import { featureCases } from '../../testkit/emulated-clients/client-features.ts';
import type { CheckResult } from '../result.ts';
import { checkName, statementOfQuestion } from './check-names.ts';
import { framesOfEnding, sourceOf } from './exchanges.ts';
import { type Causes, type Checked, causesIn } from './first-cause.ts';

const shownFailures = 20;

/** One check for each failed observation, and one for each declared requirement without failures. */
export function checksOf(checked: Checked): CheckResult[] {
  const { definition, ending, earlierEndings = [] } = checked;
  const { added, causeOf } = causesIn(checked);
  const observations = [...added, ...checked.observations];
  const withCause = (check: CheckResult, failure: Observation | Ending): CheckResult => {
    const followUpOf = causeOf.get(failure);
    return followUpOf ? { ...check, followUpOf } : check;
  };
  const violated = observations.filter(({ passed }) => !passed).map(({ requirement }) => requirement);
  const checks = [...new Set([...definition.checks, ...violated])].flatMap((id) => {
    const mine = observations.filter((each) => each.requirement === id && !(each.passed && each.isVacuous));
    const failed = mine.filter(({ passed }) => !passed);
    if (failed.length === 0) return mine.length > 0 ? [heldCheck(checked, id, mine)] : [];
    return shownOf(failed, causeOf).map((each, at) => withCause(failedCheck(checked, each, at + 1), each));
  });
  const endings = ending?.kind === 'unexpected' ? [ending, ...earlierEndings] : earlierEndings;
  checks.push(...endings.map((each) => withCause(unexpectedCheck(checked, each), each)));
  return definition.id === featureCases.connect.caseId ? withFailedConnection(checks) : checks;
}

/** Adds a failed check for connecting. Whichever rule has stopped a known client here, it cannot connect. */
function withFailedConnection(checks: CheckResult[]): CheckResult[] {
  const { caseId, requirement: req } = featureCases.connect;
  const cause = checks.find(({ verdict, followUpOf }) => verdict === 'fail' && !followUpOf);
  if (!cause || checks.some((check) => check.req === req)) return checks;
  const own = { req, clause: 1, checkId: `${caseId}#${req}-1`, specUrl: specUrlOf(req) };
  return [...checks, { ...cause, ...own, followUpOf: cause.req, followsFrom: cause.req }];
}

/** Limits the failures of one requirement to the first twenty, and one more of each further kind. */
function shownOf(failed: readonly Observation[], causeOf: Causes['causeOf']): Observation[] {
  const alike = Map.groupBy(failed, (each) => {
    const { requirement, at, clause, difference, lastFault, excusedBy } = each;
    const harm = [consequenceOfObservation(each), isOffsetAhead(difference), !difference?.records?.repeated];
    return JSON.stringify([
      checkName(requirement, at),
      clause,
      harm,
      lastFault,
      excusedBy,
      causeOf.has(each),
    ]);
  });
  const firsts = new Set([...alike.values()].map(([first]) => first));
  return failed.filter((each, at) => at < shownFailures || firsts.has(each));
}

/** How often each check held. A promised state that is reached is such a check. */
export function heldNames(
  observations: readonly Observation[],
  reached: readonly Awaited[],
): Record<string, number> {
  const names = [
    ...observations
      .filter(({ passed, excusedBy }) => passed && !excusedBy)
      .map(({ requirement, at }) => checkName(requirement, at)),
    ...reached.flatMap(({ promisedBy, what }) => (promisedBy ? checkName(promisedBy, what) : [])),
  ];
  return countBy(names, (name) => name);
}

function failedCheck(checked: Checked, observation: Observation, number: number): CheckResult {
  const { requirement: id, diagnosis, expected, actual, at, ambiguity, key, isAfterFault } = observation;
  const difference = differenceIn(observation);
  const clause = observation.clause ?? impliedClause(id, difference);
  const { exchange, definedBy } = sourceOf(observation);
  const consequence = consequenceOfObservation(observation);
  const lastFault = consequence === 'lost' && isAfterFault && (observation.lastFault ?? checked.lastFault);
  return {
    checkId: `${checked.definition.id}#${id}-${number}`,
    req: id,
    ...verdictOf(checked, observation),
    diag: diagnosis,
    message:
      observation.message ??
      statementOfQuestion(at, actual) ??
      `${at ?? 'the value'} is ${actual}, expected ${expected}${hiddenDifference(observation)}`,
    expected,
    actual,
    ...(at !== undefined && { path: at }),
    ...(ambiguity !== undefined && { ambiguity }),
    ...(key !== undefined && { key }),
    ...(clause !== undefined && { clause }),
    ...(difference && { difference }),
    ...(exchange && { exchange }),
    ...(definedBy && definedBy !== id && { followsFrom: definedBy }),
    ...(isAfterFault !== undefined && { isAfterFault }),
    ...(lastFault && { lastFault }),
    ...(observation.unsettledError && { unsettledError: observation.unsettledError }),
    ...(observation.isStall && { isStall: true }),
    ...(observation.isSideIssue && { isSideIssue: true }),
    ...(observation.disputes && { disputes: observation.disputes }),
    consequence,
    trigger: observation.trigger ?? triggerOfFailure(checked.definition, observation),
    specUrl: specUrlOf(id),
  };
}

const differenceIn = ({ difference, field }: Observation): Observation['difference'] =>
  difference?.kind === 'other' && isClusterField(field)
    ? { ...difference, kind: 'cluster-state' }
    : difference;

/** Longer values are hard to compare by eye, and may be cut before they differ. */
const comparableLength = 100;

function hiddenDifference({ difference, actual }: Observation): string {
  if (difference?.path === undefined || actual.length <= comparableLength) return '';
  return `; ${difference.path} is ${difference.actual}, expected ${difference.expected}`;
}

/**
 * Infers the violated sentence of a requirement: by whether a wrong offset is too low or too high, or else it
 * is the only sentence, or the only one that names an expected error.
 */
function impliedClause(id: RequirementId, difference: Observation['difference']): number | undefined {
  // A wrong timestamp beside the right offset has no direction.
  if (withClauseForEarlyOffsets.includes(id) && difference?.kind !== 'time')
    return isOffsetBehind(difference) ? 2 : 1;
  const errors = difference?.errors ?? [];
  const clauses = clausesOf(requirements[id]);
  const fitting = clauses.filter(
    (text) => clauses.length === 1 || errors.some((name) => text.includes(name)),
  );
  return fitting.length === 1 ? clauses.indexOf(fitting[0]!) + 1 : undefined;
}

/**
 * Returns what it takes to cause a violation. A rule for ordinary traffic gets another trigger if it has
 * failed after a fault, or in a random scenario, which has races.
 */
export function triggerIn({ trigger, isDrawn }: CaseFacts, id: RequirementId, isAfterFault = false): Trigger {
  const own = requirements[id].trigger;
  if (trigger !== undefined && !(trigger === 'invalid' && id === readableResponse)) return trigger;
  if (own !== 'ordinary') return own;
  if (isDrawn) return 'fault';
  return isAfterFault ? 'node-loss' : own;
}

/**
 * Returns the trigger of a failed check. That of wrong data after a restart is the loss of a node, also under
 * a rule that other faults can violate.
 */
function triggerOfFailure(definition: CaseFacts, observation: Observation): Trigger {
  const { requirement, isAfterFault } = observation;
  const trigger = triggerIn(definition, requirement, isAfterFault);
  const isOfLoss = isAfterFault && !definition.isDrawn && isAboutData(consequenceOfObservation(observation));
  return trigger === 'fault' && isOfLoss && definition.trigger === undefined ? 'node-loss' : trigger;
}

function verdictOf(
  { enforces }: Checked,
  { requirement, passed, excusedBy }: Pick<Observation, 'requirement' | 'passed' | 'excusedBy'>,
): Pick<CheckResult, 'verdict' | 'excusedBy'> {
  if (requirement !== readableResponse && !enforces(requirement)) return { verdict: 'inapplicable' };
  if (excusedBy) return { verdict: 'untestable', excusedBy };
  const byLevel = { MUST: 'fail', SHOULD: 'warn', MAY: 'inapplicable' } as const;
  return { verdict: passed ? 'pass' : byLevel[requirements[requirement].level] };
}

const heldCheck = (checked: Checked, id: RequirementId, held: readonly Observation[]): CheckResult => ({
  checkId: `${checked.definition.id}#${id}`,
  req: id,
  ...verdictOf(checked, held[0]!),
  diag: 'held',
  message: `held ${held.length === 1 ? 'once' : `${held.length} times`}`,
  specUrl: specUrlOf(id),
});

/**
 * A valid request gets a readable response. Every case relies on this requirement, whatever the subject
 * claims.
 */
export const readableResponse: RequirementId = 'PIPE-011';

export const withoutResponse: readonly string[] = [
  'no-answer',
  'closed',
  'bad-frame',
  'undecodable',
  'undecodable-records',
  'missing-partition',
  'missing-entry',
] satisfies Cause[];

/** The endings in which a valid request was answered, but not carried out. */
const withoutSuccess: readonly Cause[] = [
  'fetch-error',
  'no-progress',
  'not-acknowledged',
  'not-deleted',
  'no-leader',
  'only-leaders',
  'no-new-leader',
  'timed-out',
];

/**
 * Returns the requirement that an early end violates. A valid request that fails violates PIPE-011
 * (`readableResponse`), whatever the level of the next check. Invalid requests, missing data and the calls of
 * libraries are about the next requirement that the case was going to check.
 */
export function requirementOf(
  { definition, observations, enforces }: Omit<Checked, 'ending'>,
  { requirement: named, invalid, diagnosis, after, consequence, checksBefore, isPartialRead }: Unexpected,
): RequirementId {
  if (named) return named;
  const frames = framesOfEnding(diagnosis, after);
  const api = frames?.[0]?.api;
  const made = observations.slice(0, checksBefore);
  const open = definition.checks.filter((id) => !made.some(({ requirement }) => requirement === id));
  const candidates = open.length > 0 ? open : definition.checks;
  const next = candidates.find(enforces) ?? candidates[0]!;
  // A frame with an invalid length is not in the transcript, so its API is unknown.
  if (invalid && (invalid.api === api || diagnosis === 'bad-frame'))
    return enforces(invalid.requirement) ? invalid.requirement : next;
  if (!frames || (api === undefined && triggerIn(definition, next) === 'invalid')) return next;
  if (withoutResponse.includes(diagnosis) || diagnosis === 'error-answer') return readableResponse;
  const lacksData = requirements[next].harm === 'data' && (isAboutData(consequence) || isPartialRead);
  return withoutSuccess.includes(diagnosis) && !lacksData && enforces(next) ? readableResponse : next;
}

/** Turns an early end into a failed check without a clause. */
function unexpectedCheck(checked: Checked, ending: Unexpected): CheckResult {
  const { definition, isAfterFault = false } = checked;
  const { diagnosis, awaited } = ending;
  const requirement = requirementOf(checked, ending);
  const frames = framesOfEnding(diagnosis, ending.after) ?? [];
  // Consumers fetch again if a response lacks their partition.
  const isTolerated = diagnosis === 'missing-partition' && frames[0]?.api === 'Fetch';
  const isOfState = ending.requirement && diagnosis !== 'wrong-correlation';
  const observation: Observation = {
    ...ending,
    requirement,
    passed: false,
    expected: isOfState ? 'this state within the timeout' : 'a response with which the case can continue',
    actual: ending.message,
    ...(awaited !== undefined && { at: awaited }),
    ...('isAfterFault' in checked && { isAfterFault }),
    after: [frames],
    unsettledError: checked.unsettledError,
    consequence: ending.consequence ?? (isTolerated ? 'detail' : 'stall'),
    trigger: triggerIn(definition, requirement, isAfterFault),
  };
  const { clause: _clause, ...check } = failedCheck(checked, observation, 0);
  return { ...check, checkId: `${definition.id}#unexpected` };
}

/** The link to the requirement in the report. */
export const specUrlOf = (id: string): string => `#/requirements/${id}`;

export const isViolation = ({ verdict }: CheckResult): boolean => verdict === 'fail' || verdict === 'warn';

/**
 * Whether the case ended for want of a usable response, whichever requirement it was about to check. Then
 * `diag` is the cause.
 */
export const isCutShort = ({ checkId }: Pick<CheckResult, 'checkId'>): boolean =>
  checkId.endsWith('#unexpected');

export const harmOf = ({ req }: CheckResult): Harm => requirements[req as RequirementId]?.harm ?? 'other';

export const consequenceOfCheck = (check: CheckResult): Consequence =>
  check.consequence ?? (isCutShort(check) ? 'stall' : consequenceOf(check.difference, harmOf(check)));

export const triggerOfCheck = ({ trigger, req }: CheckResult): Trigger =>
  trigger ?? requirements[req as RequirementId]?.trigger ?? 'fault';

export const showsWrongData = (check: CheckResult): boolean =>
  check.verdict === 'fail' && isAboutData(consequenceOfCheck(check));

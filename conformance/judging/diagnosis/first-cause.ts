/**
 * One mistake of a broker should give one failure. So this finds, within one attempt, the earlier wrong
 * response or failed check from which a later failure follows.
 *
 * Besides the checks of the case, ktck checks every response against general rules. A wrong response that
 * only these have found counts if the case goes wrong at a request that depends on it, if the case is about
 * its requirement, or if it shows a wrong log. Otherwise it is a gap.
 *
 * An *observation* is one comparison of the case, and an *ending* the way in which it has ended early. A
 * failure with an earlier cause is a *follow-up*. The *reach* of a wrong response says which later failures
 * it can explain.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import { splitClause } from '../../../spec/requirements/clauses.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { CaseFacts } from '../../case.ts';
import { consequenceOfObservation, isAboutData, isHarmless } from '../../driver/checks/consequences.ts';
import type { Observation } from '../../driver/checks/expectations.ts';
import type { Consequence } from '../../driver/checks/meaning.ts';
import { same, show } from '../../driver/checks/values.ts';
import type { RecentExchanges, TranscriptFrame } from '../../driver/client/transcript.ts';
import type { Cause, Ending, Unexpected } from '../../driver/endings.ts';
import type { Gap } from '../../driver/gaps.ts';
import type { Reach, Refusal, WrongResponse } from '../../driver/responses/wrong-response.ts';
import type { CheckResult } from '../result.ts';
import { checkedField, checkedFrames, nameOf } from './checked-field.ts';
import { changesNothing, dependsOn, shareResource } from './dependence.ts';

/** The diagnosis of a check by the general rules for all responses. */
export const wrongResponse = 'wrong-response';

export interface Observations {
  readonly observations: readonly Observation[];
  /** The responses that have violated the general rules. */
  readonly wrongResponses?: readonly WrongResponse[] | undefined;
  readonly refusals?: readonly Refusal[] | undefined;
  /** The early ends of single examples, and those that the ending of an unmet precondition has replaced. */
  readonly earlierEndings?: readonly Unexpected[];
  /** The case has stopped, paused or cut off a node. */
  readonly isAfterFault?: boolean;
  /** The kind of the last such fault. */
  readonly lastFault?: string | undefined;
  /** The retriable error of a request whose result the case lacks. */
  readonly unsettledError?: string | undefined;
}

/** The observations of one attempt, with its case. */
export interface Checked extends Observations {
  readonly definition: CaseFacts;
  readonly ending: Ending | undefined;
  /** Whether a violation counts against the subject. */
  enforces(id: RequirementId): boolean;
}

export interface Causes {
  /** The wrong responses that count. */
  readonly added: readonly Observation[];
  /** For each follow-up, the requirement of its cause. */
  readonly causeOf: ReadonlyMap<Observation | Ending, RequirementId>;
}

/** The causes of an ending in which the case could not go on with the responses that it got. */
const stuck: readonly Cause[] = ['no-topic', 'refused', 'not-reached', 'unusable-answers'];

/** Finds the wrong responses that count, and the cause of each follow-up. */
export function causesIn(attempt: Checked): Causes {
  const { definition, observations, wrongResponses = [], ending, enforces } = attempt;
  const wrong = wrongResponses
    .filter((each) => !observations.some((check) => lacksError(each, check)))
    .map((each) => ({ ...each, observation: observationOf(each) }))
    .filter(({ observation }) => enforces(observation.requirement));
  const failed = observations.filter((each) => !each.passed && !each.excusedBy && enforces(each.requirement));
  // Only failed checks of the case's own requirements can explain later ones. Those of a random scenario
  // cannot, because its steps run several times.
  const steps = definition.isDrawn
    ? []
    : failed.filter((each) => definition.checks.includes(each.requirement));
  const causes = new Map<Observation | Ending, Observation>();
  const note = (later: Observation | Ending, cause: Observation | undefined): void =>
    void (cause && causes.set(later, causes.get(cause) ?? cause));

  // These wrong responses count even if nothing follows from them. An earlier one may still be their cause.
  const declared = wrong.filter(
    ({ needsFailure, reach, observation }) =>
      !needsFailure && (reach === 'log' || definition.checks.includes(observation.requirement)),
  );
  for (const later of declared) {
    const earlier = wrong.slice(0, wrong.indexOf(later));
    const frames = [later.exchange.sent, later.exchange.received];
    note(
      later.observation,
      earlier.find((each) => reaches(each.reach, 'records') && dependsOn(each, frames))?.observation,
    );
  }
  const misleading = steps.filter(isMisleading).slice(0, mostCauses);
  const accepted = steps.filter(isAcceptance).slice(0, mostCauses);
  // A failed check follows from a wrong response, from an earlier check that has left the case in another
  // state than it assumes, or from a request that was wrongly accepted.
  for (const [at, later] of failed.entries())
    note(
      later,
      wrong.find((each) => explainsCheck(each, later))?.observation ??
        misleading.find((each) => failed.indexOf(each) < at && explainsLater(each, later)) ??
        accepted.find((each) => failed.indexOf(each) < at && followsAcceptance(each, later)),
    );
  // A case that got stuck may have been misled in the same ways.
  if (ending && isStuck(ending)) {
    const consequence = (ending.kind === 'unexpected' && ending.consequence) || 'stall';
    const frames = brokenExchange(ending);
    const cause = wrong.find((each) => reaches(each.reach, consequence) && dependsOn(each, frames));
    const isWait = ending.kind === 'unexpected' && ending.diagnosis === 'timed-out';
    const step = misleading[0] ?? accepted.find((each) => isWait && isMust(each) && mayHaveChanged(each));
    note(ending, cause?.observation ?? (frames.length === 0 ? step : undefined));
  }
  const counted = new Set([...declared.map(({ observation }) => observation), ...causes.values()]);
  return {
    added: wrong.map(({ observation }) => observation).filter((each) => counted.has(each)),
    causeOf: new Map([...causes].map(([later, { requirement }]) => [later, requirement])),
  };
}

const mostCauses = 20;

/** Returns the position of the last response in the transcript. */
const positionOf = (after: RecentExchanges = []): number =>
  after[0]?.at(-1)?.ordinal ?? Number.POSITIVE_INFINITY;

/** The APIs that had returned only errors until these exchanges. The case may have provoked them. */
export const refusalsBefore = (refusals: readonly Refusal[] = [], after?: RecentExchanges): Refusal[] =>
  refusals.filter(({ from, until }) => from <= positionOf(after) && (!until || positionOf(after) < until));

/** Whether two responses are equal but for their correlation ids. A waiting case gets the same one often. */
const isSameResponse = (one: TranscriptFrame | undefined, other: TranscriptFrame): boolean =>
  same(one?.bytes.subarray(4), other.bytes.subarray(4));

/**
 * Whether the case has expected an error where this response has a success with an empty value, such as the
 * offset −1. The error code is wrong then, and the empty value is no second mistake.
 */
const lacksError = ({ exchange, actual }: WrongResponse, failed: Observation): boolean =>
  (actual === -1n || actual === -1 || actual === '' || actual === null) &&
  failed.difference?.kind === 'error' &&
  failed.difference.actual === 'NONE' &&
  (failed.after ?? []).some((frames) => isSameResponse(frames.at(-1), exchange.received));

const isStuck = (ending: Ending): boolean =>
  ending.kind === 'unexpected' || (ending.kind === 'inconclusive' && stuck.includes(ending.cause));

/**
 * Returns the exchange whose connection was closed, or whose response was unreadable. There is none after a
 * wait that timed out, because that may lack any earlier state.
 */
const brokenExchange = (ending: Ending): readonly TranscriptFrame[] =>
  ending.kind === 'unexpected' && ['closed', 'undecodable'].includes(ending.diagnosis)
    ? (ending.after?.[0] ?? [])
    : [];

/** Whether a wrong response of this reach can explain a failure with this consequence. */
const reaches = (reach: Reach, consequence: Consequence): boolean =>
  reach === 'log' || reach === 'data' || (reach === 'state' && !isAboutData(consequence));

/** Whether a record is repeated or changed. No wrong offset and no refusal makes a broker do that. */
const showsOtherRecords = ({ difference }: Observation): boolean =>
  !!(difference?.records?.repeated || difference?.records?.changed);

/** Whether the wrong response explains a later failed check. */
function explainsCheck(wrong: WrongResponse, later: Observation): boolean {
  const { exchange, rule, field, actual, reach, isAfterFault } = wrong;
  const consequence = consequenceOfObservation(later);
  if (exchange.received.ordinal > positionOf(later.after)) return false;
  if (reach === 'log') return followsWrongLog(wrong, later);
  if (showsOtherRecords(later)) return false;
  // What a broker returns after a fault may be a part of the loss.
  if (consequence === 'lost' && isAfterFault) return false;
  const frames = checkedFrames(later);
  if (reaches(reach, consequence) && dependsOn(wrong, frames)) return true;
  const checked = checkedField(later, frames);
  // The case has taken the wrong value for the expected one.
  if (checked && nameOf(checked) === field && later.difference?.expected === show(actual)) return true;
  if (checked) return frames.at(-1)?.api === exchange.api && nameOf(checked) === field;
  const isRecent = later.after?.some((each) => each.at(-1)?.api === exchange.api) ?? false;
  return (
    isRecent &&
    (later.difference?.actual === show(actual) || later.requirement === splitClause(rule).requirement)
  );
}

/**
 * Whether a wrong log explains the later check, with or without a fault. It explains no request that should
 * have been refused, and no detail outside its records. Changed bytes explain no other number of records.
 */
function followsWrongLog(wrong: WrongResponse, later: Observation): boolean {
  const consequence = consequenceOfObservation(later);
  const { records } = later.difference ?? {};
  if (wrong.field === 'records' && records?.missing !== records?.extra) return false;
  const mayFollow = consequence !== 'accepted' && (records !== undefined || !isHarmless(consequence));
  return mayFollow && dependsOn(wrong, checkedFrames(later));
}

/** Whether the case is in another state than it assumes. `followsAcceptance` covers accepted requests. */
function isMisleading(observation: Observation): boolean {
  const consequence = consequenceOfObservation(observation);
  const trigger = observation.trigger ?? requirements[observation.requirement].trigger;
  // A rule about invalid requests can also name the valid ones.
  const isOfValid = trigger !== 'invalid' || (consequence === 'error' && isMust(observation));
  return !isHarmless(consequence) && consequence !== 'accepted' && isOfValid;
}

const isMust = ({ requirement }: Observation): boolean => requirements[requirement].level === 'MUST';

/** Whether a request has succeeded that should have got an error code. */
const isAcceptance = ({ difference }: Observation): boolean =>
  difference?.kind === 'error' &&
  difference.actual === 'NONE' &&
  !difference.errors?.includes('MEMBER_ID_REQUIRED');

const mayHaveChanged = (accepted: Observation): boolean => !changesNothing(checkedFrames(accepted)[0]?.api);

/** Whether the later check assumes that a request was refused, which the broker has accepted. */
function followsAcceptance(accepted: Observation, later: Observation): boolean {
  const consequence = consequenceOfObservation(later);
  // Under the same requirement, wrong data is the harm that the request has done.
  const showsHarm = later.requirement === accepted.requirement && isAboutData(consequence);
  if (showsHarm || consequence === 'lost' || showsOtherRecords(later)) return false;
  if (isMust(later) && !isMust(accepted)) return false;

  const first = checkedFrames(accepted);
  const second = checkedFrames(later);
  if (first.length === 0) return false;
  // One response can have the results of several independent entries, each with its error code.
  if (first.at(-1) === second.at(-1)) return later.difference?.kind !== 'error';
  return !isAcceptance(later) && mayHaveChanged(accepted) && shareResource(first, second);
}

/**
 * Whether a failed check explains a later one. A loss explains everything, and little else explains wrong
 * data.
 */
function explainsLater(earlier: Observation, later: Observation): boolean {
  const [first, second] = [consequenceOfObservation(earlier), consequenceOfObservation(later)];
  if (first === 'lost') return true;
  if (!isAboutData(second)) return usesResult(earlier, later);
  if (showsOtherRecords(later) || (second === 'lost' && (later.isAfterFault || first !== 'error')))
    return false;
  return first === 'error' || first === 'records' || first === second;
}

/** Whether the later check is about the same response or value, or needs a change that was refused. */
function usesResult(earlier: Observation, later: Observation): boolean {
  const [first, second] = [checkedFrames(earlier).at(-1), checkedFrames(later).at(-1)];
  if (first === second || earlier.requirement === later.requirement) return true;
  if (consequenceOfObservation(earlier) === 'error' && !changesNothing(first?.api)) return true;
  // Two requests that were both accepted have no value in common.
  if (isAcceptance(earlier) && isAcceptance(later)) return false;
  const { actual, kind } = earlier.difference ?? {};
  return actual === later.difference?.actual || (kind !== 'error' && actual === later.difference?.expected);
}

function observationOf(wrong: WrongResponse): Observation {
  const { exchange, rule, field, expected, consequence, trigger, partition, key, isAfterFault } = wrong;
  const { api, sent, received } = exchange;
  const error = field === 'errorCode' ? errorName(Number(wrong.actual)) : undefined;
  const actual = error ?? (wrong.isText ? String(wrong.actual) : show(wrong.actual));
  return {
    ...splitClause<RequirementId>(rule),
    passed: false,
    diagnosis: wrongResponse,
    at: `${field} of the ${api} response`,
    actual,
    expected,
    difference: { kind: 'other', actual, expected },
    consequence,
    api,
    field,
    after: [[sent, received]],
    isAfterFault: isAfterFault ?? false,
    ...(partition && { partition }),
    ...(key && { key }),
    ...(trigger && { trigger }),
  };
}

/** The failed observations of a judged case, after the wrong responses that count in it. */
export function failedObservations(
  { observations, wrongResponses = [] }: Observations,
  checks: readonly CheckResult[],
): Observation[] {
  const counts = ({ at, actual }: Observation): boolean =>
    checks.some((check) => check.diag === wrongResponse && check.path === at && check.actual === actual);
  return [
    ...wrongResponses.map(observationOf).filter(counts),
    ...observations.filter(({ passed }) => !passed),
  ];
}

/**
 * Returns a gap for each clause and consequence of which the general rules have found a certain
 * violation that does not count in this case. The case keeps its verdict, but the run cannot pass with such
 * an answer.
 */
export function gapsOfWrongResponses(
  { wrongResponses = [], observations, enforces }: Checked,
  checks: readonly CheckResult[],
): Gap[] {
  const uncounted = wrongResponses
    .filter((each) => !each.needsFailure && !observations.some((check) => lacksError(each, check)))
    .map(observationOf)
    .filter(({ requirement }) => enforces(requirement))
    .filter(
      ({ requirement }) => !checks.some(({ req, verdict }) => req === requirement && verdict !== 'pass'),
    );

  const alike = Map.groupBy(uncounted, (each) => `${each.requirement} ${each.clause} ${each.consequence}`);
  return [...alike.values()].map(([first]) => {
    const { requirement, clause, at, actual, expected } = first!;
    return {
      cause: 'undecided',
      text: `a wrong answer that it does not test (${at}: got ${actual}, expected ${expected}); --req ${requirement} tests it`,
      requirements: [requirement],
      ...(clause !== undefined && { clause }),
      consequence: consequenceOfObservation(first!),
    };
  });
}

/**
 * Turns the result of a test into the failures that `entries.ts` groups. There is one for each violated
 * requirement and each symptom, with the worst of its checks, and one for a crash or an undecided end.
 * Failures with the same `key` have one cause. Labels and reasons are only shown, and never read. The
 * *checker* is the code that compares, after every case, what was acknowledged with what is served. A
 * *follow-up* is a failure that follows from an earlier one of its test.
 */

import { ofAcknowledgedData } from '../../spec/requirements/ack.ts';
import type { Trigger } from '../../spec/requirements/define.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { isAboutData } from '../driver/checks/consequences.ts';
import type { Consequence } from '../driver/checks/meaning.ts';
import { wrongLog } from '../driver/responses/wrong-response.ts';
import { unreadableKey } from '../judging/acknowledged/unreadable.ts';
import { isGone } from '../judging/attempts.ts';
import {
  consequenceOfCheck,
  isCutShort,
  isViolation,
  readableResponse,
  triggerOfCheck,
} from '../judging/diagnosis/checks.ts';
import { wrongResponse } from '../judging/diagnosis/first-cause.ts';
import type { Harm } from '../judging/problem.ts';
import type { ClientCell } from '../judging/report.ts';
import type { CaseResult, CheckResult, Exchange, Verdict } from '../judging/result.ts';
import type { Account } from '../judging/timeline/account.ts';
import { printedCause } from '../judging/timeline/node-output.ts';
import { isOutage } from '../judging/verdict/crashes.ts';
import { isOfChecker } from '../judging/verdict/data-checks.ts';
import { harmOfCheck, violatedChecks } from '../judging/verdict/problems/find-problems.ts';
import { accountLines, accountOf } from './account-text.ts';
import { frequencyText } from './attempts-text.ts';
import { adviceFor, causeTitle, hintFor, remedy, ruleOf } from './causes.ts';
import { cellOf } from './client-cells.ts';
import { foundIn } from './found-text.ts';
import { explainsFollowUp, ownCheckFor } from './same-cause.ts';
import { isLoss, severityOf } from './severity.ts';

export interface Failure {
  /** The requirement, or what the broker does in place of a response. */
  readonly key: string;
  /** How a client has failed. It is the key, so one requirement can have several entries. */
  readonly symptom?: string | undefined;
  /** By default the title of the requirement, or the key. */
  readonly title?: string;
  /** What was seen, where the title of the requirement speaks of something else. */
  readonly heading?: string | undefined;
  /** `breaks`: an emulated client fails. */
  readonly verdict: Verdict | 'breaks';
  readonly requirement?: string | undefined;
  /** The requirement that defines the wrong value, if it is another one. The response violates it too. */
  readonly definedBy?: string | undefined;
  /** The requirement of the earlier failure in its case from which it follows. It makes no entry. */
  readonly followUpOf?: string | undefined;
  /** The requirement of an earlier failure in its case that may have caused it, but is not shown to. */
  readonly comesAfter?: string | undefined;
  /** The general rules for all responses have found the field that is wrong. */
  readonly isWrongResponse?: boolean;
  /** These rules have found that the log contradicts an acknowledgement. */
  readonly isWrongLog?: boolean;
  /** The leader has kept refusing to serve acknowledged records. */
  readonly isUnreadable?: boolean;
  /** The records are unreadable because their partition has no leader, so no Fetch was sent. */
  readonly isLeaderless?: boolean;
  /** The baseline of the run has it. */
  readonly isListed?: boolean;
  readonly difference?: CheckResult['difference'];
  /** Absent in reports of earlier releases. */
  readonly isAfterFault?: boolean | undefined;
  readonly caseId?: string;
  readonly result?: CaseResult;
  readonly cell?: ClientCell;
  /** What it takes to meet it: ordinary traffic, a lost node, another fault, or an invalid request. */
  readonly trigger: Trigger;
  /** What it means for an application, such as lost records. Absent where nothing was decided. */
  readonly consequence?: Consequence;
  /** The harm of its failed check, which can say more than the consequence. */
  readonly harm?: Harm;
  readonly found: string;
  /** For example `1 of 2 attempts`, if the case has also passed. */
  readonly frequency?: string | undefined;
  readonly exchange?: Exchange | undefined;
  readonly call?: CheckResult['call'];
  /** The lines of its *account*: the few events that explain it, such as a write, a kill and a Fetch. */
  readonly account?: readonly string[] | undefined;
  /** The account, where it shows the failure better than one request with its response does. */
  readonly timeline?: Account | undefined;
  readonly facts?: Account['facts'] | undefined;
  /** The requirement that promises the state, if this is a wait that was open when the time ended. */
  readonly awaited?: string | undefined;
  /** The violated sentences of the requirement. */
  readonly rule?: string | undefined;
  /** What to do, where no rule says it. */
  readonly hint?: string | undefined;
  /** The requirements under which the checker of acknowledged data has found the same. */
  readonly alsoViolates?: readonly string[];
  /** The cause, if the case ended before it could check its requirements. */
  readonly endedBy?: string | undefined;
}

/** Converts a broken cell of the table of clients into a failure. */
export function failuresOfCell(cell: ClientCell): Failure[] {
  const { state, cause = '', diagnosis, consequence = 'stall', requirement, lacks, exchange } = cell;
  if (state !== 'breaks') return [];
  const shared = lacks ? undefined : causeTitle(diagnosis, exchange);
  return [
    {
      key: requirement ?? shared ?? `${lacks ?? exchange?.api}`,
      ...(shared === undefined && { title: cause }),
      verdict: 'breaks',
      requirement,
      cell,
      trigger: 'ordinary',
      consequence,
      found: cause,
      exchange,
      rule: ruleOf(requirement, cell.clause),
      hint: hintFor(diagnosis, exchange),
    },
  ];
}

const showsUnreadable = (check: CheckResult): boolean => isOfChecker(check) && check.key === unreadableKey;

/** Names the way in which a check fails, if that may have another cause than the rest of its requirement. */
const symptomOf = (check: CheckResult): string | undefined =>
  showsUnreadable(check) ? unreadableKey : check.symptom;

/** Describes the violated checks of a result and its early end, as the entries of a report show them. */
export function failuresOf(result: CaseResult): Failure[] {
  const { caseId } = result;
  const broken = violatedChecks(result).filter((check) => !ownCheckFor(check, result));
  const firsts = broken.filter(({ followUpOf }) => !followUpOf);
  const isFollowUp = (check: CheckResult): boolean =>
    firsts.some((cause) => cause.req === check.followUpOf && explainsFollowUp(cause, check));
  const byRequirement = Map.groupBy(
    broken.filter((check) => !(isFollowUp(check) && firsts.some(({ req }) => req === check.req))),
    (check) =>
      isCutShort(check)
        ? `${check.req} ${check.diag} ${check.exchange?.api}`
        : (symptomOf(check) ?? check.req),
  );
  const ofChecks = [...byRequirement.values()].map((own): Failure => {
    const cause = own.every(({ followUpOf }) => followUpOf) ? own[0]!.followUpOf : undefined;
    return {
      ...failureOf(result, own),
      ...(own.every(isFollowUp) ? { followUpOf: cause } : { comesAfter: cause }),
    };
  });

  const cell = cellOf(result);
  return [...ofChecks, ...endingOf(result)].map((failure) => ({
    ...failure,
    ...(cell?.state === 'breaks' && { cell }),
    caseId,
    result,
    frequency: frequencyText(result),
  }));
}

const undecided: readonly Verdict[] = ['kit-fault', 'harness-fault', 'inconclusive'];

/** Returns the failure for a case that has ended without a failed check, such as by a crash. */
function endingOf(result: CaseResult): Failure[] {
  const { caseId, verdict, reason = 'no reason was given', exchange, ending } = result;
  const origin = ending?.suspects ? 'the request that causes it is unknown' : caseId;
  const { cause = verdict, exit = origin, trigger = 'fault', isRace } = ending ?? {};
  const ended = {
    verdict,
    found: reason,
    hint: remedy(result),
    timeline: accountOf(result),
    facts: accountOf(result)?.facts,
    endedBy: cause,
    account: accountLines(result),
  };
  if (isGone(result)) {
    // A crash that no case causes alone needs a race, whatever the blamed case sends.
    const crash = {
      trigger: isRace && trigger !== 'node-loss' ? 'fault' : trigger,
      consequence: 'crash',
    } as const;
    const printed = printedCause(result.evidence.flatMap(({ account }) => account?.lines ?? []));
    if (isOutage(result))
      return [
        { ...ended, ...crash, key: `${verdict} ${cause}`, title: 'a broker runs, but no longer serves' },
      ];
    const title = printed ?? (ending?.exit ? `the broker ${ending.exit}` : origin);
    // One panic is one cause, whichever addresses and indexes it prints.
    const how = printed?.replace(/\w*\d\w*/g, '#') ?? exit;
    return [{ ...ended, ...crash, key: `${verdict} ${how}`, title }];
  }
  if (!undecided.includes(verdict)) return [];
  const isRefused = ['refused', 'no-topic', 'inconclusive'].includes(cause);
  const refusal = isRefused ? causeTitle('refused', exchange) : undefined;
  const isCommon = [
    'no-topic',
    'not-started',
    'time-limit',
    'machine',
    'harness-fault',
    'not-read',
    'leader-moved',
    'stalled',
  ].includes(cause);
  const own = { key: isCommon ? cause : `${cause} ${exchange?.api ?? caseId}`, title: caseId };
  return [
    {
      ...ended,
      ...(refusal ? { key: refusal, exchange } : own),
      trigger: 'fault',
    },
  ];
}

/** Whether the checker has found an acknowledged record, but not at the offset that Produce has returned. */
const isMisplaced = (check: CheckResult): boolean =>
  isOfChecker(check) && check.key === 'replaced' && check.consequence === 'offset';

/** Combines the failed checks of one requirement into one failure. */
function failureOf(result: CaseResult, checks: readonly CheckResult[]): Failure {
  // What a case sees after a request that should have been refused follows from that request.
  const acceptedAt = checks.findIndex((check) => consequenceOfCheck(check) === 'accepted');
  const accepted = checks[acceptedAt];
  const rated = checks.map((check, at) => ({
    check,
    consequence: consequenceOfCheck(check),
    trigger: accepted && at >= acceptedAt ? triggerOfAccepted(accepted) : triggerOfCheck(check),
  }));
  const worst =
    rated.find(({ check }) => check.key === wrongLog.key) ??
    rated.toSorted((a, b) => severityOf(a) - severityOf(b))[0];
  const isRefusalLacking = accepted && (worst!.trigger === 'invalid' || worst!.consequence === 'state');
  const { check, consequence, trigger } = isRefusalLacking ? rated[acceptedAt]! : worst!;
  const { exchange, req, diag, symptom } = check;
  const isUnreadable = showsUnreadable(check);
  return {
    key: symptom ?? keyOf(check, consequence) ?? req,
    symptom,
    heading: check.heading ?? keyOf(check, consequence) ?? asideHeading(check, consequence),
    verdict: check.verdict,
    isWrongResponse: diag === wrongResponse,
    isUnreadable,
    isLeaderless: isUnreadable && exchange === undefined,
    isWrongLog: check.key === wrongLog.key,
    difference: check.difference,
    isAfterFault: check.isAfterFault,
    account: accountLines(result, req, symptomOf(check), consequence),
    requirement: req,
    definedBy: isMisplaced(check) ? 'PRD-007' : check.followsFrom,
    trigger,
    consequence,
    harm: harmOfCheck(check),
    found: foundIn(check),
    call: check.call,
    exchange,
    timeline: timelineOf(result, check),
    facts: accountOf(result, req, symptomOf(check), consequence)?.facts,
    ...adviceFor(check),
    alsoViolates: result.checks
      .filter((each) => isViolation(each) && checks.includes(ownCheckFor(each, result)!))
      .map((each) => each.req),
    endedBy: isCutShort(check) ? diag : undefined,
  };
}

/**
 * Returns the events before a failure, if they help to explain it. One wrong response needs only its
 * exchange. What a client does, what follows a fault or contradicts an earlier response, and a closed
 * connection beside a printed error need more.
 */
function timelineOf(result: CaseResult, check: CheckResult): Account | undefined {
  const { req, exchange, isAfterFault, diag } = check;
  const account = accountOf(result, req, symptomOf(check), consequenceOfCheck(check));
  const explainsMore = account?.lines.some(
    ({ mark, isFault }) => mark === 'contradiction' || (isFault && exchange?.isUnanswered),
  );
  const isOfOneResponse =
    exchange !== undefined &&
    result.surface !== 'client' &&
    (diag === wrongResponse || exchange.field !== undefined || !isAfterFault);
  return explainsMore || !isOfOneResponse ? account : undefined;
}

/**
 * Returns a heading for a failure that the title of its requirement would not describe. A rule may also ask
 * for a response at all, or for a value that harms no application.
 */
function asideHeading(
  { req, diag, actual, exchange, difference }: CheckResult,
  consequence: Consequence,
): string | undefined {
  if (difference?.kind === 'reply' && difference.actual === 'closed') return causeTitle('closed', exchange);
  if (diag === wrongResponse && actual === exchange?.error) return causeTitle('refused', exchange);
  const isAside = consequence === 'detail' && requirements[req as RequirementId]?.harm === 'data';
  if (!isAside || exchange === undefined) return undefined;
  return `${exchange.api} returns a wrong value${exchange.field ? ` in ${exchange.field}` : ''}`;
}

/**
 * Returns the key of a failure that is grouped by what the broker does in place of a usable response, under
 * whichever requirement a case has met it. After a fault the same response may have another cause.
 */
function keyOf(check: CheckResult, consequence: Consequence): string | undefined {
  const { req, diag, difference, exchange, isAfterFault } = check;
  const isOwnRule = req === 'META-001' || (req === 'PRD-001' && diag === 'wrong-correlation');
  if (isOwnRule || isAboutData(consequence)) return undefined;
  if (req === 'META-002' && difference?.actual === 'closed') return causeTitle('closed', exchange);
  if (req === 'META-002' && check.key === 'undecodable') return causeTitle('undecodable', exchange);

  // An error that has lasted until a deadline is the same refusal as one that has ended a case at once.
  const cause = req === readableResponse && diag === 'timed-out' ? 'refused' : diag;
  const title = isCutShort(check) ? causeTitle(cause, exchange) : undefined;
  return title && isAfterFault ? `${title} after a fault` : title;
}

/** A correct client gets these errors after a race. */
const fencingErrors = /UNKNOWN_MEMBER_ID|ILLEGAL_GENERATION|FENCED|EPOCH/;

/** Returns the trigger of a request that should have been refused. Ordinary traffic has no such request. */
function triggerOfAccepted(check: CheckResult): Trigger {
  const own = triggerOfCheck(check);
  if (own !== 'ordinary') return own;
  return check.difference?.errors?.some((name) => fencingErrors.test(name)) ? 'fault' : 'invalid';
}

/**
 * Whether acknowledged data is lost, unreadable or replaced, or is served wrongly after the loss of a node.
 */
export function harmsAcknowledged(failure: Failure): boolean {
  const { requirement, alsoViolates = [], verdict, trigger, consequence, followUpOf, isAfterFault } = failure;
  if (isLoss(failure)) return true;
  if (verdict !== 'fail' || trigger === 'invalid' || followUpOf || !isAboutData(consequence)) return false;

  const isOfData = ofAcknowledgedData.some((id) => id === requirement || alsoViolates.includes(id));
  return (
    isOfData || (isAfterFault === true && requirements[requirement as RequirementId]?.trigger === 'node-loss')
  );
}

/**
 * The failures of a run, each with its trigger and its consequence: those of the cases, and those of the played clients.
 *
 * Shape   one for each requirement that a result violates, with the worst of its checks. Failures with the same `key` have one cause.
 */
import { playedClients } from '../played-clients/clients.ts';
import { caseName } from '../runner/case-result.ts';
import {
  type CaseResult,
  type CheckResult,
  type ClientCell,
  type Exchange,
  notAlone,
  type Verdict,
} from '../runner/result.ts';
import type { Senders } from './affected-clients.ts';
import {
  commonReason,
  correction,
  lacksTopic,
  lastWords,
  remedy,
  remedyOfCell,
  tookTooLong,
} from './causes.ts';
import {
  type Consequence,
  consequences,
  isCutShort,
  isHarmless,
  isOverdue,
  isSteering,
  type Symptom,
  symptomOf,
} from './symptoms.ts';
import { invalidRequests, rareRequests, type Trigger, triggerOf, triggers } from './triggers.ts';

export interface Failure {
  /** The requirement, or what the broker does in place of a response. */
  readonly key: string;
  /** `breaks`: a played client fails. */
  readonly verdict: Verdict | 'breaks';
  readonly requirement?: string | undefined;
  readonly caseId?: string;
  readonly cell?: ClientCell;
  readonly trigger: Trigger;
  /** Absent where nothing was decided. */
  readonly consequence?: Consequence;
  /** What the first failed check is about. */
  readonly subject: string;
  readonly found: string;
  readonly exchange?: Exchange | undefined;
  readonly action: string;
  readonly clients: readonly string[];
  /** Whether the case ended before it could check its requirements. */
  readonly isCutShort: boolean;
}

const refusal = (api: string, error: string): string => `${api} is answered with ${error}`;

/** The same for all versions, and for all wordings of a request without a response. */
function endingKey(message: string): string {
  const [, api] =
    /(\w+) v\d+ (?:(?:is|was) not answered|got no response)/.exec(message) ??
    /no response to (\w+)/.exec(message) ??
    [];
  if (api !== undefined) return `${api} is not answered`;
  return commonReason(message).replace(/(?<=cannot be read):.*|(?<=waited for correlation id) .*/s, '');
}

function keyOf(check: CheckResult): string {
  const { req, diag, message } = check;
  const [, closed] = /^reply to (\w+) v\d+ of the advertised .* is \{kind: "closed"/.exec(message) ?? [];
  if (closed !== undefined) return `the connection was closed instead of answering ${closed}`;
  // A response to acks=0 is taken for the response to the next request.
  if (req === 'PRD-001' && diag === 'wrong-correlation') return req;
  return isCutShort(check) && !isOverdue(check) ? endingKey(message) : req;
}

export function failuresOfCell(cell: ClientCell): Failure[] {
  const { state, cause = '', requirement, lacks, exchange } = cell;
  if (state !== 'breaks') return [];
  const isWrongOffset = /(offset|answers) -?\d/.test(cause);
  const isWrongRecord = /^(a read_committed|Fetch (returns|does))/.test(cause);
  return [
    {
      key: requirement ?? (lacks ? cause : endingKey(cause)),
      verdict: 'breaks',
      requirement,
      cell,
      trigger: 'ordinary',
      consequence: isWrongOffset ? 'offset' : isWrongRecord ? 'records' : 'stall',
      subject: '',
      found: cause,
      exchange,
      action: remedyOfCell(cell),
      clients: playedClients.filter(({ name }) => name === cell.client).map(({ recordedAs }) => recordedAs),
      isCutShort: false,
    },
  ];
}

const undecided: readonly Verdict[] = ['kit-fault', 'harness-fault', 'inconclusive'];

export function failuresOf(result: CaseResult, senders: Senders): Failure[] {
  const { caseId, verdict, checks, reason = 'no reason was given', exchange } = result;
  if (verdict === 'fail' || verdict === 'warn') {
    const broken = checks.filter((check) => check.verdict === 'fail' || check.verdict === 'warn');
    const kinds = new Set(broken.map((check) => (isCutShort(check) ? undefined : check.req)));
    return [...kinds].map((kind) => {
      const mine = broken.filter((check) => (isCutShort(check) ? undefined : check.req) === kind);
      return failureOf(result, mine, senders);
    });
  }
  const ended = {
    verdict,
    caseId,
    subject: '',
    found: reason,
    action: remedy(result),
    isCutShort: !tookTooLong(reason),
  };
  if (verdict === 'crash' || verdict === 'timeout') {
    // A crash that no case causes alone needs a race, whatever the blamed case sends.
    const own = hasFaults(caseId) || reason.includes(notAlone) ? [] : (result.reqs ?? []).map(triggerOf);
    const trigger = triggers.findLast((each) => own.includes(each)) ?? 'fault';
    const key = `${verdict} ${lastWords(reason) ?? caseId}`;
    // Whoever sends the request, all clients lose their broker.
    return [{ ...ended, key, trigger, consequence: 'crash', clients: senders(result) }];
  }
  if (!undecided.includes(verdict)) return [];
  const isRefused = exchange?.error !== undefined && reason.includes(exchange.error);
  const cause = lacksTopic(reason) ? 'no topic' : commonReason(reason);
  const key = isRefused ? refusal(exchange.api, exchange.error!) : `${verdict} ${cause}`;
  return [{ ...ended, key, trigger: 'fault', exchange: isRefused ? exchange : undefined, clients: [] }];
}

/** Random histories have races and faults among their steps. */
const hasFaults = (caseId: string): boolean => /^properties\/|kill|restart|crash/.test(caseId);

/** One failure for the checks of one requirement. */
function failureOf(result: CaseResult, checks: readonly CheckResult[], senders: Senders): Failure {
  const symptoms = checks.map((check) => ({ check, ...symptomOf(check) }));
  const first = symptoms[0]!;
  // What a case sees after a request that should have been refused follows from that request.
  const until = symptoms.findIndex(({ consequence }) => consequence === 'accepted');
  const triggered = symptoms.map((symptom, at) => ({
    ...symptom,
    trigger: triggerFor(symptom, caseName(result.caseId, result.axes ?? {}), until >= 0 && at >= until),
  }));
  const [worst] = triggered.sort((a, b) => severityOf(a) - severityOf(b));
  const isRefusalLacking = until >= 0 && (worst!.trigger === 'invalid' || worst!.consequence === 'state');
  const shown = isRefusalLacking ? { ...symptoms[until]!, trigger: worst!.trigger } : worst!;
  const { check, consequence, error, found, trigger } = shown;
  const { exchange, req } = check;
  const isRefused = consequence === 'error' && exchange !== undefined && exchange.error === error?.actual;
  return {
    key: isRefused ? refusal(exchange.api, exchange.error!) : keyOf(check),
    verdict: check.verdict,
    requirement: req,
    caseId: result.caseId,
    trigger,
    consequence,
    subject: first.subject,
    found,
    exchange,
    action: correction(check),
    clients: trigger === 'invalid' ? [] : senders(result, check),
    isCutShort: isCutShort(check),
  };
}

function triggerFor(
  { check, error }: Symptom & { readonly check: CheckResult },
  name: string,
  isAccepted: boolean,
): Trigger {
  const request = `${name} ${check.path}`;
  const own = invalidRequests.test(request) ? 'invalid' : triggerOf(check.req);
  if (own !== 'ordinary') return own;
  if (isAccepted && !isSteering(error?.expected ?? '', check)) {
    // A correct client sends an old generation or epoch after a race.
    return /UNKNOWN_MEMBER_ID|ILLEGAL_GENERATION|FENCED|EPOCH/.test(check.expected ?? '')
      ? 'fault'
      : 'invalid';
  }
  return hasFaults(name) || rareRequests.test(request) ? 'fault' : 'ordinary';
}

/** Lower is worse: by trigger and then by consequence, and what harms no application behind all triggers. */
export function severityOf({ trigger, consequence }: Pick<Failure, 'trigger' | 'consequence'>): number {
  const rank =
    consequence === undefined
      ? triggers.length
      : isHarmless(consequence)
        ? triggers.length + 1
        : triggers.indexOf(trigger);
  return rank * consequences.length + (consequence === undefined ? 0 : consequences.indexOf(consequence));
}

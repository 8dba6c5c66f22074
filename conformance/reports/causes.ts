/**
 * A failure in words: its cause, what was found, and what a maintainer of the broker can do.
 *
 * Shape   pure functions. The sentences are made from codes and differences.
 */
import { clausesOf } from '../../spec/requirements/clauses.ts';
import type { Requirement } from '../../spec/requirements/define.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { isCutShort } from '../checks/checks.ts';
import { faultOfTheClient, sentenceIn } from '../client/expect-none.ts';
import type { Cause } from '../driver/endings.ts';
import type { CaseResult, CheckResult, ClientCell, Exchange } from '../result.ts';

type Texts = readonly [title: string, remedy: string];

/** The causes that are the same under all requirements and in all versions of an API. */
function textsOf(
  cause: string | undefined,
  { api = 'a request', error }: Partial<Exchange> = {},
): Texts | undefined {
  switch (cause as Cause) {
    case 'no-answer':
      return [`${api} is not answered`, 'Answer this request within its time limit'];
    case 'closed':
      return [
        `the connection was closed instead of answering ${api}`,
        `Answer ${api} instead of closing the connection, or do not advertise this version`,
      ];
    case 'undecodable':
      return [
        `the answer to ${api} cannot be read`,
        'Write the response with exactly the fields of the requested version',
      ];
    case 'undecodable-records':
      return ['the fetched records cannot be read', 'Return record batches as they were produced'];
    case 'unknown-tags':
      return [
        `the client cannot skip the tagged fields of ${api}`,
        'Leave out tagged fields that have their default value',
      ];
    case 'hidden-address':
      return [
        `${api} returns the address of a broker behind the proxy`,
        'Replace each address in this response by that of the proxy',
      ];
    case 'missing-partition':
    case 'missing-entry':
      return [`the ${api} response lacks an entry`, 'Return an entry for everything that the request names'];
    case 'wrong-correlation':
    case 'unasked-answer':
      return [
        'a response belongs to another request',
        'Answer requests in their order, and send no response to a Produce with acks=0',
      ];
    case 'no-progress':
      return [
        'Fetch does not return the next records',
        'Return the batch that contains the fetch offset, or the next one',
      ];
    case 'refused':
    case 'fetch-error':
    case 'not-acknowledged':
    case 'no-leader':
      return error === undefined
        ? undefined
        : [`${api} is answered with ${error}`, `Serve this request instead of returning ${error}`];
    default:
      return undefined;
  }
}

export const causeTitle = (cause: string | undefined, exchange: Exchange | undefined): string | undefined =>
  textsOf(cause, exchange)?.[0];

/** What to change about a violated requirement, in one line: the error code if that is wrong, and the clause that failed. */
export function correction(check: CheckResult): string {
  const { message, req, diag, difference, exchange, clause } = check;
  const ofEnding = isCutShort(check) && textsOf(diag, exchange);
  if (ofEnding) return ofEnding[1];
  const requirement = requirements[req as RequirementId];
  if (requirement === undefined) return message;
  const rule = ruleOf(requirement, clause);
  if (requirement.profile === 'client')
    return `Correct the client: ${check.path === faultOfTheClient ? sentenceIn(check.actual) : check.message}. ${rule}`;
  if (difference?.errors === undefined) return rule;
  const { actual, expected, errors } = difference;
  if (errors.includes('NONE')) return `Serve this request instead of returning ${actual}. ${rule}`;
  return `Return ${expected} instead of ${actual === 'NONE' ? 'success' : actual}. ${rule}`;
}

/** The clause, or all of them if the check names none, without the last full stop. */
function ruleOf(requirement: Requirement, clause = 0): string {
  const clauses = clausesOf(requirement);
  return (clauses[clause - 1] ?? (clauses.join(' ') || requirement.text)).replace(/\.$/, '');
}

/** What to change about the cause that breaks an emulated client. */
export function remedyOfCell({ diagnosis = 'refused', requirement, clause, exchange }: ClientCell): string {
  const violated = requirements[requirement as RequirementId];
  if (violated) return ruleOf(violated, clause);
  return textsOf(diagnosis, exchange)?.[1] ?? 'Return a response that lets the client continue';
}

/** For example `Fetch v4, Metadata v4/v5`. */
export function lacksText(lacks: readonly string[]): string {
  const parts = [...new Set(lacks)].sort().map((each) => each.split(' '));
  return parts
    .map(([api, version], at) =>
      parts[at - 1]?.[0] === api ? `/${version}` : `${at > 0 ? ', ' : ''}${parts[at]!.join(' ')}`,
    )
    .join('');
}

/** What to do about a case that ended in another way. */
export function remedy({ verdict, caseId, ending, reason = 'no reason was given' }: CaseResult): string {
  switch (verdict === 'inconclusive' ? ending?.cause : verdict) {
    case 'crash':
      return `Find out why the broker ${ending?.exit ? 'ended' : 'ended or closed its connections'} during ${caseId}: ${ending?.exit ?? reason}`;
    case 'timeout':
      return `Find out why the broker stopped answering during ${caseId}: ${reason}`;
    case 'harness-fault':
      return `Correct the adapter, not the subject: ${reason}`;
    case 'kit-fault':
      return `Report this bug in ktck: ${reason}`;
    case 'time-limit':
      return 'Find out which responses are slow; if your broker needs that time, use a larger --timeout-scale';
    case 'machine':
      return `Run these cases again, because ${reason}`;
    case 'not-read':
      return 'Serve Metadata, Fetch and OffsetFetch again once all nodes are back; if that takes over a minute, state waits.failoverMs';
    case 'leader-moved':
    case 'stalled':
      return 'Find out why nodes stall or leaders move without a fault';
    case 'not-repeated':
      return 'Look for a race: run the case several times with --jobs 1, where every failure counts';
    case 'no-topic':
      return 'Make CreateTopics accept the topic, or create empty topics yourself and name each with --topic';
    default:
      return `Make the setup of the case succeed: ${reason}`;
  }
}

/**
 * Describes a failure that is the same under all requirements, such as "Fetch is not answered", and tells the
 * broker's author what to do about it. The sentences are made from codes, and never from messages.
 */
import { clausesOf } from '../../spec/requirements/clauses.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { isOwnCase } from '../case.ts';
import type { Cause } from '../driver/endings.ts';
import { isCutShort } from '../judging/diagnosis/checks.ts';
import type { CaseResult, CheckResult, Exchange } from '../judging/result.ts';

const ownTopics = 'create empty topics yourself and name each with --topic';

type Texts = readonly [title: string, remedy: string];

/**
 * Returns the title and the hint for a cause that is the same under all requirements and in all versions of
 * an API.
 */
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
        `the response to ${api} cannot be read`,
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
    case 'not-served':
      return [
        'an acknowledged topic is not served',
        'Give each partition of a new topic a leader that serves it',
      ];
    case 'refused':
    case 'error-answer':
    case 'not-deleted':
    case 'fetch-error':
    case 'not-acknowledged':
    case 'no-leader':
      if (error === undefined) return undefined;
      return [
        `${api} is answered with ${error}`,
        `Serve this request instead of returning ${error}${api === 'CreateTopics' ? `, or ${ownTopics}` : ''}`,
      ];
    default:
      return undefined;
  }
}

/** Describes a general cause, such as `Fetch is not answered`; `undefined` for any other. */
export const causeTitle = (cause: string | undefined, exchange: Exchange | undefined): string | undefined =>
  textsOf(cause, exchange)?.[0];

/** Returns the sentence that says how to remove a general cause. */
export function hintFor(cause: string | undefined, exchange: Exchange | undefined): string | undefined {
  const texts = textsOf(cause, exchange);
  return texts && `${texts[1]}.`;
}

/** Returns the text of a requirement's clause, or of all its clauses if the check names none. */
export function ruleOf(id: string | undefined, clause = 0): string | undefined {
  const requirement = requirements[id as RequirementId];
  if (requirement === undefined) return undefined;
  const clauses = clausesOf(requirement);
  return clauses[clause - 1] ?? (clauses.join(' ') || requirement.text);
}

/** The violated rule, or a hint if the case ended before it could check its rules. */
export function adviceFor(check: CheckResult): { rule?: string | undefined; hint?: string } {
  const hint = isCutShort(check) && hintFor(check.diag, check.exchange);
  return hint ? { hint } : { rule: ruleOf(check.req, check.clause) };
}

/** Lists missing API versions, such as `Fetch v4, Metadata v4/v5`. */
export function lacksText(lacks: readonly string[]): string {
  const parts = [...new Set(lacks)].sort().map((each) => each.split(' '));
  return parts
    .map(([api, version], at) =>
      parts[at - 1]?.[0] === api ? `/${version}` : `${at > 0 ? ', ' : ''}${parts[at]!.join(' ')}`,
    )
    .join('');
}

const hintsOfEndings: Readonly<Record<string, string>> = {
  'harness-fault': 'The adapter has failed, not the subject.',
  'kit-fault': 'Please report this bug in ktck.',
  'time-limit':
    'Find out why the awaited state or response has not come; if your broker needs that time, use a larger --timeout-scale.',
  machine: 'Run these cases again.',
  'not-read':
    'Serve Metadata, Fetch and OffsetFetch again once all nodes are back; if that takes over a minute, state waits.failoverMs.',
  'leader-moved': 'Find out why leaders move although no fault was injected.',
  stalled: 'Find out why nodes stall although no fault was injected.',
  'not-repeated': 'Look for a race: run the case several times with --jobs 1.',
  'no-topic': `Make CreateTopics accept the topic, or ${ownTopics}.`,
};

/** What to do about a case that ended without a failed check. */
export function remedy({ caseId, verdict, ending }: CaseResult): string | undefined {
  if (verdict === 'kit-fault' && isOwnCase(caseId)) return 'Correct your case: the error arose in its code.';
  return hintsOfEndings[verdict === 'inconclusive' ? (ending?.cause ?? '') : verdict];
}

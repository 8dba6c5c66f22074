/**
 * The cause of a failure: which failures belong together, and what a maintainer of the broker can do.
 *
 * Shape   pure functions.
 */

import type { Requirement } from '../../spec/requirements/define.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { faultOfTheClient, sentenceIn } from '../client/expect-none.ts';
import { noTopic } from '../driver/topics.ts';
import type { CaseResult, CheckResult, ClientCell } from '../runner/result.ts';
import { isCutShort, isOverdue, symptomOf } from './symptoms.ts';

/** What a process printed last names the cause of a crash, whichever case it ended in. */
export const lastWords = (reason = ''): string | undefined =>
  /ended with code \d+ \((.+)\)/.exec(reason)?.[1];

/** A reason without the names and versions that differ from case to case. */
export const commonReason = (reason: string): string =>
  reason.replace(/ktck-[0-9a-f]{8}-[\w-]+/g, 'a topic').replace(/ v\d+/g, '');

/** What to change about a violated requirement, in one line: the error code if that is wrong, and the rule that the broker has to follow. */
export function correction(check: CheckResult): string {
  const { message, req } = check;
  if (isCutShort(check) && !isOverdue(check)) return remedyOfEnding(message);
  const requirement = requirements[req as RequirementId];
  if (requirement === undefined) return message;
  const rule = ruleFor(check, requirement);
  if (requirement.profile === 'client')
    return `Correct the client: ${check.path === faultOfTheClient ? sentenceIn(check.actual) : check.message}. ${rule}`;
  const { error } = symptomOf(check);
  if (error === undefined) return rule;
  if (error.expected === 'NONE') return `Serve this request instead of returning ${error.actual}. ${rule}`;
  return `Return ${error.expected} instead of ${error.actual === 'NONE' ? 'success' : error.actual}. ${rule}`;
}

function remedyOfEnding(message: string): string {
  const [, closed] = /instead of answering (\w+)/.exec(message) ?? [];
  if (closed) return `Answer ${closed} instead of closing the connection, or do not advertise this version`;
  if (/tagged fields/.test(message)) return 'Leave out tagged fields that have their default value';
  if (/not answered|no response/.test(message)) return 'Answer this request within its time limit';
  if (/cannot be read/.test(message))
    return 'Write the response with exactly the fields of the requested version';
  if (/lacks the requested|entries in/.test(message))
    return 'Return an entry for everything that the request names';
  if (/correlation id/.test(message))
    return 'Answer requests in their order, and send no response to a Produce with acks=0';
  return 'Return a response that lets the client continue';
}

/** What to change about the cause that breaks a played client. */
export function remedyOfCell({ cause = '', requirement, exchange }: ClientCell): string {
  const violated = requirements[requirement as RequirementId];
  if (violated) return ruleFor({ path: cause }, violated);
  return exchange?.error
    ? `Serve this request instead of returning ${exchange.error}`
    : remedyOfEnding(cause);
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

/** The checks of a client compare a sentence with "none"; a long one is cut, and is no JSON then. */
const wordsOf = (text: string): Set<string> => new Set(text.toLowerCase().match(/[a-z]{3,}|\d+/g));

/** The normative sentence of the requirement that has most words in common with the check, without its full stop. */
function ruleFor(
  { path = '', expected = '' }: Pick<CheckResult, 'path' | 'expected'>,
  { text, level }: Requirement,
): string {
  const seen = wordsOf(`${path} ${expected}`);
  const common = (sentence: string): number => [...wordsOf(sentence)].filter((word) => seen.has(word)).length;
  const sentences = text.replace(/\s+/g, ' ').split(/(?<=\.) (?=[A-Z])/);
  const [rule = text] = sentences
    .filter((each) => each.includes(level))
    .sort((a, b) => common(b) - common(a));
  return rule.replace(/\.$/, '');
}

/** Whether the case could not begin, because the subject did not create its topic. */
export const lacksTopic = (reason = ''): boolean => reason.startsWith(noTopic);

/** Whether the case ran into its time limit. Cases that do have no cause in common. */
export const tookTooLong = (reason: string): boolean => reason.startsWith('the case did not end within');

/** What to do about a case that ended in another way. */
export function remedy({ verdict, caseId, reason = 'no reason was given' }: CaseResult): string {
  switch (verdict) {
    case 'crash':
      return lastWords(reason) === undefined
        ? `Find out why the broker ended during ${caseId}: ${reason}`
        : `Correct the error that ended the broker: ${lastWords(reason)}`;
    case 'timeout':
      return `Find out why the broker stopped answering during ${caseId}: ${reason}`;
    case 'harness-fault':
      return `Correct the adapter, not the subject: ${reason}`;
    case 'kit-fault':
      return `Report this bug in ktck: ${reason}`;
    default:
      if (tookTooLong(reason))
        return 'Run these cases again with fewer --jobs, or with a larger --timeout-scale';
      return lacksTopic(reason)
        ? `No topic can be created (${reason.replace(`${noTopic}: `, '')}). Make CreateTopics accept it, or create empty topics yourself and name each with --topic`
        : `Make the setup of the case succeed: ${reason}`;
  }
}

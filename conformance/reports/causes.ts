/**
 * The cause of a failure: which failures belong together, and what a maintainer of the broker can do.
 *
 * Shape   pure functions.
 */
import type { Requirement } from '../../spec/requirements/define.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { noTopic } from '../driver/topics.ts';
import type { CaseResult, CheckResult } from '../runner/result.ts';

/** A case that ended without an answer fails for this cause, whichever requirement it was about to check. */
export const sharedCause = ({ checkId, diag, message }: CheckResult): string | undefined =>
  checkId.endsWith('#unexpected') ? `${diag} ${commonReason(message)}` : undefined;

/** What a process printed last names the cause of a crash, whichever case it ended in. */
export const lastWords = (reason = ''): string | undefined =>
  /ended with code \d+ \((.+)\)/.exec(reason)?.[1];

/** A reason without the names and versions that differ from case to case. */
export const commonReason = (reason: string): string =>
  reason.replace(/ktck-[0-9a-f]{8}-[\w-]+/g, 'a topic').replace(/ v\d+/g, '');

/** What to change about a violated requirement, in one line: the place, and the rule that it has to follow. */
export function correction(check: CheckResult): string {
  const { diag, message, req } = check;
  if (sharedCause(check) !== undefined) {
    const [, api] = /instead of answering (\w+)/.exec(message) ?? [];
    if (diag === 'closed' && api)
      return `Answer ${api} instead of closing the connection, or do not advertise this version`;
    return diag === 'no-answer' ? `Answer each request: ${message}` : `Correct the answer: ${message}`;
  }
  const requirement = requirements[req as RequirementId];
  if (requirement === undefined) return message;
  const change =
    requirement.profile === 'client' ? `Correct the client: ${faultOfClient(check)}` : changeFor(check);
  return `${change}. ${ruleFor(check, requirement)}`;
}

/** The checks of a client compare a sentence with "none"; a long one is cut, and is no JSON then. */
const faultOfClient = ({ actual = '' }: CheckResult): string =>
  actual.replace(/^"|"$/g, '').replaceAll('\\"', '"');

/** Names a value only where it is the same in every run, such as an error code. */
function changeFor({ path, expected = '', actual = '' }: CheckResult): string {
  const where = path === undefined ? '' : ` as ${path}`;
  if (expected.startsWith('a closed connection')) return 'Close the connection';
  if (expected === 'anything but 0') return `Return an error${where}, not 0`;
  if (/^-?\d+ [A-Z_]+$/.test(actual)) return `Return ${expected}${where}, not ${actual}`;
  if (path === undefined) return 'Correct the answer';
  return `Correct ${/^(an?|the|no|every|each) /.test(path) ? '' : 'the '}${path}`;
}

const wordsOf = (text: string): Set<string> => new Set(text.toLowerCase().match(/[a-z]{3,}|\d+/g));

/** The normative sentence of the requirement that has most words in common with the check, without its full stop. */
function ruleFor({ path = '', expected = '' }: CheckResult, { text, level }: Requirement): string {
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
      return `Correct the adapter, not what it connects: ${reason}`;
    case 'kit-fault':
      return `Report this bug in ktck: ${reason}`;
    default:
      return lacksTopic(reason)
        ? `No topic can be created (${reason.replace(`${noTopic}: `, '')}). Correct CreateTopics, or create empty topics yourself and name each with --topic`
        : `Make the preparation of the case work: ${reason}`;
  }
}

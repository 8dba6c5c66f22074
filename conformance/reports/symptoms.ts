/**
 * What a failed check shows, and what follows from it for an application.
 *
 * Shape   pure functions of the check. Of a check of several values only those count that differ.
 */
import { errorCodes, errorName, isErrorName } from '../../spec/protocol/errors.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import type { CheckResult } from '../runner/result.ts';

/** From the worst; the last two harm no application. */
export const consequences = [
  'records',
  'crash',
  'stall',
  'error',
  'offset',
  'state',
  'accepted',
  'detail',
  'code',
] as const;
export type Consequence = (typeof consequences)[number];

export const isHarmless = (consequence?: Consequence): boolean =>
  consequence === 'detail' || consequence === 'code';

export interface Symptom {
  readonly consequence: Consequence;
  /** The values that are wrong, in the words of the check, without the steps before it. */
  readonly subject: string;
  /** The check in one line. */
  readonly found: string;
  /** For an error code, its name, and the names that would be right. */
  readonly error?: { readonly actual: string; readonly expected: string };
}

/** Whether the case ended for want of a usable response, whichever requirement it was about to check. */
export const isCutShort = ({ checkId }: CheckResult): boolean => checkId.endsWith('#unexpected');

/** Whether a state has not come that the requirement of the check promises. */
export const isOverdue = ({ diag }: CheckResult): boolean => diag === 'timed-out';

/** Whether the error tells a correct client what to do next; with another code it does something else. */
export const isSteering = (error: string, { path = '' }: CheckResult): boolean =>
  /OFFSET_OUT_OF_RANGE|REBALANCE_IN_PROGRESS/.test(error) && !path.includes('OffsetCommit');

export function symptomOf(check: CheckResult): Symptom {
  if (isCutShort(check)) {
    // Consumers fetch again if a response lacks their partition.
    const isTolerated = check.diag === 'missing-partition' && check.message.includes('Fetch');
    return { consequence: isTolerated ? 'detail' : 'stall', subject: check.message, found: check.message };
  }
  const differing = differencesOf(check);
  const error = differing.map((each) => errorIn(each, check)).find((each) => each !== undefined);
  const subject = [...new Set(differing.map(({ name }) => name))].join(', ');
  if (error === undefined)
    return { consequence: consequenceOf(subject, check), subject, found: foundIn(check) };
  const found = `${differing.length === 1 && differing[0]!.actual === check.actual ? check.path : subject}: got ${error.actual}, expected ${error.expected}`;
  return { consequence: consequenceOfCodes(error, check), subject, found, error };
}

/** The name of a check may be a plural or a whole phrase, so no verb follows it. */
function foundIn({ message, path, actual, expected }: CheckResult): string {
  if (message !== `${path} is ${actual}, expected ${expected}`) return message;
  if (actual === 'silence until the deadline') return `${path}: no response before the deadline`;
  return `${path}: got ${actual}, expected ${expected}`;
}

interface Difference {
  readonly name: string;
  readonly actual: string;
  readonly expected: string;
}

/** The entries of `[a, b]` or `{a: 1, b: 2}`, as `show` writes them. */
function entriesOf(text: string): string[] | undefined {
  if (!/^(\[.*\]|\{.*\})$/s.test(text)) return undefined;
  const entries = [''];
  let depth = 0;
  for (const [token] of text.slice(1, -1).matchAll(/"(?:[^"\\]|\\.)*"|, |./gs)) {
    if (token === '[' || token === '{') depth++;
    if (token === ']' || token === '}') depth--;
    if (token === ', ' && depth === 0) entries.push('');
    else entries[entries.length - 1] += token;
  }
  return entries;
}

function differencesOf({ path = '', actual = '', expected = '' }: CheckResult): Difference[] {
  const [name = ''] = path.split(/ after /);
  const [seen = [], wanted = []] = [entriesOf(actual), entriesOf(expected)];
  const names = name.split(/, | and /);
  const isPaired = names.length > 1 && names.length === wanted.length;
  const parts = wanted.flatMap((entry, at): Difference[] => {
    if (seen[at] === undefined || seen[at] === entry) return [];
    const [, key, value = entry] = /^(\w+): (.*)$/s.exec(entry) ?? [];
    const words = key?.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
    const isNamed = words !== undefined && !/\bcodes\b/.test(name);
    return [
      {
        name: isNamed ? words : isPaired ? names[at]! : name,
        actual: seen[at].replace(/^[\w-]+: /, ''),
        expected: value.replace(/^[\w-]+: /, ''),
      },
    ];
  });
  const isAboutParts = isPaired || expected.startsWith('{') || /\bcodes?\b/.test(name);
  return parts.length > 0 && isAboutParts ? parts : [{ name, actual, expected }];
}

const nameOf = (code: string): string => errorName(Number(code)) ?? `error ${code}`;

/** Cases also compare error codes as numbers, under the name of the field or of the request. */
function errorIn({ name, actual, expected }: Difference, { diag, exchange }: CheckResult): Symptom['error'] {
  const [, code] = /^(-?\d+)(?: [A-Z_]+| \(unknown code\))?$/.exec(actual) ?? [];
  if (code === undefined) return undefined;
  if (diag === 'is-error' || diag === 'is-one-of-errors')
    return { actual: nameOf(code), expected: expected.replace(/^one of (\w+)$/, '$1') };
  const { api, error = 'NONE' } = exchange ?? {};
  const isOfRequest =
    api !== undefined && name.startsWith(api) && isErrorName(error) && errorCodes[error] === Number(code);
  if (!(/\b(error|codes?)\b/.test(name) || isOfRequest)) return undefined;
  if (/^(anything but 0|an error)$/.test(expected)) return { actual: nameOf(code), expected: 'an error' };
  return /^-?\d+$/.test(expected) ? { actual: nameOf(code), expected: nameOf(expected) } : undefined;
}

function consequenceOfCodes(
  { actual, expected }: NonNullable<Symptom['error']>,
  check: CheckResult,
): Consequence {
  if (/\bNONE\b/.test(expected)) return 'error';
  if (isSteering(expected, check)) return 'stall';
  if (expected === 'MEMBER_ID_REQUIRED') return 'code';
  return actual === 'NONE' ? 'accepted' : 'code';
}

/** Fields that applications do not act on. They count only under a requirement that is about them. */
const sideFields =
  /timestamp|append time|leader epoch|metadata|throttle|error message|client id|rack|base sequence/;

function consequenceOf(
  subject: string,
  { req, diag, exchange, expected = '', actual = '' }: CheckResult,
): Consequence {
  const { harm = 'other', title = '' } = requirements[req as RequirementId] ?? {};
  if (/^a closed connection|^a rejection|^an? error|^one error/.test(expected) || /is refused/.test(subject))
    return 'accepted';
  if (diag === 'is-answer' || /^\{kind: "(closed|timeout)"/.test(actual)) return 'stall';
  // A consumer fetches again after a part of the records, and takes a null list for an empty one.
  const isPart = subject.startsWith('offsets read') && expected.startsWith(`${actual.slice(0, -1)}, `);
  if (harm === 'other' || isPart || (actual === 'null' && expected.includes('[]'))) return 'detail';
  const isMore = Number(actual) > Number(expected.replace('at most ', ''));
  // More bytes than the limit, or an empty response that comes late.
  if (isMore && /^bytes|^milliseconds with min_bytes 0/.test(subject)) return 'detail';
  // The log has a batch that it should not have.
  if (isMore && subject.startsWith('log end offset')) return harm === 'data' ? 'records' : 'accepted';
  if (isMore && subject.startsWith('earliest offset') && harm === 'data') return 'records';
  if (expected === '"timeout"' || (diag === 'at-least' && subject.startsWith('milliseconds'))) return 'state';
  const [head = ''] = subject.split(/ (?:of|for|at|in|with|that|when|while|before) /);
  const [sideField] = sideFields.exec(head) ?? [];
  if (sideField !== undefined && !/offset|record|value/.test(head))
    return title.toLowerCase().includes(`the ${sideField}`) ? 'state' : 'detail';
  if (
    /^(the |a )?(\w+ ){0,2}(offset|watermark|stable offsets|latest|earliest)\b/.test(subject) &&
    !/\b(values?|records?)\b/.test(head)
  )
    return 'offset';
  if (/\b(records?|values|batches|offsets|aborted)\b/.test(head) && !head.startsWith('bytes'))
    return exchange?.api === 'OffsetFetch' || hasSameValues(actual, expected) ? 'offset' : 'records';
  return harm === 'client' && /milliseconds|bytes|reply/.test(subject) ? 'stall' : 'state';
}

/** Whether the same records are there, and only their offsets differ. */
function hasSameValues(actual: string, expected: string): boolean {
  const withoutOffsets = (text: string): string =>
    text.replace(/\b\w*[oO]ffset: -?\d+|… \(\d+ characters\)/g, '');
  return withoutOffsets(actual) === withoutOffsets(expected);
}

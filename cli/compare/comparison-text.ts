/**
 * Formats the result of `ktck compare`: each difference between the two brokers with its requests, and the
 * totals.
 */
import type { Comparison } from '../../conformance/properties/compare/compare.ts';
import { harms } from '../../conformance/properties/compare/differences.ts';
import type { ReportedDifference } from '../../conformance/properties/compare/reported-differences.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { requirementsNamed } from '../run/named-requirements.ts';

const shownRequests = 5;
const mostRequirements = 2;
/** Errors that have too many causes to point to one requirement. */
const generalErrors = ['INVALID_REQUEST', 'INVALID_CONFIG', 'UNKNOWN_SERVER_ERROR'];

/** Shortens a text to this length, and makes it safe to print. */
const cut = (text: string, length: number): string =>
  harmless(text.length > length ? `${text.slice(0, length)}…` : text);

/**
 * Whether a requirement is about something that a generated request never meets: an ACL, a quota, a remote
 * tier or a lost node.
 */
const isAboutOtherSituation = (id: RequirementId, api: string): boolean =>
  requirements[id].profile !== 'protocol' ||
  requirements[id].trigger === 'node-loss' ||
  (/^(ACL|AUN|QTA|TIR)/.test(id) && !/Acls|Quotas|Scram|Token|Sasl/.test(api));

/** Finds the requirements with a sentence that names the API together with one of the errors or the field. */
export function requirementsAbout({ field, values }: Pick<ReportedDifference, 'field' | 'values'>): string[] {
  const [api = '', ...path] = field.split('.');
  const name = path.at(-1) ?? 'errorCode';
  const errors = values.filter((value) => /^[A-Z]+_[A-Z_]+$/.test(value) && !generalErrors.includes(value));
  // A field with a name of one word, such as `value` or `configs`, is also a word of unrelated sentences.
  const fieldPatterns = /[A-Z]/.test(name) ? [name.replace(/[A-Z]/g, '[ _]$&')] : [];
  const words = /[eE]rrorCode$/.test(name) ? errors : fieldPatterns;
  const names = (sentence: string, word: string): boolean => new RegExp(`\\b${word}\\b`, 'i').test(sentence);
  const found = requirementsNamed(api).filter((id) =>
    requirements[id].text
      .replace(/\s+/g, ' ')
      .split(/(?<=\.) /)
      .some((sentence) => names(sentence, api) && words.some((word) => names(sentence, word))),
  );
  // A word that occurs in many requirements does not tell which one applies.
  if (found.length > mostRequirements) return [];
  return found.filter((id) => !isAboutOtherSituation(id, api)).map((id) => `${id} ${requirements[id].title}`);
}

/** Formats a difference in full: its requests, both values, and related requirements. */
export function differenceText(
  reported: ReportedDifference,
  subjects: readonly string[],
  path: string,
): string {
  const { field, harm, entries, values, messages, sequences, given, requests } = reported;
  const earlier = requests.length - shownRequests;
  const place = entries.filter(Boolean).join(', ');
  return [
    `${field} differs in ${sequences} of the sequences: ${harms[harm]}`,
    ...given.map((state) => `  given  ${state}`),
    ...(earlier > 0 ? [`  sent   ${earlier} earlier requests`] : []),
    ...requests.slice(-shownRequests).map((request) => `  sent   ${cut(request, 400)}`),
    ...(place ? [`  entry  ${cut(place, 200)}`] : []),
    ...subjects.map(
      (subject, at) =>
        `  ${subject}: ${cut(values[at]!, 200)}${messages[at] ? ` (${cut(messages[at], 200)})` : ''}`,
    ),
    ...requirementsAbout(reported).map((requirement) => `  see    ${requirement}`),
    `  steps: ${path}`,
    '',
  ].join('\n');
}

/** Formats a difference as one numbered line. */
export const differenceLine = ({ field, values }: ReportedDifference, index: number): string =>
  `${String(index + 1).padStart(3)}. ${field}: ${values.map((value) => cut(value, 32)).join(' / ')}`;

/** Formats the last lines of a comparison: what was not compared, the counts and the seed. */
export function summaryLines(comparison: Comparison, absentApis: readonly string[], seed: number): string[] {
  const { counts, differences, accepted, unrepeated, gaps, hardlyCompared } = comparison;
  const counted = Object.entries({
    'free choices': counts.free,
    'APIs that a subject lacks': absentApis.length,
    'requests that are not allowed or turned off': counts.declined,
    'requests after the states had diverged': counts.skipped,
    'differences that did not repeat': unrepeated.length,
  }).flatMap(([what, count]) => (count > 0 ? `${what} (${count})` : []));
  const shares = hardlyCompared.map(({ api, compared, sent }) => `${api} (${compared} of ${sent} requests)`);
  const fields = new Set(differences.map(({ field }) => field));
  return [
    ...[...gaps].map((gap) => harmless(gap)),
    ...(comparison.hasUnrepeatedRecords
      ? ['Undecided: fetched records differed once, and not in the repetition.']
      : []),
    ...(shares.length > 0 ? [`Hardly compared: ${shares.join(', ')}.`] : []),
    ...(counted.length > 0 ? [`Only counted: ${counted.join(', ')}.`] : []),
    `Requests compared: ${counts.compared}. Fields that differ: ${fields.size}, and ${accepted.size} accepted. Seed: ${seed}.`,
  ];
}

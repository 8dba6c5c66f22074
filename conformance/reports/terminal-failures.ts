/** The failures of a run on a terminal: the first five in detail, and a list of the first ten. */

import { accountText, shortened } from '../judging/timeline/account.ts';
import { harmless } from '../wire/harmless.ts';
import { type FindingLine, linesOf, testsText } from './finding-text.ts';
import type { Finding } from './findings.ts';
import { colourOf, paint, paragraph, type Screen } from './terminal.ts';
import { verdictText } from './verdict-words.ts';

export const detailed = 5;
const listed = 10;

/** The lines that the detailed failures share, so that a whole run fits in 120. */
const sharedLines = 60;

/**
 * How many lines a text may take, how many events a timeline has, and which texts are left out. The first
 * size that fits is used.
 */
const sizes = [
  { found: 16, rule: 5, other: 3, events: 13, without: [] },
  { found: 4, rule: 3, other: 2, events: 7, without: ['Blocks'] },
  { found: 2, rule: 3, other: 1, events: 5, without: ['Blocks'] },
  { found: 2, rule: 2, other: 1, events: 3, without: ['Blocks', 'Facts', 'Read'] },
] as const;
type Size = (typeof sizes)[number];

/**
 * Returns a name that identifies a finding during the run and at its end, when more tests may have joined it.
 */
export const nameOfFinding = ({ verdict, requirement, title, sample }: Finding): string =>
  `${verdict} ${requirement ?? title}${sample?.isUnreadable ? ' unreadable' : ''}`;

const numberAt = (at: number): string => `${String(at + 1).padStart(2)}) `;

/**
 * Formats findings in detail: the first five, shortened to share the screen, or all of them in full. Those
 * that `isWanted` rejects are left out, and keep their numbers.
 */
export function findingsText(
  findings: readonly Finding[],
  screen: Screen,
  extent: 'first' | 'all' = 'first',
  isWanted: (finding: Finding) => boolean = () => true,
): string {
  const some = extent === 'all' ? findings : findings.slice(0, detailed);
  const share = extent === 'all' ? Infinity : sharedLines / some.length;
  return some
    .map((finding, at) => (isWanted(finding) ? detailedText(finding, numberAt(at), screen, share) : ''))
    .join('');
}

/** Formats a finding in full and without a number, as it is printed during the run. */
export const unnumberedText = (finding: Finding, screen: Screen): string =>
  detailedText(finding, '  ✗ ', screen);

/** Lists the first findings in a line each, and counts the others. */
export function findingList(findings: readonly Finding[], screen: Screen): string {
  const lines = findings.slice(0, listed).map((finding, at) => headOf(finding, numberAt(at), screen, 1));
  const rest = findings.length - lines.length;
  return `${lines.join('')}${rest > 0 ? `    … and ${rest} more in the report\n` : ''}`;
}

/** Formats a finding in the most detailed form that fits into `mostLines`. */
export function detailedText(finding: Finding, lead: string, screen: Screen, mostLines = Infinity): string {
  // A shortened call of a library would lose the mark of its wrong value.
  const usable = finding.call ? sizes.slice(0, 1) : sizes;
  const texts = usable.map((size) => `${headOf(finding, lead, screen, 2)}${bodyOf(finding, screen, size)}`);
  return `${texts.find((text) => text.split('\n').length <= mostLines) ?? texts.at(-1)!}\n`;
}

/** Formats the coloured heading of a finding. */
export function headOf(
  { verdict, requirement, title, cases: [first] }: Finding,
  lead: string,
  screen: Screen,
  lines: number,
): string {
  const kind = verdict === 'fail' ? '' : `${verdictText(verdict, first?.id)}: `;
  // Different crashes can print the same panic.
  const place = verdict === 'crash' && first && first.id !== title ? `${first.id}: ` : '';
  const text = harmless(`${kind}${place}${requirement ? `${requirement} ` : ''}${title}`);
  return paint(screen, colourOf(verdict), paragraph(text, screen, lead, lines));
}

/** Formats the labelled lines of a finding, shortened to `size`. */
function bodyOf(finding: Finding, screen: Screen, size: Size): string {
  const textOf = ({ label, text }: FindingLine): string => {
    const lead = `    ${label.padEnd(10)}`;
    // A wrapped command or path cannot be pasted.
    if (['Rerun', 'Explain', 'Read'].includes(label)) return `${lead}${harmless(text)}\n`;
    const most =
      label === 'Found' ? size.found : ['Rule', 'Why', 'Facts'].includes(label) ? size.rule : size.other;
    // The last output of a node comes as indented lines.
    return paragraph(harmless(text.replace(/\n[ \t]+/g, ' ')), screen, lead, most);
  };
  const { observed, explanation, commands } = linesOf(finding);
  const tests: FindingLine[] = finding.cases.length > 0 ? [{ label: 'Test', text: testsText(finding) }] : [];
  const timeline = finding.timeline ? accountText(shortened(finding.timeline, size.events)) : [];
  return [
    ...observed.map(textOf),
    indentedAccount(timeline.map(harmless)),
    ...[
      ...explanation.filter(({ label }) => !size.without.some((each) => each === label)),
      ...tests,
      ...commands,
    ].map(textOf),
  ].join('');
}

/** Joins the lines of an account, and indents all but the first. */
export const indentedAccount = (lines: readonly string[]): string =>
  lines.map((line, row) => `${row === 0 ? '' : '  '}    ${line}\n`).join('');

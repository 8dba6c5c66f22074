/**
 * Formats findings as text, sorted by file, with a summary line.
 *
 * Shape   plain lines; colours only on request.
 * Units   places are byte ranges [start, end).
 */

import { styleText } from 'node:util';
import { harmless } from '../wire/harmless.ts';
import type { Inspection } from './check-directory.ts';
import { type Finding, folded, type Severity } from './finding.ts';

const colours = { error: 'red', warning: 'yellow', note: 'cyan' } as const;

type Paint = (text: string, style: 'bold' | (typeof colours)[Severity]) => string;

/** The number of findings of each severity. */
export function countBySeverity(findings: readonly Finding[]): Record<Severity, number> {
  const counts = { error: 0, warning: 0, note: 0 };
  for (const { severity } of findings) counts[severity] += 1;
  return counts;
}

export function inspectionText(inspection: Inspection, options: { readonly colour?: boolean } = {}): string {
  const paint: Paint = (text, style) =>
    options.colour ? styleText(style, text, { validateStream: false }) : text;
  const lines: string[] = [];
  for (const { files, findings } of alike(folded(inspection.findings))) {
    const [file = ''] = files;
    if (lines.length > 0) lines.push('');
    const more = files.length > 1 ? ` and ${files.length - 1} more, to ${files.at(-1)}` : '';
    lines.push(paint(harmless(`${file === '' ? '(the directory)' : file}${more}`), 'bold'));
    for (const finding of findings) lines.push(...findingLines(finding, paint));
  }
  if (lines.length > 0) lines.push('');
  lines.push(verdictLine(inspection));
  return `${lines.join('\n')}\n`;
}

interface Group {
  readonly files: string[];
  readonly findings: readonly Finding[];
}

/** Groups the findings by file. Adjacent files with the same single finding are grouped. */
function alike(findings: readonly Finding[]): Group[] {
  const groups: { files: string[]; findings: Finding[] }[] = [];
  for (const finding of findings) {
    const last = groups.at(-1);
    if (last?.files.at(-1) === finding.file && last.files.length === 1) last.findings.push(finding);
    else groups.push({ files: [finding.file], findings: [finding] });
  }
  const folded: Group[] = [];
  for (const group of groups) {
    const last = folded.at(-1);
    if (last && hasSameFinding(last, group)) last.files.push(...group.files);
    else folded.push(group);
  }
  return folded;
}

const folderOf = (file: string | undefined): string => file?.slice(0, file.lastIndexOf('/') + 1) ?? '';

function hasSameFinding(one: Group, other: Group): boolean {
  const [left, right] = [one.findings[0], other.findings[0]];
  const isAlone =
    one.findings.length === 1 &&
    other.findings.length === 1 &&
    left?.start === undefined &&
    right?.start === undefined;
  return isAlone && left?.message === right?.message && folderOf(left?.file) === folderOf(right?.file);
}

function findingLines(finding: Finding, paint: Paint): string[] {
  const { severity, requirement, start, end, message, expected, actual } = finding;
  const place = start === undefined ? '' : `${start}..${end}`;
  const first = `  ${paint(severity.padEnd(7), colours[severity])}  ${requirement.padEnd(8)}  ${place.padStart(17)}  ${harmless(message)}`;
  const compared = [
    ...(expected === undefined ? [] : [`expected ${expected}`]),
    ...(actual === undefined ? [] : [`found ${actual}`]),
  ].join(', ');
  return compared === '' ? [first] : [first, `${' '.repeat(40)}${harmless(compared)}`];
}

const plural = (count: number, word: string): string => `${count} ${count === 1 ? word : `${word}s`}`;

export function verdictLine({ findings, leftOut, partitions, logDirectories, remote }: Inspection): string {
  const { error, warning, note } = countBySeverity(folded(findings));
  const where = logDirectories.length > 1 ? ` in ${logDirectories.length} log directories` : '';
  const hidden = leftOut > 0 ? ` Further ${plural(leftOut, 'finding')} of the same files are not shown.` : '';
  const unchecked = remote?.uncheckedPartitions
    ? ` The remote objects of ${plural(remote.uncheckedPartitions, 'partition')} were not checked: name their directory with --remote.`
    : '';
  const unfinished = [...new Set(findings.flatMap((finding) => finding.unchecked ?? []))];
  const rest = `${hidden}${unchecked}${unfinished.length > 0 ? ` Not checked: ${unfinished.join('; ')}.` : ''}`;
  const segments = remote && unchecked === '' ? `, ${plural(remote.segments, 'remote segment')}` : '';
  const looked = `${plural(partitions, 'partition')}${where}${segments}`;
  const answer = findings.some(({ isUndecided }) => isUndecided) ? 'Undecided' : 'Sound';
  if (error + warning === 0) return `${answer}: ${looked}, ${plural(note, 'note')}.${rest}`;
  return `Not sound: ${looked}, ${plural(error, 'error')}, ${plural(warning, 'warning')}, ${plural(note, 'note')}.${rest}`;
}

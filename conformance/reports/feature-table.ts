/**
 * The features of a run on a terminal: a line for each one with a result, and one line for each kind of
 * skipped ones.
 */

import type { FeatureId } from '../../spec/features/index.ts';
import { grouped } from '../driver/grouped.ts';
import type { Report } from '../result.ts';
import { assess, type FeatureResult } from '../verdict/assessment.ts';
import { harmless } from '../wire/harmless.ts';
import { counted, someOf } from './phrases.ts';
import { paint, paragraph, type Screen } from './terminal.ts';
import { resultText } from './verdict-words.ts';

/** For the reference these come first. */
export const coreMechanisms: readonly FeatureId[] = [
  'membership',
  'fencing',
  'leader-and-isr',
  'replication',
  'requests',
  'storage',
  'indexing',
  'compaction',
];

export function featureTable(report: Report, screen: Screen): string {
  const results = assess(report).features;
  const isReference = /^(builtin:reference|reference-process)/.test(report.header.subject.address);
  const core = coreMechanisms.flatMap((id) =>
    results.filter(({ feature }) => isReference && feature?.id === id),
  );
  // Cases of other features can decide some requirements of a skipped one.
  const hasLine = ({ state, isUnmetClaim, met, warned }: FeatureResult): boolean =>
    ['failing', 'partial', 'conforming'].includes(state) || isUnmetClaim || met + warned > 0;
  const shown = [...new Set([...core, ...results])].filter(hasLine);
  const width = Math.max(...shown.map(({ title }) => title.length));
  const skipped = results.filter((each) => each.isSelected && !hasLine(each));
  const notRun = results.filter((each) => !each.isSelected && !hasLine(each)).map(({ title }) => title);
  return [
    ...shown.map((result) => featureLine(result, width, screen)),
    ...[...grouped(skipped, ({ state }) => state)].map(([state, own]) => {
      const names = own.length === 1 ? nameWithReason(own[0]!) : own.map(({ title }) => title).join(', ');
      return paint(screen, 'grey', paragraph(harmless(names), screen, `  - skipped, ${state}: `));
    }),
    notRun.length > 0 ? paint(screen, 'grey', paragraph(someOf(notRun), screen, '  - not run: ')) : '',
  ].join('');
}

const nameWithReason = ({ title, reason }: FeatureResult): string =>
  reason ? `${title} (${reason})` : title;

export function featureLine(result: FeatureResult, width: number, screen: Screen): string {
  const { title, state, met, warned, untested, failed, known, isUnmetClaim } = result;
  const colour = isUnmetClaim || failed > known ? 'red' : state === 'conforming' ? 'green' : 'yellow';
  const mark = state === 'conforming' ? '✓' : state === 'failing' || isUnmetClaim ? '✗' : '~';
  const parts = [
    `${String(met).padStart(3)} ${met === 1 ? 'requirement' : 'requirements'} met`,
    ...(warned > 0 ? [counted(warned, 'warning')] : []),
    ...(state === 'conforming' && untested > 0 ? [`${untested} not tested`] : []),
    ...(state === 'conforming' ? [] : [harmless(resultText(result))]),
  ];
  return `  ${paint(screen, colour, mark)} ${title.padEnd(width)}  ${parts.join(', ')}\n`;
}

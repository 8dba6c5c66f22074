/**
 * Prints the features of a run on a terminal, for `--verbose` and `npm start`. Each one with a result gets a
 * line, and the skipped ones share a line for each reason. The *core mechanisms* are features such as
 * replication and storage, which are also tested with faults.
 */

import type { Report } from '../judging/report.ts';
import type { FeatureResult } from '../judging/verdict/assessment.ts';
import { coreMechanisms } from '../judging/verdict/core-faults.ts';
import { harmless } from '../wire/harmless.ts';
import { assessmentOfReport } from './derived-facts.ts';
import { hasEvidence, passedFaultsText, resultText } from './feature-text.ts';
import { counted, someOf } from './phrases.ts';
import { paint, paragraph, type Screen } from './terminal.ts';

const isCore = ({ feature }: FeatureResult): boolean => !!feature && coreMechanisms.includes(feature.id);

/** Puts the core mechanisms before the other features. */
function coreFirst(features: readonly FeatureResult[]): FeatureResult[] {
  const core = coreMechanisms.flatMap((id) => features.filter(({ feature }) => feature?.id === id));
  return [...new Set([...core, ...features])];
}

/**
 * Returns the lines of all features. The core mechanisms come first, each with the faults that it has met.
 */
export function featureTable(report: Report, screen: Screen): string {
  const results = coreFirst(assessmentOfReport(report).features);

  const shown = results.filter(hasLine);
  const width = Math.max(...shown.map(({ title }) => title.length));
  const rest = results.filter((each) => !hasLine(each));
  const leftOut = rest.filter(({ isLeftOut }) => isLeftOut);
  const skipped = rest.filter((each) => each.isSelected && !leftOut.includes(each));
  const notRun = rest.filter((each) => !each.isSelected && !leftOut.includes(each));

  const grey = (lead: string, text: string): string =>
    text && paint(screen, 'grey', paragraph(harmless(text), screen, lead));
  const titlesOf = (some: readonly FeatureResult[]): string[] => some.map(({ title }) => title);
  return [
    ...shown.map(
      (result) => featureLine(result, width, screen) + grey(' '.repeat(width + 6), faultsText(result)),
    ),
    ...[...Map.groupBy(skipped, ({ state }) => state)].map(([state, own]) =>
      grey(`  - skipped, ${state}: `, own.length === 1 ? nameWithReason(own[0]!) : titlesOf(own).join(', ')),
    ),
    grey(`  - left out by ${report.summary.leftOut?.reason}: `, titlesOf(leftOut).join(', ')),
    grey('  - not run: ', notRun.length > 0 ? someOf(titlesOf(notRun)) : ''),
  ].join('');
}

/**
 * Whether the feature gets a line of its own. Cases of other features can decide some of its requirements.
 */
function hasLine(result: FeatureResult): boolean {
  const { state, isUnmetClaim, isSelected } = result;
  if (['failing', 'partial', 'conforming'].includes(state)) return true;
  return isUnmetClaim || hasEvidence(result) || (isCore(result) && isSelected);
}

/** Says which faults a feature has met, or why it has met none. */
function faultsText(result: FeatureResult): string {
  const { faults, state, isAbsent, isLeftOut, isSelected } = result;
  const isUntested = !isSelected || (state === 'not tested' && !isLeftOut);
  if (faults.length === 0 || isAbsent || (isUntested && !passedFaultsText(result))) return '';

  const injected = faults.filter((fault) => fault.state !== 'not run' && fault.state !== 'skipped');
  const names = injected.map((fault) =>
    fault.state === 'passed' ? fault.name : `${fault.name} (not passed)`,
  );
  if (injected.length > 0) return `faults: ${names.join(', ')}`;

  const open = faults.filter((fault) => fault.state === 'not run');
  if (!open[0]) return `faults skipped: ${faults.at(-1)!.reason}`;
  return `faults left out by ${open[0].reason ?? 'the selection'}: ${open.map(({ name }) => name).join(', ')}`;
}

const nameWithReason = ({ title, reason }: FeatureResult): string =>
  reason ? `${title} (${reason})` : title;

/** Formats the result of a feature as one coloured line for the terminal. */
export function featureLine(result: FeatureResult, width: number, screen: Screen): string {
  const { title, state, met, warned, untested, failed, known, isUnmetClaim } = result;
  const colour = isUnmetClaim || failed > known ? 'red' : state === 'conforming' ? 'green' : 'yellow';
  const mark = state === 'conforming' ? '✓' : state === 'failing' || isUnmetClaim ? '✗' : '~';
  const faults = passedFaultsText(result);
  const parts = [
    ...(faults ? [faults] : []),
    ...(met > 0 || !faults ? [`${counted(met, 'requirement')} met`] : []),
    ...(warned > 0 ? [counted(warned, 'warning')] : []),
    ...(state === 'conforming' && untested > 0 ? [`${untested} not tested`] : []),
    ...(state === 'conforming' ? [] : [harmless(resultText(result))]),
  ];
  return `  ${paint(screen, colour, mark)} ${title.padEnd(width)}  ${parts.join(', ')}\n`;
}

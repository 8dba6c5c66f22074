/** The differences between two reports for the terminal, grouped by requirement. */
import { type RequirementId, requirementIds, requirements } from '../../../spec/requirements/index.ts';
import { grouped } from '../../driver/grouped.ts';
import { progressLines, progressText } from '../../judging/diagnosis/named-checks.ts';
import { runCommand } from '../../runner/command-line.ts';
import { harmless } from '../../wire/harmless.ts';
import { fixedAndNewLines } from '../fixed-and-new.ts';
import { someOf } from '../phrases.ts';
import type { Difference, DifferenceKind, Differences, LoneCase } from './differences.ts';

const countedKinds: Partial<Record<DifferenceKind, string>> = {
  new: 'new',
  changed: 'with a changed cause',
  gone: 'gone',
  better: 'partly fixed',
  uncovered: 'uncovered by a fix',
  undecided: 'undecided',
  intermittent: 'intermittent',
  unconfirmed: 'unconfirmed',
};
const alwaysCounted = 3;

/** Formats the output of `ktck diff`. `paths` are the names of the two reports. */
export function differencesText(differences: Differences, paths: readonly [string, string]): string {
  const { notes, failures, progress, onlyOld, onlyNew } = differences;
  const ofKind = (kind: DifferenceKind): Difference[] => failures.filter((each) => each.kind === kind);
  const counts = Object.entries(countedKinds)
    .map(([kind, words]) => [ofKind(kind as DifferenceKind).length, words] as const)
    .filter(([count], at) => count > 0 || at < alwaysCounted);
  const undecided = [
    ...ofKind('undecided').map(({ requirement, note }) => ({ requirement, cause: note })),
    ...onlyOld.filter(({ cause }) => cause !== undefined),
  ];
  const openLosses = failures.filter(({ isLoss, kind }) => isLoss && kind !== 'gone' && kind !== 'new');
  // A narrower run would list every other failure.
  const listed = failures.filter(({ kind, now }) => kind !== 'undecided' || now !== undefined);
  const ids: readonly string[] = requirementIds;
  listed.sort((a, b) => ids.indexOf(a.requirement) - ids.indexOf(b.requirement));
  return [
    ...fixedAndNewLines(differences, ofKind('new'), undecided),
    ...(openLosses.length > 0
      ? [
          `Lost records that are not shown to be fixed: ${someOf([...new Set(openLosses.map((each) => each.requirement))], 10)}`,
        ]
      : []),
    ...(ofKind('unconfirmed').length + differences.unconfirmed.length > 0
      ? [`Repeat their cases: ${runCommand(['verify', '--report', paths[0]])}`]
      : []),
    ...progressLines(progress),
    ...notes.map((note) => `${note}.`),
    `Failures: ${counts.map(([count, words]) => `${count} ${words}`).join(', ')}`,
    ...[...grouped(listed, headingOf)].flatMap(([heading, own]) => [heading, ...linesOf(own)]),
    ...onlyIn(paths[0], onlyOld),
    ...onlyIn(paths[1], onlyNew),
    '',
  ].join('\n');
}

/** Returns the heading above a difference: its requirement, or why the case ended early. */
const headingOf = ({ requirement, cause }: Difference): string =>
  cause === undefined
    ? `${requirement} ${requirements[requirement as RequirementId]?.title ?? 'is not in this version of ktck'}`
    : harmless(`Ended before a check: ${cause}`);

/** Formats the differences as lines. Cases that differ in the same way share one. */
function linesOf(failures: readonly Difference[]): string[] {
  const groups = new Map<string, string[]>();
  for (const difference of failures) {
    const { kind, case: name, note } = difference;
    const how = `${howText(difference)}${note && kind !== 'undecided' ? ` (${note})` : ''}`;
    const head = `  ${kind.padEnd(9)} ${harmless(how)}: `;
    groups.set(head, [...(groups.get(head) ?? []), name]);
  }
  return [...groups].map(([head, names]) => `${head}${someOf(names)}`);
}

/** Says how a failure has changed between the two runs. */
function howText({ kind, requirement, before, now, progress, broken }: Difference): string {
  const labels = (names: readonly string[]): string =>
    someOf(
      names.map((name) => `"${name.slice(requirement.length + 1)}"`),
      2,
    );
  if (broken) return `${labels(broken)} held before`;
  if (kind === 'better' && progress) return `${progressText(progress)} (${labels(progress.hold)})`;
  return before && now ? `now ${now}, before ${before}` : (now ?? before ?? '');
}

/** Names the cases that have a result only in the report at `path`. */
function onlyIn(path: string, cases: readonly LoneCase[]): string[] {
  if (cases.length === 0) return [];
  const names = someOf(
    cases.map((each) => each.case),
    2,
  );
  return [
    `${cases.length === 1 ? '1 case has' : `${cases.length} cases have`} a result only in ${path}: ${names}`,
  ];
}

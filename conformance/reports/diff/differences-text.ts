/** The differences between two reports for the terminal, grouped by requirement. */
import { type RequirementId, requirementIds, requirements } from '../../../spec/requirements/index.ts';
import { harmless } from '../../wire/harmless.ts';
import { progressLines, progressText } from '../baseline/named-checks.ts';
import { someOf } from '../finding-text.ts';
import { fixedAndNewLines } from '../fixed-and-new.ts';
import type { Difference, DifferenceKind, Differences, LoneCase } from './differences.ts';

/** `paths` are the names of the two reports. */
export function differencesText(
  { notes, fixed, failures, progress, onlyOld, onlyNew }: Differences,
  paths: readonly [string, string],
): string {
  const count = (kind: DifferenceKind): number => failures.filter((each) => each.kind === kind).length;
  const undecided = count('undecided');
  const counts = [
    `${count('new')} new`,
    `${count('changed')} with a changed cause`,
    `${count('gone')} gone`,
    ...(count('better') > 0 ? [`${count('better')} partly fixed`] : []),
    ...(count('uncovered') > 0 ? [`${count('uncovered')} uncovered by a fix`] : []),
    ...(undecided > 0 ? [`${undecided} undecided`] : []),
  ];
  const ids: readonly string[] = requirementIds;
  const decided = failures.filter(({ kind }) => kind !== 'undecided');
  const added = decided.filter(({ kind }) => kind === 'new').map(({ requirement }) => requirement);
  const broken = [...new Set(decided.map(({ requirement }) => requirement))];
  broken.sort((a, b) => ids.indexOf(a) - ids.indexOf(b));
  return [
    ...fixedAndNewLines(fixed, added),
    ...progressLines(progress),
    ...notes.map((note) => `${note}.`),
    `Failures: ${counts.join(', ')}`,
    ...broken.flatMap((id) => [
      `${id} ${requirements[id as RequirementId]?.title ?? 'is not in this version of ktck'}`,
      ...linesOf(decided.filter(({ requirement }) => requirement === id)),
    ]),
    ...onlyIn(paths[0], onlyOld),
    ...onlyIn(paths[1], onlyNew),
    '',
  ].join('\n');
}

/** Cases that differ in the same way share a line. */
function linesOf(failures: readonly Difference[]): string[] {
  const groups = new Map<string, string[]>();
  for (const difference of failures) {
    const { kind, case: name } = difference;
    const head = `  ${kind.padEnd(10)}${harmless(howText(difference))}: `;
    groups.set(head, [...(groups.get(head) ?? []), name]);
  }
  return [...groups].map(([head, names]) => `${head}${someOf(names)}`);
}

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

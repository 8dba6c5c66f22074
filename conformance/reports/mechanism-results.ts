/**
 * The result of a library, by the mechanisms that it offers. A library has only some functions of a feature
 * of Kafka, so its result names no feature.
 */
import { libraryMechanisms, operationsOf } from '../driver/library/mechanisms.ts';
import type { Report } from '../judging/report.ts';
import type { CaseResult } from '../judging/result.ts';
import { type Assessment, assess } from '../judging/verdict/assessment.ts';
import { isSkipped } from '../judging/verdict/first-tests.ts';
import { caseIndex } from '../runner/case-index.ts';
import { counted } from './phrases.ts';
import { paint, paragraph, type Screen } from './terminal.ts';
import { outcomeOf } from './verdict-words.ts';

export interface MechanismResult {
  readonly title: string;
  /** The operations of the mechanism that the library offers. */
  readonly operations: readonly string[];
  /** The requirements of its cases, each with the state that these cases give it. */
  readonly requirements: Assessment['requirements'];
  readonly state: 'passed' | 'partial' | 'failing' | 'not run';
  /** For example `3 of 4 requirements met, 1 failed`. */
  readonly text: string;
}

export const isOfLibrary = ({ header }: Report): boolean => header.subject.kind === 'library';

/** Returns the titles of the offered mechanisms that a case uses. */
function titlesOf({ caseId }: CaseResult, offered: readonly string[]): string[] {
  const { operations = [], anyOperations = [] } = caseIndex.libraries.find(({ id }) => id === caseId) ?? {};
  if (!operations.every((name) => offered.includes(name))) return [];
  const used = [...operations, ...anyOperations].filter((name) => offered.includes(name));
  return libraryMechanisms
    .filter((mechanism) => operationsOf(mechanism).some((name) => used.includes(name)))
    .map(({ title }) => title);
}

/** Summarises the results of a library's cases for one mechanism. */
function resultOf(
  title: string,
  operations: readonly string[],
  cases: readonly CaseResult[],
  { header }: Report,
): MechanismResult {
  if (cases.length === 0) return { title, operations, requirements: [], state: 'not run', text: 'not run' };

  // A model also names the requirements of operations that the library lacks.
  const named = new Set(
    cases.flatMap(({ isDrawn, reqs, checks }) => (isDrawn ? checks.map(({ req }) => req) : reqs)),
  );
  const requirements = assess({ header, cases }).requirements.filter(
    ({ id, state }) => state.startsWith('covered') || (named.has(id) && state !== 'excluded'),
  );
  const [met, failed, warned] = ['covered-pass', 'covered-fail', 'covered-warn'].map(
    (wanted) => requirements.filter(({ state }) => state === wanted).length,
  ) as [number, number, number];
  const open = requirements.length - met - failed - warned;
  const skipped = cases.filter(isSkipped).length;
  const undecided = cases.filter(
    (result) => result.verdict !== 'fail' && ['failed', 'inconclusive'].includes(outcomeOf(result)),
  ).length;

  const parts = [
    `${met} of ${counted(requirements.length, 'requirement')} met`,
    failed > 0 && `${failed} failed`,
    warned > 0 && counted(warned, 'warning'),
    open > 0 && `${open} undecided`,
    skipped > 0 && `${counted(skipped, 'test')} skipped`,
    undecided > 0 && `${counted(undecided, 'test')} without a result`,
  ];
  const isWhole = met > 0 && open + skipped + undecided === 0;
  const state = failed > 0 ? 'failing' : isWhole ? 'passed' : 'partial';
  return { title, operations, requirements, state, text: parts.filter(Boolean).join(', ') };
}

/** Returns a result for each offered mechanism, and for the cases that belong to no single one. */
export function mechanismResults(report: Report): MechanismResult[] {
  const offered: readonly string[] = report.header.subject.claims.capabilities;
  const casesWith = (fits: (titles: readonly string[]) => boolean): CaseResult[] =>
    report.cases.filter((result) => fits(titlesOf(result, offered)));

  const single = libraryMechanisms.flatMap((mechanism) => {
    const operations = operationsOf(mechanism).filter((name) => offered.includes(name));
    const cases = casesWith((titles) => titles.length === 1 && titles[0] === mechanism.title);
    return operations.length > 0 ? resultOf(mechanism.title, operations, cases, report) : [];
  });
  const others = Object.entries({
    'Mechanisms together': casesWith(({ length }) => length > 1),
    'Other cases': casesWith(({ length }) => length === 0).filter((result) => !isSkipped(result)),
  });
  return [
    ...single,
    ...others.flatMap(([title, cases]) => (cases.length > 0 ? resultOf(title, [], cases, report) : [])),
  ];
}

const marks = { passed: ['green', '✓'], partial: ['yellow', '~'], failing: ['red', '✗'] } as const;

/** The mechanisms of a library on a terminal, each with its result and the operations that it offers. */
export function mechanismTable(report: Report, screen: Screen): string {
  const all = mechanismResults(report);
  const results = all.filter(({ state }) => state !== 'not run');
  const notRun = all.filter(({ state }) => state === 'not run').map(({ title }) => title);
  const width = Math.max(...results.map(({ title }) => title.length));
  const lines = results.map(({ title, operations, state, text }) => {
    const [colour, mark] = marks[state as keyof typeof marks];
    const names =
      operations.length > 0 ? paint(screen, 'grey', paragraph(operations.join(', '), screen, '      ')) : '';
    return `  ${paint(screen, colour, mark)} ${title.padEnd(width)}  ${text}\n${names}`;
  });
  const rest =
    notRun.length > 0 ? paint(screen, 'grey', paragraph(notRun.join(', '), screen, '  - not run: ')) : '';
  return `${lines.join('')}${rest}`;
}

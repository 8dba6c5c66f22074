/**
 * Writes and reads what each case has contributed to the committed verdicts of a product, so that a run of
 * the changed cases can renew them. A *first test* is the case that shows that a feature exists.
 *
 * Shape   one line for each case: its digest, the day and commit of its run, the counts of its verdicts, and
 *         its requirements with their states unless `covered-pass`. For example
 *         `3fa81c07d2e4 2026-12-26 0123abcd pass=7 warn=1; PRD-001 PRD-002=covered-warn`.
 *         The digest `-` says that the case has to run again. A third part has `partial` for a case that did
 *         not run in full, `codes` for one that has failed only on wrong error codes, and `detail` for a
 *         first test that violates its requirement although the feature works. A fourth part has the
 *         requirements that have held without a fault that they speak of, as in `ACK-002=clean-stop,kill`.
 */
import { features } from '../../../spec/features/index.ts';
import type { Fault } from '../../../spec/requirements/faults.ts';
import { type Assessment, assess } from '../../judging/verdict/assessment.ts';
import { type CaseOutcome, hasOnly } from '../../judging/verdict/case-outcomes.ts';

export interface CaseOrigin {
  readonly digest: string;
  readonly date: string;
  readonly commit: string;
}

export type CaseVerdicts = CaseOrigin & CaseOutcome;

export const noDigest = '-';
const usualState = 'covered-pass';

const onlyFailsAsFirstTest = (caseId: string | undefined, outcome: CaseOutcome): boolean =>
  hasOnly(outcome, 'fail', 'inapplicable', 'untestable') &&
  features.some(
    ({ firstTest: test }) =>
      test && test.case === caseId && outcome.states[test.requirement] === 'covered-fail',
  );

export function caseLine(verdicts: CaseVerdicts, caseId?: string): string {
  const { digest, date, commit, counts, states: own, isPartial, breaksFeature } = verdicts;
  const isDetail = !breaksFeature && onlyFailsAsFirstTest(caseId, verdicts);
  const marks = `${isPartial ? ' partial' : ''}${verdicts.hasOnlyWrongCodes ? ' codes' : ''}${isDetail ? ' detail' : ''}`;
  const words = (values: object): string =>
    Object.entries(values)
      .map(([name, value]) => (value === usualState ? name : `${name}=${value}`))
      .sort()
      .join(' ');
  const untested = words(verdicts.untested ?? {});
  const rest = untested ? `;${marks}; ${untested}` : marks && `;${marks}`;
  return `${digest} ${date} ${commit} ${words(counts)}; ${words(own)}${rest}`;
}

export function parseCaseLine(line: string): CaseVerdicts {
  const [[digest = noDigest, date = '', commit = '', ...counts] = [], own = [], , untested = []] = line
    .split(';')
    .map((part) => part.match(/\S+/g) ?? []);
  const pairs = (words: readonly string[]): string[][] => words.map((word) => word.split('='));
  return {
    digest,
    date,
    commit,
    counts: Object.fromEntries(pairs(counts).map(([name, count]) => [name, Number(count)])),
    states: Object.fromEntries(pairs(own).map(([id, state = usualState]) => [id, state])),
    ...(untested.length > 0 && {
      untested: Object.fromEntries(
        pairs(untested).map(([id, faults]) => [id, faults!.split(',') as Fault[]]),
      ),
    }),
  };
}

/** The state of each requirement by today's rule, whenever the cases have run. */
export function requirementsOfLines(lines: Readonly<Record<string, string>>): Assessment['requirements'] {
  const outcomes = Object.entries(lines).map(([id, line]): [string, CaseOutcome] => {
    const outcome = parseCaseLine(line);
    const marks = line.split(';')[2] ?? '';
    const breaksFeature = !marks.includes('detail') && onlyFailsAsFirstTest(id, outcome);
    const hasOnlyWrongCodes = marks.includes('codes');
    return [id, { ...outcome, isPartial: marks.includes('partial'), breaksFeature, hasOnlyWrongCodes }];
  });
  return assess({ cases: [], outcomes: new Map(outcomes) }).requirements;
}

/** Returns the states of the requirements on brokers, by id. */
export const statesOfLines = (lines: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(
    requirementsOfLines(lines)
      .filter(({ profile }) => profile !== 'client')
      .map(({ id, state }) => [id, state]),
  );

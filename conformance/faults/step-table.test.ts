import { expect, test } from 'vitest';
import { coreFaults } from '../judging/verdict/core-faults.ts';
import { loadSuite } from '../runner/suite.ts';
import { questions } from './question-table.ts';
import { firstSteps, questionsOfEveryStep, type SituationStep, stepSequences } from './step-table.ts';

const nameOf = ({ caseId, situation }: Pick<SituationStep, 'caseId'> & { situation?: unknown }): string =>
  `${caseId} ${situation}`;

test('each test of situations/* is one step', async () => {
  const cases = (await loadSuite()).filter(({ id }) => id.startsWith('situations/'));
  const tests = cases.flatMap(({ id: caseId, axes }) =>
    (axes!.situation as string[]).map((situation) => nameOf({ caseId, situation })),
  );
  expect(stepSequences.flat().map(nameOf).sort()).toEqual(tests.sort());
});

test('the first steps have the situations of all core faults', () => {
  const ofCore = coreFaults.filter(({ situation }) => situation !== undefined).map(nameOf);
  expect(firstSteps.map(nameOf)).toEqual(expect.arrayContaining(ofCore));
});

test('the first steps ask every question, also without the step that needs a cut', () => {
  const named = (steps: readonly SituationStep[]): string[] =>
    [...new Set([...questionsOfEveryStep, ...steps.flatMap((step) => step.questions)])]
      .filter((name) => name !== 'all')
      .sort();
  expect(named(firstSteps)).toEqual(Object.keys(questions).sort());
  expect(named(stepSequences.flat())).toEqual(Object.keys(questions).sort());
});

test('the first steps cover the pairs of a victim with a fault, and with a time of return', () => {
  const victimsOf = (holds: (step: SituationStep) => boolean): unknown[] =>
    [...new Set(firstSteps.filter(holds).map(({ isController }) => isController))].sort();

  for (const fault of ['kill', 'stop', 'pause', 'cut', 'power'])
    expect(
      victimsOf((step) => step.fault === fault),
      fault,
    ).toEqual([false, true]);
  for (const returns of ['at once', 'after its session', 'after the recovery'])
    expect(
      victimsOf((step) => step.returns === returns),
      returns,
    ).toEqual([false, true]);
  expect(victimsOf(({ fault }) => fault === 'wipe')).toEqual([false]);
});

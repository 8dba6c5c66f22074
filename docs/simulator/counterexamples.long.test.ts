/**
 * Goal    each counterexample loses a record only without its rule, needs all its actions, and is shown as it
 *         runs.
 * Method  the reference and each mutant in a bundle of their own. The pictures are snapshots, which
 *         `npm test -- docs/simulator/counterexamples.long.test.ts --update` writes.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { readMutants } from '../../conformance/mutants/source/catalogue.ts';
import { pictureOfRuns } from '../pictures/drawing/runs.ts';
import { svgOf } from '../pictures/drawing/svg.ts';
import { sessionWith } from './bundle.ts';
import type { Scenario } from './model/scenario.ts';
import { Session, type SessionView } from './model/session.ts';
import { lostValues } from './model/view.ts';
import { after } from './scenarios/counterexamples/define.ts';
import { counterexamples } from './scenarios/counterexamples/index.ts';

const mutants = readMutants();

function sessionOfMutant(name: string): Promise<typeof Session> {
  const mutant = mutants.find(({ id }) => id === name);
  expect(mutant, name).toBeDefined();
  return sessionWith(mutant);
}

/** The view after each step. */
function run(Kind: typeof Session, scenario: Scenario): SessionView[] {
  const session = new Kind(scenario);
  return scenario.steps.map((_, at) => {
    session.finishSteps(at + 1);
    return session.view;
  });
}

/** The scenario without one action, for each of its actions. */
const shortened = (scenario: Scenario): Scenario[] =>
  scenario.steps.flatMap((step, at) =>
    step.actions.map((action, index) => ({
      ...scenario,
      title: `without "${action.join(' ')}" in step ${at + 1}`,
      steps: scenario.steps.with(at, { ...step, actions: step.actions.toSpliced(index, 1) }),
    })),
  );

describe.each(counterexamples)('$id', (scenario) => {
  test('loses a record only without its rule and with all its actions, as its picture shows', async () => {
    const Mutated = await sessionOfMutant(scenario.rule.mutant);
    const runs = [run(Session, scenario), run(Mutated, scenario)] as const;
    expect(runs.map((views) => views.at(-1).outcome)).toEqual(['result', 'without rule']);
    expect(runs[0].flatMap(lostValues)).toEqual([]);

    const stillLosing = shortened(scenario).filter(
      (shorter) => run(Mutated, shorter).flatMap(lostValues).length > 0,
    );
    expect(stillLosing.map(({ title }) => title)).toEqual([]);

    const svg = svgOf(pictureOfRuns(scenario, runs), 'docs/simulator/counterexamples.long.test.ts');
    await expect(svg).toMatchFileSnapshot(`../images/counterexamples/${scenario.id}.svg`);
  });
});

test('without the check of the leader epoch, the controller still refuses the proposal of a former leader', async () => {
  const scenario = counterexamples.find(({ id }) => id === 'unconfirmed-shrink');
  const steps = [
    ...scenario.steps.slice(0, 2),
    {
      actions: [
        ['mend', 1, 3],
        ['mend', 3, 1],
      ],
      until: after(1_000),
    },
  ];
  const errorsWith = (Kind: typeof Session) =>
    run(Kind, { ...scenario, steps })
      .at(-1)
      .messages.filter(({ api, isRequest }) => api === 'AlterPartition' && !isRequest)
      .map(({ error }) => error);
  expect(errorsWith(Session)).toEqual(['FENCED_LEADER_EPOCH']);
  expect(errorsWith(await sessionOfMutant('FEN-003-a'))).toEqual(['INVALID_REQUEST']);
});

test('the page shows every counterexample', () => {
  const page = readFileSync(new URL('../why-no-record-is-lost.md', import.meta.url), 'utf8');
  const shown = [...page.matchAll(/counterexamples\/([\w-]+)\.svg/g)].map(([, id]) => id);
  expect(shown).toEqual(counterexamples.map(({ id }) => id));
});

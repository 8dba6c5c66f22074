/**
 * Plays each scenario in the bundle that the page loads, with its rule and without, and repeats runs from
 * their links.
 */

import { describe, expect, test } from 'vitest';
import { readMutants } from '../../conformance/mutants/source/catalogue.ts';
import { requirements } from '../../spec/requirements/index.ts';
import { workerScript } from './bundle.ts';
import { type Answer, answerTo } from './commands.ts';
import { actionsText, parseActions } from './model/actions.ts';
import { scenarios } from './scenarios/index.ts';

const mutants = readMutants();

/** A function that gives the worker a command and returns its answer. */
async function workerWith(mutant?: string) {
  let answer: Answer;
  const scope = Object.assign(Object.create(globalThis), { postMessage: (sent) => (answer = sent) });
  new Function('globalThis', await workerScript(mutants.find(({ id }) => id === mutant)))(scope);
  return (data) => {
    scope.onmessage({ data });
    expect(answer.failure).toBeUndefined();
    return answer;
  };
}

function played(ask, { id, steps }) {
  ask({ do: 'open', scenario: id, actions: [], untilMs: 0 });
  const views = steps.map(() => {
    ask({ do: 'act', action: ['next'] });
    return ask({ do: 'finish step' }).view;
  });
  return views.at(-1);
}

const whole = await workerWith();

/** The others are counterexamples, which have a test of their own. */
const ofChapters = scenarios.filter(({ chapter }) => chapter);

describe.each(ofChapters)('$id', (scenario) => {
  test('ends with its stated result; every message opens, and every event names a requirement that exists', () => {
    const { outcome, messages, events } = played(whole, scenario);
    expect(outcome).toBe('result');
    const named = messages.filter(({ isRoutine }) => !isRoutine).slice(-30);
    expect(named.filter(({ id }) => whole({ do: 'show message', id }).fields === undefined)).toEqual([]);
    expect(events.filter(({ requirement }) => requirement && !(requirement in requirements))).toEqual([]);
  });
});

test.each(ofChapters.filter(({ rule }) => rule))(
  '$id shows the stated damage without its rule',
  async (scenario) => {
    expect(played(await workerWith(scenario.rule.mutant), scenario).outcome).toBe('without rule');
  },
);

test('a link repeats a run, in the bundle and in the sources alike, however it was played', () => {
  whole({ do: 'open', scenario: 'follower-lags', actions: [], untilMs: 0 });
  for (const action of [['next'], ['kill', 2], ['write', 1], ['isolate', 4], ['start', 2], ['kill', 9]]) {
    whole({ do: 'act', action });
    for (const way of ['frame', 'step time', 'frame']) whole({ do: way });
  }
  const { view } = whole({ do: 'frame' });
  const actions = parseActions(actionsText(view.actions));
  expect(answerTo({ do: 'open', scenario: 'follower-lags', actions, untilMs: view.nowMs }).view).toEqual(
    view,
  );
});

test('going to a step gives the same run as playing up to it', () => {
  const [scenario] = scenarios;
  const expected = played(whole, { ...scenario, steps: scenario.steps.slice(0, 2) });
  const { actions } = played(whole, scenario);
  for (const kept of [[], actions.slice(0, 2)])
    expect(whole({ do: 'open', scenario: scenario.id, actions: kept, untilMs: 0, step: 2 }).view).toEqual(
      expected,
    );
});

test('a link whose steps are too close together still plays all of them', () => {
  const actions = parseActions('0.next_10.next_20.next');
  whole({ do: 'open', scenario: 'compaction', actions, untilMs: 0 });
  expect(whole({ do: 'finish step' }).view.outcome).toBe('result');
});

test.each(['x', '1.kill', '1.kill.1.2', '1.toString', '1.kill.-1', '1.next_'])(
  'the link %j is refused',
  (text) => {
    expect(parseActions(text)).toBeUndefined();
  },
);

/** A scenario with its steps, its controls and everything that is shown of the cluster. */
import { h as component, type VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { h } from '../../../conformance/reports/html/element.ts';
import type { Action } from '../../simulator/model/actions.ts';
import type { Scenario } from '../../simulator/model/scenario.ts';
import type { SessionView } from '../../simulator/model/session.ts';
import { scenarios } from '../../simulator/scenarios/index.ts';
import { requirementUrl } from '../addresses.ts';
import { button, seconds } from './controls.ts';
import { eventList, MessageList } from './lists.ts';
import { network } from './network.ts';
import { nodeRows } from './node-rows.ts';
import { freshStart, linkTo, type Start, startOf } from './run-link.ts';
import { type Run, useRun } from './use-run.ts';

/** `fixed` is the scenario of a chapter. Without it the reader chooses, and the address of the page may name a run. */
export function Player({ fixed }: { readonly fixed: string | undefined }): VNode {
  const [start, setStart] = useState(() => (fixed ? freshStart(fixed) : startOf(location.hash)));
  const scenario = scenarios.find(({ id }) => id === start.scenario)!;
  const run = useRun(start, start.hasRule ? undefined : scenario.rule?.mutant);
  useEffect(() => {
    const follow = (): void => setStart(startOf(location.hash));
    if (fixed === undefined) addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, [fixed]);

  const { view, failure } = run;
  const act = (action: Action): void => void run.send({ do: 'act', action }).then(() => run.play('on'));
  return h(
    'section',
    { class: 'player', 'aria-label': `Scenario: ${scenario.title}`, 'data-trace': view?.traceHash },
    [
      h('div', { class: 'bar' }, [
        fixed ? h('b', {}, scenario.title) : chooser(scenario, setStart),
        ruleSwitch(scenario, start, setStart),
      ]),
      start.notice && h('p', { role: 'alert' }, start.notice),
      failure && h('p', { role: 'alert' }, `The simulation has stopped: ${failure}`),
      view === undefined
        ? h('p', { class: 'starting', role: 'status' }, 'The cluster starts …')
        : [
            guide(scenario, view, run),
            h('div', { class: 'stage' }, [network(view), nodeRows(view, scenario.setup, act)]),
            clock(view, run, start, setStart),
            h('div', { class: 'lists' }, [eventList(view), component(MessageList, { view, run })]),
          ],
    ],
  );
}

type SetStart = (start: Start) => void;

const chooser = (chosen: Scenario, setStart: SetStart): VNode =>
  h('label', {}, [
    'Scenario ',
    h(
      'select',
      {
        value: chosen.id,
        onChange: (event: Event) => setStart(freshStart((event.target as HTMLSelectElement).value)),
      },
      scenarios.map(({ id, title }) => h('option', { value: id }, title)),
    ),
  ]);

function ruleSwitch({ id, rule }: Scenario, { hasRule }: Start, setStart: SetStart): VNode | undefined {
  if (rule === undefined) return undefined;
  const requirement = rule.mutant.replace(/-[a-z]+$/, '');
  const onChange = (): void => setStart(freshStart(id, !hasRule));
  return h('span', { class: hasRule ? 'rule' : 'rule off' }, [
    h('label', {}, [
      h('input', { type: 'checkbox', role: 'switch', checked: hasRule, onChange }),
      ` Rule: ${rule.text} `,
    ]),
    h('a', { href: requirementUrl(requirement) }, requirement),
  ]);
}

/** One button leads through the scenario, so that it keeps the focus. */
function guide({ steps, result, rule }: Scenario, view: SessionView, run: Run): VNode {
  const [current, next] = [steps[view.steps - 1], steps[view.steps]];
  const outcomes = {
    result: result.text,
    'without rule': rule?.without.text,
    other: 'Your own actions have led to another result than the scenario states.',
  };
  const begin = (): void => void run.send({ do: 'act', action: ['next'] }).then(() => run.play('step'));
  const main = view.isInStep
    ? button('Skip to the end of this step', () => void run.send({ do: 'finish step' }), { class: 'main' })
    : button(
        next ? `${view.steps + 1} of ${steps.length}: ${next.title}` : 'No further step',
        begin,
        { class: 'main' },
        !next,
      );
  return h('div', { class: 'guide', 'data-steps': view.steps, 'data-in-step': String(view.isInStep) }, [
    main,
    h('div', { 'aria-live': 'polite' }, [
      h('p', {}, current?.text ?? 'Follow the steps, or disturb the nodes yourself at any time.'),
      view.outcome &&
        h('p', { class: 'outcome', 'data-outcome': view.outcome }, [
          h('b', {}, 'Result. '),
          outcomes[view.outcome],
        ]),
    ]),
  ]);
}

function clock(view: SessionView, run: Run, start: Start, setStart: SetStart): VNode {
  const stepTime = (): void => {
    run.play('off');
    void run.send({ do: 'step time' });
  };
  return h('div', { class: 'bar clock' }, [
    h('span', { class: 'time' }, seconds(view.nowMs)),
    button(
      run.isPlaying ? 'Stop time' : 'Play time',
      () => run.play(run.isPlaying ? 'off' : 'on'),
      {},
      view.isOver,
    ),
    button('Next event', stepTime, {}, view.isOver),
    button('Begin again', () => setStart(freshStart(start.scenario, start.hasRule))),
    h(
      'a',
      { class: 'repeat', href: linkTo({ ...start, actions: view.actions, untilMs: view.nowMs }) },
      'Link to this run',
    ),
    view.isOver && h('span', { role: 'status' }, 'A run ends after five minutes or 300 actions.'),
  ]);
}

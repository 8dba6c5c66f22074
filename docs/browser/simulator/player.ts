/** A scenario with its steps, its controls and everything that is shown of the cluster. */
import { h as component, type VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { h } from '../../../conformance/reports/html/element.ts';
import type { Action } from '../../simulator/model/actions.ts';
import type { Scenario } from '../../simulator/model/scenario.ts';
import type { SessionView } from '../../simulator/model/session.ts';
import { scenarios } from '../../simulator/scenarios/index.ts';
import { requirementUrl } from '../addresses.ts';
import { button, seconds } from './controls.ts';
import { focusPicture } from './focus.ts';
import { guide } from './guide.ts';
import { eventList, MessageList } from './lists.ts';
import { network } from './network.ts';
import { nodeRows } from './node-rows.ts';
import { freshStart, linkTo, namesRun, type Start, startOf } from './run-link.ts';
import { type Run, useRun } from './use-run.ts';

interface PlayerProps {
  /** The scenario of a chapter. Without it the reader chooses, and the address of the page may name a run. */
  readonly fixed: string | undefined;
  /** It plays by itself, and has no clock, events or messages. */
  readonly isPreview: boolean;
}

const SPEEDS = [0.5, 1, 2, 4];

/** The fragment of the run in this entry of the history. The address of a heading has it in its state. */
const runOfEntry = (): string | undefined =>
  namesRun(location.hash) ? location.hash : (history.state as { run?: string } | null)?.run;

const keepRun = (run: string, address?: string): void =>
  history.replaceState({ ...history.state, run }, '', address);

export function Player({ fixed, isPreview }: PlayerProps): VNode {
  const [start, setStart] = useState(() => (fixed ? freshStart(fixed) : startOf(runOfEntry() ?? '')));
  const scenario = scenarios.find(({ id }) => id === start.scenario)!;
  const tours = isPreview && !matchMedia('(prefers-reduced-motion)').matches;
  const run = useRun(start, start.hasRule ? undefined : scenario.rule?.mutant, tours);
  /** The fragment that names the run on the screen. */
  const shown = useRef(runOfEntry() ?? '');
  useEffect(() => {
    const follow = (): void => {
      const wanted = runOfEntry() ?? shown.current;
      if (wanted !== shown.current) setStart(startOf(wanted));
      shown.current = wanted;
      keepRun(wanted);
    };
    if (fixed !== undefined) return;
    keepRun(shown.current);
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, [fixed]);

  const { view, failure } = run;
  // The address keeps the run, for Back and a reload. Browsers limit how often it changes, so it is not
  // written for each frame.
  useEffect(() => {
    if (fixed !== undefined || isPreview || view === undefined) return;
    const isUntouched = scenario === scenarios[0] && start.hasRule && view.actions.length === 0;
    if (isUntouched && !namesRun(shown.current)) return;
    const link = linkTo({ ...start, actions: view.actions, untilMs: view.nowMs });
    shown.current = new URL(link).hash;
    keepRun(shown.current, link);
  }, [view?.actions.length, run.isPlaying || view?.nowMs]);

  const { setup } = scenario;
  const act = (action: Action): void => void run.send({ do: 'act', action }).then(() => run.play('on'));
  return h(
    'section',
    { class: 'player', 'aria-label': `Example: ${scenario.title}`, 'data-trace': view?.traceHash },
    [
      h('div', { class: 'bar' }, [
        fixed ? h('b', {}, scenario.title) : chooser(scenario),
        ruleSwitch(scenario, start, view?.steps ?? start.step ?? 0, setStart),
      ]),
      start.notice && h('p', { role: 'alert' }, start.notice),
      failure && h('p', { role: 'alert' }, `The simulation has stopped: ${failure}`),
      view === undefined
        ? h('p', { class: 'starting', role: 'status' }, 'Starting the cluster …')
        : [
            guide(scenario, view, run),
            focusPicture(view, setup),
            h('div', { class: setup.brokers > 1 ? 'stage' : '' }, [
              setup.brokers > 1 && network(view),
              nodeRows(view, setup, act),
            ]),
            !isPreview && [
              clock(view, run, start, setStart),
              h('div', { class: 'lists' }, [eventList(view), component(MessageList, { view, run })]),
            ],
          ],
    ],
  );
}

type SetStart = (start: Start) => void;

/** Each choice is an entry in the history of the browser, so that Back returns to the former run. */
const chooser = (chosen: Scenario): VNode =>
  h('label', { class: 'chooser' }, [
    'Example ',
    h(
      'select',
      {
        value: chosen.id,
        onChange: (event: Event) =>
          location.assign(linkTo(freshStart((event.target as HTMLSelectElement).value))),
      },
      scenarios.map(({ id, title }) => h('option', { value: id }, title)),
    ),
  ]);

/** The switch shows the same step of the other run. */
function ruleSwitch(
  { id, rule }: Scenario,
  { hasRule }: Start,
  step: number,
  setStart: SetStart,
): VNode | undefined {
  if (rule === undefined) return undefined;
  const requirement = rule.mutant.replace(/-[a-z]+$/, '');
  const onChange = (): void => setStart({ ...freshStart(id, !hasRule), step });
  return h('span', { class: hasRule ? 'rule' : 'rule off' }, [
    h('label', {}, [
      h('input', { type: 'checkbox', role: 'switch', checked: hasRule, onChange }),
      ` Rule: ${rule.text} `,
    ]),
    h('a', { href: requirementUrl(requirement) }, requirement),
  ]);
}

function clock(view: SessionView, run: Run, start: Start, setStart: SetStart): VNode {
  const stepTime = (): void => {
    run.play('off');
    void run.send({ do: 'step time' });
  };
  const setSpeed = (event: Event): void => run.setSpeed(Number((event.target as HTMLSelectElement).value));
  return h('div', { class: 'bar clock' }, [
    h('span', { class: 'time' }, seconds(view.nowMs)),
    button(run.isPlaying ? 'Pause' : 'Play', () => run.play(run.isPlaying ? 'off' : 'on'), {}, view.isOver),
    button('Next event', stepTime, {}, view.isOver),
    h('label', {}, [
      'Speed ',
      h(
        'select',
        { value: run.speed, onChange: setSpeed },
        SPEEDS.map((value) => h('option', { value }, `${value}×`)),
      ),
    ]),
    button('Restart', () => setStart(freshStart(start.scenario, start.hasRule))),
    h(
      'a',
      { class: 'repeat', href: linkTo({ ...start, actions: view.actions, untilMs: view.nowMs }) },
      'Link to this run',
    ),
    view.isOver && h('span', { role: 'status' }, 'A run ends after five minutes or 300 actions.'),
  ]);
}

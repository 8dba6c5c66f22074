/** The steps of a scenario, the buttons that move through them, and the text of the current one. */
import type { VNode } from 'preact';
import { h } from '../../../conformance/reports/html/element.ts';
import type { Scenario } from '../../simulator/model/scenario.ts';
import type { SessionView } from '../../simulator/model/session.ts';
import { button } from './controls.ts';
import type { Run } from './use-run.ts';

export function guide({ steps, result, rule }: Scenario, view: SessionView, run: Run): VNode {
  const current = steps[view.steps - 1];
  const outcomes = {
    result: result.text,
    'without rule': rule?.without.text,
    other: 'Your own actions changed the result of the example.',
  };
  const item = ({ title }: { readonly title: string }, at: number): VNode =>
    h(
      'li',
      {},
      button(`${at + 1}. ${title}`, () => run.goTo(at + 1), {
        'aria-current': at + 1 === view.steps ? 'step' : undefined,
      }),
    );
  return h('div', { class: 'guide', 'data-steps': view.steps, 'data-in-step': String(view.isInStep) }, [
    h('ol', { class: 'steps', 'aria-label': 'Steps' }, steps.map(item)),
    h('div', { class: 'told' }, [
      h('div', { class: 'moves' }, [
        button('Back', () => run.goTo(view.steps - 1), {}, view.steps === 0),
        mainButton(view, steps.length, run),
      ]),
      h('div', { 'aria-live': run.isTouring ? 'off' : 'polite' }, [
        current
          ? h('p', {}, [h('b', {}, `Step ${view.steps} of ${steps.length}. `), current.text])
          : h('p', {}, 'Follow the steps, or inject your own faults at any time.'),
        view.outcome &&
          h('p', { class: 'outcome', 'data-outcome': view.outcome }, [
            h('b', {}, 'Result. '),
            outcomes[view.outcome],
          ]),
      ]),
    ]),
  ]);
}

/** One button leads through the scenario, so that it keeps the focus. */
function mainButton({ steps, isInStep }: SessionView, count: number, run: Run): VNode {
  const main = { class: 'main' };
  if (run.isTouring) return button('Pause', () => run.play('off'), main);
  if (isInStep) return button('Finish step', () => void run.send({ do: 'finish step' }), main);
  if (steps === count) return button('Done', () => undefined, main, true);
  const begin = (): void => void run.send({ do: 'act', action: ['next'] }).then(() => run.play('step'));
  return button(steps === 0 ? 'Start' : 'Next step', begin, main);
}

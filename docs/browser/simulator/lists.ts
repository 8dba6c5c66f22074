/** The events of a run, and its messages with their fields. The newest stand first. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { h } from '../../../conformance/reports/html/element.ts';
import { explanationOf, requirementOfMessage } from '../../simulator/model/message-requirements.ts';
import { CLIENT, type ClusterView, type MessageView, nodeName } from '../../simulator/model/view.ts';
import { requirementUrl } from '../addresses.ts';
import { button, seconds } from './controls.ts';
import type { Run } from './use-run.ts';

const link = (id: string | undefined): VNode | undefined =>
  id ? h('a', { href: requirementUrl(id) }, id) : undefined;

export const eventList = ({ events }: ClusterView): VNode =>
  h('div', {}, [
    h('div', { class: 'bar' }, h('b', {}, 'Events')),
    h(
      'ol',
      { class: 'events', tabIndex: 0, 'aria-label': 'Events, newest first' },
      events
        .toReversed()
        .map(({ atMs, text, requirement }) =>
          h('li', {}, [h('time', {}, seconds(atMs)), h('span', {}, [`${text} `, link(requirement)])]),
        ),
    ),
  ]);

export function MessageList({ view, run }: { readonly view: ClusterView; readonly run: Run }): VNode {
  const [showsRoutine, setShowsRoutine] = useState(false);
  const [opened, setOpened] = useState<{ id: number; fields: string | undefined } | undefined>(undefined);
  const toggle = async (id: number): Promise<void> => {
    run.play('off');
    setOpened(opened?.id === id ? undefined : { id, fields: await run.send({ do: 'show message', id }) });
  };
  const item = (message: MessageView): VNode => {
    const { id, sentMs, error } = message;
    const explanation = explanationOf(message);
    const isOpen = opened?.id === id;
    return h('li', { key: id }, [
      h('time', {}, seconds(sentMs)),
      h('div', {}, [
        button(titleOf(message, view), () => void toggle(id), {
          'aria-expanded': String(isOpen),
          class: error && !explanation ? 'error' : '',
        }),
        explanation && h('small', {}, explanation),
        isOpen && [
          h('p', {}, ['Requirement: ', link(requirementOfMessage(message))]),
          h('pre', { tabIndex: 0 }, opened.fields),
        ],
      ]),
    ]);
  };
  const onChange = (): void => setShowsRoutine(!showsRoutine);
  const shown = view.messages.filter(({ isRoutine }) => showsRoutine || !isRoutine);
  return h('div', {}, [
    h('div', { class: 'bar' }, [
      h('b', {}, 'Messages'),
      h('label', {}, [
        h('input', { type: 'checkbox', checked: showsRoutine, onChange }),
        ' include heartbeats and empty fetches',
      ]),
    ]),
    h(
      'ol',
      { class: 'messages', tabIndex: 0, 'aria-label': 'Messages, newest first' },
      shown.toReversed().map(item),
    ),
  ]);
}

function titleOf(
  { from, to, api, isRequest, error, arrivesMs }: MessageView,
  { nodes }: ClusterView,
): string {
  const name = (id: number): string => (id === CLIENT ? 'client' : nodeName(nodes[id - 1]!));
  const what = isRequest || api === 'watch event' ? api : `${api} response`;
  return `${name(from)} → ${name(to)}: ${what}${error ? `, ${error}` : ''}${arrivesMs === undefined ? ' (held back)' : ''}`;
}

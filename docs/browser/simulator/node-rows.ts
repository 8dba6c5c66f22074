/**
 * What the controller has stored, and a row for each node: its log with epochs and high watermark, and what
 * the reader can do to it.
 */
import type { VNode } from 'preact';
import { h } from '../../../conformance/reports/html/element.ts';
import type { Action } from '../../simulator/model/actions.ts';
import type { Setup } from '../../simulator/model/setup.ts';
import {
  type ClusterView,
  lostReads,
  lostWrites,
  type NodeView,
  nodeName,
  type WriteView,
} from '../../simulator/model/view.ts';
import { button } from './controls.ts';
import { log } from './log.ts';

type Act = (action: Action) => void;

const KEYS = 4;

/** With a single broker the scenario is about its inside, and the controller is left out. */
export function nodeRows(view: ClusterView, { focus, brokers }: Setup, act: Act): VNode {
  const { leader, leaderEpoch, isr, eligibleLeaders } = view.metadata;
  const write: Act = ([, id = 0]) =>
    act(focus === 'cleaner' ? ['put', id, 1 + (view.client.writes.length % KEYS)] : ['write', id]);
  const row = (node: NodeView): VNode =>
    h('div', { key: node.id, class: `row ${node.state}` }, [
      h('div', { class: 'head' }, [
        h('span', {}, [h('b', {}, nodeName(node)), ` ${factsOf(node, view).join(' · ')}`]),
        buttons(node, act, write),
      ]),
      node.replica && focus !== 'group' && log({ replica: node.replica, view, focus }),
    ]);
  return h('div', { class: 'rows' }, [
    brokers > 1 &&
      h('p', { class: 'stored' }, [
        h('b', {}, 'Partition '),
        `leader ${leader === -1 ? 'none' : leader} · leader epoch ${leaderEpoch} · ISR [${isr.join(', ')}]`,
        eligibleLeaders.length > 0 && ` · eligible [${eligibleLeaders.join(', ')}]`,
      ]),
    (brokers > 1 ? view.nodes : view.nodes.slice(0, 1)).map(row),
    clientRows(view),
  ]);
}

function clientRows(view: ClusterView): (VNode | false | undefined)[] {
  const { writes, readValues } = view.client;
  const lost = lostWrites(view);
  const outcomeOf = (write: WriteView): string => (lost.includes(write) ? 'lost' : write.outcome);
  const outcomes = [...new Set(writes.map(outcomeOf))].map((outcome) => {
    const values = writes
      .filter((write) => outcomeOf(write) === outcome)
      .map(({ value }) => value)
      .slice(-12)
      .join(', ');
    return h(
      'span',
      { class: outcome },
      outcome === 'lost' ? `✗ ${values} acknowledged, but lost` : `${values} ${outcome}`,
    );
  });
  const readAndLost = lostReads(view).join(', ');
  return [
    writes.length > 0 && h('p', { class: 'writes' }, [h('b', {}, 'Producer '), outcomes]),
    readValues &&
      h('p', { class: 'writes' }, [
        h('b', {}, 'Consumer '),
        `got ${readValues.join(', ') || 'no record'} `,
        readAndLost && h('span', { class: 'lost' }, `✗ ${readAndLost} read, but lost`),
      ]),
  ];
}

function factsOf(
  { id, kind, state, isCutOff, cutLinks, replica, voter, controllerEpoch }: NodeView,
  { metadata, nodes }: ClusterView,
): string[] {
  const registered = metadata.brokers.find((broker) => broker.id === id);
  const unreached = nodes.filter((other) => !isCutOff && !other.isCutOff && cutLinks.includes(other.id));
  const facts = [
    state !== 'running' && state,
    isCutOff && 'cut off',
    ...unreached.map((other) => `link to ${nodeName(other)} cut`),
    kind === 'broker' && (registered === undefined ? 'not registered' : registered.isFenced && 'fenced'),
    replica && state !== 'down' && (replica.isLeader ? 'leader' : 'follower'),
    replica && (metadata.isr.includes(id) ? 'in the ISR' : 'not in the ISR'),
    replica !== undefined && replica.waitingProduces > 0 && `${replica.waitingProduces} in the purgatory`,
    controllerEpoch !== undefined && `knows controller epoch ${controllerEpoch}`,
    voter &&
      `${voter.role} in epoch ${voter.epoch} · metadata log ends at ${voter.logEndOffset}, committed ${voter.highWatermark}`,
    kind === 'ZooKeeper' &&
      `/controller ${metadata.controller ?? 'missing'} · epoch ${metadata.controllerEpoch} · /brokers/ids [${metadata.brokers.map((each) => each.id).join(', ')}]`,
  ];
  return facts.filter((fact) => typeof fact === 'string');
}

function buttons(node: NodeView, act: Act, write: Act): VNode {
  const { id, kind, state, isCutOff } = node;
  const one = (label: string, verb: Action[0], isOff = false, press = act): VNode =>
    button(label, () => press([verb, id]), { 'aria-label': `${label}: ${nodeName(node)}` }, isOff);
  const isDown = state === 'down';
  return h('span', { class: 'buttons' }, [
    kind === 'broker' && one('Write', 'write', isDown, write),
    isDown ? one('Start', 'start') : one('Kill', 'kill'),
    state === 'paused' ? one('Resume', 'resume') : one('Pause', 'pause', isDown),
    isCutOff ? one('Reconnect', 'rejoin') : one('Cut off', 'isolate'),
  ]);
}

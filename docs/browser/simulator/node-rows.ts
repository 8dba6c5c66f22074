/** What the controller has stored, and a row for each node: its log with epochs and high watermark, and what the reader can do to it. */
import type { VNode } from 'preact';
import { h } from '../../../conformance/reports/html/element.ts';
import type { Action } from '../../simulator/model/actions.ts';
import type { Setup } from '../../simulator/model/setup.ts';
import {
  type ClusterView,
  type NodeView,
  nodeName,
  type RecordView,
  type ReplicaView,
} from '../../simulator/model/view.ts';
import { button } from './controls.ts';

type Act = (action: Action) => void;

const EPOCH_COLOURS = 4;
const KEYS = 4;

export function nodeRows(view: ClusterView, setup: Setup, act: Act): VNode {
  const { leader, leaderEpoch, isr } = view.metadata;
  const { writes } = view.client;
  const write: Act = ([, id = 0]) =>
    act(setup.probe === 'cleaner' ? ['put', id, 1 + (writes.length % KEYS)] : ['write', id]);
  return h('div', { class: 'rows' }, [
    h('p', { class: 'stored' }, [
      h('b', {}, 'Partition '),
      `leader ${leader === -1 ? 'none' : leader} · leader epoch ${leaderEpoch} · ISR [${isr.join(', ')}]`,
    ]),
    view.nodes.map((node) =>
      h('div', { key: node.id, class: `row ${node.state}` }, [
        h('div', { class: 'head' }, [
          h('span', {}, [h('b', {}, nodeName(node)), ` ${factsOf(node, view).join(' · ')}`]),
          buttons(node, act, write),
        ]),
        node.replica && log(node.replica, setup.probe === 'index'),
      ]),
    ),
    writes.length > 0 &&
      h('p', { class: 'writes' }, [
        h('b', {}, 'Client '),
        writes.slice(-12).map(({ value, outcome }) => h('span', { class: outcome }, `${value} ${outcome}`)),
      ]),
  ]);
}

function factsOf(
  { id, kind, state, isCutOff, replica, voter }: NodeView,
  { metadata }: ClusterView,
): string[] {
  const registered = metadata.brokers.find((broker) => broker.id === id);
  const facts = [
    state !== 'running' && state,
    isCutOff && 'cut off',
    kind === 'broker' && (registered === undefined ? 'not registered' : registered.isFenced && 'fenced'),
    replica && state !== 'down' && (replica.isLeader ? 'leader' : 'follower'),
    replica && (metadata.isr.includes(id) ? 'in the ISR' : 'not in the ISR'),
    replica !== undefined && replica.waitingProduces > 0 && `${replica.waitingProduces} in the purgatory`,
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
    isCutOff ? one('Connect', 'rejoin') : one('Cut off', 'isolate'),
  ]);
}

function log({ records, segments, highWatermark }: ReplicaView, showsIndex: boolean): VNode {
  const mark = h('span', { class: 'watermark', title: 'high watermark' }, `HW ${highWatermark}`);
  const markedAt = segments.findLastIndex(({ baseOffset }) => baseOffset <= highWatermark);
  const shown = segments.map(({ baseOffset, index, sizeBytes }, at) => {
    const end = segments[at + 1]?.baseOffset ?? Number.POSITIVE_INFINITY;
    const own = records.filter(({ offset }) => offset >= baseOffset && offset < end);
    const entries = index.map(({ offset, position }) => `${offset} → byte ${position}`).join(', ') || 'empty';
    return h('div', { class: 'segment' }, [
      h('div', { class: 'cells' }, [
        own.filter(({ offset }) => offset < highWatermark).map((record) => cell(record, '')),
        at === markedAt && mark,
        own.filter(({ offset }) => offset >= highWatermark).map((record) => cell(record, 'uncommitted')),
      ]),
      (segments.length > 1 || showsIndex) &&
        h('small', {}, `segment ${baseOffset}, ${sizeBytes} bytes${showsIndex ? `; index: ${entries}` : ''}`),
    ]);
  });
  return h('div', { class: 'log' }, shown);
}

const cell = ({ offset, leaderEpoch, key, value }: RecordView, kind: string): VNode =>
  h(
    'span',
    {
      class: `cell epoch-${leaderEpoch % EPOCH_COLOURS} ${kind}`,
      title: `offset ${offset}, leader epoch ${leaderEpoch}`,
    },
    [
      h('b', {}, key === undefined ? value : `${key}=${value}`),
      h('small', {}, `${offset} · e${leaderEpoch}`),
    ],
  );

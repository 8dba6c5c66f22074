/**
 * The nodes in a ring, and the messages on their way between them. A message stands where its times put it.
 *
 * Units   pixels of the picture; virtual milliseconds.
 */
import type { VNode } from 'preact';
import { h } from '../../../conformance/reports/html/element.ts';
import {
  CLIENT,
  type ClusterView,
  type MessageView,
  type NodeView,
  nodeName,
} from '../../simulator/model/view.ts';

interface Point {
  readonly x: number;
  readonly y: number;
}

const SIZE = { width: 380, height: 300 };
const RING = { x: 136, y: 118 };
const BOX = { width: 100, height: 40 };
/** A message that a cut link holds back stands at this part of its way. */
const HELD_AT = 0.5;

export function network({ nodes, messages, nowMs }: ClusterView): VNode {
  const count = nodes.length + 1;
  const placeOf = (id: number): Point => ({
    x: SIZE.width / 2 - RING.x * Math.sin((2 * Math.PI * id) / count),
    y: SIZE.height / 2 + RING.y * Math.cos((2 * Math.PI * id) / count),
  });
  const wires = [CLIENT, ...nodes.map(({ id }) => id)].flatMap((from) =>
    nodes
      .filter(({ id, kind }) => id > from && (from !== CLIENT || kind === 'broker'))
      .map(({ id, isCutOff }) => {
        const [a, b] = [placeOf(from), placeOf(id)];
        const isCut = from !== CLIENT && (isCutOff || nodes[from - 1]!.isCutOff);
        return h('line', { x1: a.x, y1: a.y, x2: b.x, y2: b.y, class: isCut ? 'wire cut' : 'wire' });
      }),
  );
  const underWay = messages.filter(
    ({ from, to, arrivesMs = Number.POSITIVE_INFINITY }) => from !== to && arrivesMs > nowMs,
  );
  const onePerLink = new Map(
    underWay.toSorted((a, b) => +b.isRoutine - +a.isRoutine).map((each) => [`${each.from} ${each.to}`, each]),
  );
  const label = `${nodes.length} nodes and a client; ${underWay.length} messages in flight`;
  return h(
    'svg',
    { class: 'network', viewBox: `0 0 ${SIZE.width} ${SIZE.height}`, role: 'img', 'aria-label': label },
    [
      wires,
      box(placeOf(CLIENT), 'client', '', 'client'),
      nodes.map((node) =>
        box(
          placeOf(node.id),
          nodeName(node),
          roleOf(node),
          `${node.state} ${node.isActiveController ? 'controls' : ''}`,
        ),
      ),
      [...onePerLink.values()].map((message) =>
        dot(message, placeOf(message.from), placeOf(message.to), nowMs),
      ),
    ],
  );
}

function roleOf({ state, isActiveController, replica, voter, kind }: NodeView): string {
  const controls = isActiveController && kind === 'broker' ? ['controller'] : [];
  if (state !== 'running') return [state, ...controls].join(', ');
  const ofPartition = replica === undefined ? [] : [replica.isLeader ? 'leader' : 'follower'];
  return voter ? (isActiveController ? 'active' : voter.role) : [...controls, ...ofPartition].join(', ');
}

function box({ x, y }: Point, name: string, role: string, kind: string): VNode {
  return h('g', { class: `node ${kind}` }, [
    h('rect', { x: x - BOX.width / 2, y: y - BOX.height / 2, ...BOX, rx: 8 }),
    h('text', { x, y: role === '' ? y + 4 : y - 2, class: 'name' }, name),
    h('text', { x, y: y + 12 }, role),
  ]);
}

function dot(
  { id, sentMs, arrivesMs, api, isRequest, isRoutine, error }: MessageView,
  from: Point,
  to: Point,
  nowMs: number,
): VNode {
  const part = arrivesMs === undefined ? HELD_AT : 0.2 + (0.6 * (nowMs - sentMs)) / (arrivesMs - sentMs);
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  // The two directions of a link lie beside each other.
  const x = from.x + (to.x - from.x) * part + (5 * (to.y - from.y)) / length;
  const y = from.y + (to.y - from.y) * part - (5 * (to.x - from.x)) / length;
  const kind = isRoutine ? 'routine' : error ? 'error' : isRequest ? 'request' : 'response';
  return h('g', { key: id, class: `message ${kind}`, transform: `translate(${x} ${y})` }, [
    h('circle', { r: isRoutine ? 2.5 : 5 }),
    !isRoutine && h('text', { y: -8 }, arrivesMs === undefined ? `${api}, held` : api),
  ]);
}

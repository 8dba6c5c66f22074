/**
 * Draws the timeline of a failure: a lane for each node, roles and faults as bands, and the events that
 * explain it as numbered steps. Requests take milliseconds and failovers seconds, so the axis gives each step
 * room and shortens waits.
 *
 * Units   those of the view box.
 */
import type { VNode } from 'preact';
import { secondsText } from '../../judging/timeline/account.ts';
import type { Band, Picture, Point, Step } from '../../judging/timeline/picture.ts';
import { h } from './element.ts';

type Scale = (atMs: number) => number;

const width = 1100;
const [axisHeight, laneHeight, overviewLaneHeight] = [30, 84, 20];
/** Within a lane. */
const [roleY, roleHeight, lineY] = [5, 19, 45];
const [leastGap, margin, radius, characterWidth] = [70, 44, 11, 6.6];

/** Returns the width of the labels at the left of the lanes. */
const leftOf = ({ lanes }: Picture): number =>
  24 + 8 * Math.min(18, Math.max(...lanes.map(({ length }) => length)));

/** Draws the timeline of a failure as SVG, with one lane for each participant. */
export function lanesView(picture: Picture): VNode {
  const { lanes, steps, bands, points } = picture;
  const left = leftOf(picture);
  const x = stepScale(steps, left);
  const top = (lane: string): number => axisHeight + lanes.indexOf(lane) * laneHeight;
  const height = axisHeight + lanes.length * laneHeight;
  const place = ({ atMs, lane }: Point): Place => ({ x: x(atMs), y: top(lane) + lineY });
  const shown = bands.filter(({ fromMs, toMs }) => toMs >= steps[0]!.atMs && fromMs <= steps.at(-1)!.atMs);
  return svg('Timeline of the nodes', height, [
    ...lanes.flatMap((lane) => [
      h('path', { class: 'rule', d: `M0 ${top(lane)}H${width}` }),
      h('path', { class: 'life', d: `M${left} ${top(lane) + lineY}H${width}` }),
      h('text', { class: 'name', x: 12, y: top(lane) + lineY + 5 }, lane),
    ]),
    ...steps.flatMap((step) => [
      h('path', { class: 'rule tick', d: `M${x(step.atMs)} ${axisHeight - 5}V${place(step).y}` }),
      h('text', { class: 'time', x: x(step.atMs), y: axisHeight - 11 }, secondsText(step.atMs)),
    ]),
    ...shown.map((band) =>
      band.kind === 'role'
        ? bandView(band, x, top(band.lane) + roleY, roleHeight, true)
        : bandView(band, x, top(band.lane) + lineY - 15, 30, !steps.some(({ atMs }) => atMs === band.fromMs)),
    ),
    ...linkView(steps.filter(({ mark }) => mark && mark !== 'noticed').map(place)),
    ...points.map((point) => pointView(point, place(point))),
    ...steps.map((step, at) => stepView(step, at, place(step))),
  ]);
}

/** Draws the whole run on an even time scale, if it has faults outside the account. */
export function overviewView(picture: Picture): VNode[] {
  const { lanes, steps, bands, endMs } = picture;
  const [fromMs, toMs] = [steps[0]!.atMs, steps.at(-1)!.atMs];
  if (bands.every((band) => band.kind === 'role' || (band.toMs >= fromMs && band.fromMs <= toMs))) return [];
  const left = leftOf(picture);
  const x: Scale = (atMs) => Math.round(left + (Math.min(atMs, endMs) / endMs) * (width - left - margin));
  const top = (lane: string): number => axisHeight + lanes.indexOf(lane) * overviewLaneHeight;
  const height = lanes.length * overviewLaneHeight;
  const ticks = [0, 0.25, 0.5, 0.75, 1].map((share) => share * endMs);
  return [
    h('p', { class: 'muted' }, 'All faults on an even time axis. The frame is the part that is shown above.'),
    svg('All faults', axisHeight + height + 8, [
      ...ticks.map((ms) => h('text', { class: 'time', x: x(ms), y: axisHeight - 11 }, secondsText(ms, 1))),
      ...lanes.map((lane) => h('text', { class: 'name', x: 12, y: top(lane) + 13 }, lane)),
      ...bands.map((band) => bandView(band, x, top(band.lane), overviewLaneHeight - 4, false)),
      h('rect', {
        class: 'window',
        x: x(fromMs) - 2,
        y: axisHeight - 4,
        width: x(toMs) - x(fromMs) + 4,
        height: height + 4,
        rx: 3,
      }),
    ]),
  ];
}

/** Wraps shapes in an SVG element that scrolls. */
const svg = (label: string, height: number, children: VNode[]): VNode =>
  h(
    'div',
    { class: 'scroll', tabIndex: 0 },
    h(
      'svg',
      { class: 'lanes', viewBox: `0 0 ${width} ${height}`, role: 'group', 'aria-label': label },
      children,
    ),
  );

/** Returns the function from a time to its x position. Long gaps between steps are compressed. */
function stepScale(steps: readonly Step[], left: number): Scale {
  const times = steps.map(({ atMs }) => atMs);
  const weights = times.slice(1).map((ms, at) => Math.log(1.1 + (ms - times[at]!) / 100));
  const spare = width - left - 2 * margin - leastGap * weights.length;
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const places = [left + margin];
  for (const weight of weights) places.push(places.at(-1)! + leastGap + (spare * weight) / total);
  return (atMs) => {
    const at = times.findLastIndex((ms) => ms <= atMs);
    if (at < 0) return left;
    if (atMs === times[at]) return Math.round(places[at]!);
    if (at === times.length - 1) return width;
    const share = (atMs - times[at]!) / (times[at + 1]! - times[at]!);
    return Math.round(places[at]! + share * (places[at + 1]! - places[at]!));
  };
}

interface Place {
  readonly x: number;
  readonly y: number;
}

/** Draws a period, such as a fault or a role, as a bar in its lane. */
function bandView(
  { lane, fromMs, toMs, kind, text }: Band,
  x: Scale,
  y: number,
  height: number,
  isLabelled: boolean,
): VNode {
  const length = Math.max(2, x(toMs) - x(fromMs) - 1);
  const label = [text, text.split(', ').at(-1)!].find((each) => each.length * characterWidth + 8 < length);
  return h('g', { class: `band ${kind}`, 'data-lane': lane, 'data-ms': Math.round(fromMs) }, [
    h('title', {}, `${lane} from ${secondsText(fromMs)}: ${text}`),
    h('rect', { x: x(fromMs), y, width: length, height, rx: 4 }),
    isLabelled && label && h('text', { x: x(fromMs) + 6, y: y + height / 2 + 4 }, label),
  ]);
}

/** Joins the two responses that contradict each other, along the border of a lane. */
function linkView([from, to]: readonly Place[]): VNode[] {
  if (!from || !to) return [];
  const areNeighbours = to.x - from.x < 2 * leastGap;
  const y = areNeighbours ? from.y : from.y - lineY + (to.y < from.y ? 0 : laneHeight);
  const bend = leastGap / 2;
  return [
    h('path', { class: 'link', d: `M${from.x} ${from.y}h${bend}V${y}H${to.x - bend}V${to.y}h${bend}` }),
  ];
}

/** Draws a single event as a dot. */
const pointView = ({ lane, atMs, kind, text }: Point, { x, y }: Place): VNode =>
  h(
    'circle',
    { class: `point ${kind}`, cx: x, cy: y, r: 3.5, 'data-lane': lane, 'data-ms': Math.round(atMs) },
    h('title', {}, `${secondsText(atMs)}: ${lane} ${text}`),
  );

/** Draws a step as a numbered circle with its caption. */
const stepView = ({ lane, kind, text, caption, mark }: Step, at: number, { x, y }: Place): VNode =>
  h('g', { class: `step ${kind} ${mark ?? ''}`, transform: `translate(${x} ${y})`, 'data-step': at }, [
    h('title', {}, `${lane} ${text}`),
    mark && h('circle', { class: 'ring', r: radius + 4 }),
    h('circle', { r: radius }),
    h('text', { class: 'ordinal', y: 4 }, `${at + 1}`),
    h('text', { y: radius + 19 }, caption.length > 12 ? `${caption.slice(0, 11)}…` : caption),
  ]);

/** The two runs of a counterexample, with its rule and without it: the replicas after each step. */
import { type ClusterView, lostValues, type NodeView } from '../../simulator/model/view.ts';
import type { Counterexample } from '../../simulator/scenarios/counterexamples/define.ts';
import {
  box,
  type Drawing,
  LINE_HEIGHT,
  MARGIN,
  type Picture,
  type Point,
  type Tone,
  text,
  wrapped,
} from './svg.ts';

/** The view after each step. */
type Run = readonly ClusterView[];

/** A phone shows the text of a picture of this width at 13 px. */
const WIDTH = 320;
const FULL_WIDTH = WIDTH - 2 * MARGIN;
/** It leaves room for a font that is wider than Arial. */
const TEXT_WIDTH = FULL_WIDTH - 40;
const BROKER_HEIGHT = 3 * LINE_HEIGHT + 6;

/** Draws one part of the picture from the height `top` down. */
type Row = (top: number) => Drawing;

export function pictureOfRuns(
  { title, steps, setup, result, rule }: Counterexample,
  runs: readonly [withRule: Run, withoutRule: Run],
): Picture {
  const rows: readonly Row[] = [
    ...steps.flatMap((step, at) => [
      band(`${at + 1}. ${step.title}. ${step.text}`),
      ...comparison(runs[0][at]!, runs[1][at]!),
    ]),
    band('Result'),
    paragraph('With the rule', 'strong'),
    paragraph(result.text),
    paragraph('Without the rule', 'strong'),
    paragraph(rule.without.text),
  ];

  const elements: string[] = [];
  let height = 0;
  for (const row of rows) {
    const drawn = row(height);
    elements.push(...drawn.elements);
    height += drawn.height + 4;
  }

  return {
    title,
    width: WIDTH,
    drawing: { elements, height },
    legend: { green: 'in the ISR', yellow: 'eligible', absent: 'neither', red: 'leads without the record' },
    caption: wrapped(
      `A box shows a broker, its log and its high watermark (HW). The topic has min.insync.replicas=${setup.topicSettings?.['min.insync.replicas']}. The run without the rule uses the mutant ${rule.mutant}.`,
      TEXT_WIDTH,
    ).join('\n'),
  };
}

/** Shows the two runs one above the other, or only once while they look the same. */
function comparison(withRule: ClusterView, withoutRule: ClusterView): Row[] {
  const drawn = (view: ClusterView): string => cluster(view)(0).elements.join();
  if (drawn(withRule) === drawn(withoutRule)) return [paragraph('In both runs', 'strong'), cluster(withRule)];
  return [
    paragraph('With the rule', 'strong'),
    cluster(withRule),
    paragraph('Without the rule', 'strong'),
    cluster(withoutRule),
  ];
}

function band(words: string): Row {
  const lines = wrapped(words, TEXT_WIDTH);
  const height = lines.length * LINE_HEIGHT + 6;
  return (top) => {
    const background = box({ x: MARGIN, y: top }, FULL_WIDTH, height, 'band');
    return { elements: [background, ...text({ x: MARGIN + 6, y: top + 3 }, lines, 'start')], height };
  };
}

function paragraph(words: string, style = ''): Row {
  const lines = wrapped(words, TEXT_WIDTH);
  return (top) => ({
    elements: text({ x: MARGIN + 6, y: top }, lines, `start ${style}`.trim()),
    height: lines.length * LINE_HEIGHT,
  });
}

/** Shows the brokers, and below them what the client has seen. */
function cluster(view: ClusterView): Row {
  const brokers = view.nodes.filter(({ kind }) => kind === 'broker');
  const width = FULL_WIDTH / brokers.length;
  return (top) => {
    const boxes = brokers.flatMap((node, at) =>
      broker({ x: MARGIN + at * width, y: top }, width, node, view),
    );
    const client = paragraph(clientText(view))(top + BROKER_HEIGHT + 3);
    return { elements: [...boxes, ...client.elements], height: BROKER_HEIGHT + client.height + 8 };
  };
}

function broker(
  { x, y }: Point,
  width: number,
  { id, state, replica }: NodeView,
  view: ClusterView,
): string[] {
  const { isLeader, records, highWatermark } = replica!;
  const role = isLeader ? 'leader' : 'follower';
  const lines = [
    `${id}: ${state === 'running' ? role : state}`,
    `[${records.map(({ value }) => value).join(', ') || ' '}]`,
    `HW ${highWatermark}`,
  ];
  return [
    box({ x: x + 2, y }, width - 4, BROKER_HEIGHT, toneOf(id, view)),
    ...text({ x: x + width / 2, y: y + 3 }, lines, state === 'running' ? '' : 'quiet'),
  ];
}

function toneOf(id: number, view: ClusterView): Tone {
  const { leader, isr, eligibleLeaders } = view.metadata;
  if (id === leader && lostValues(view).length > 0) return 'red';
  if (isr.includes(id)) return 'green';
  return eligibleLeaders.includes(id) ? 'yellow' : 'absent';
}

function clientText(view: ClusterView): string {
  const { writes, readValues = [] } = view.client;
  const acknowledged = writes.filter(({ outcome }) => outcome === 'acknowledged').map(({ value }) => value);
  const facts = Object.entries({ acknowledged, read: readValues, lost: lostValues(view) })
    .filter(([, values]) => values.length > 0)
    .map(([name, values]) => `${values.join(', ')} ${name}`);
  return facts.join('; ') || 'nothing acknowledged or read';
}

/**
 * Divides a recording of requests between nodes by the steps of its scenario, and draws it as a sequence
 * diagram in text. What happens before the first step is left out, because it belongs to the start of the
 * cluster.
 */
import { eventsOf, type NodeEvent } from './events.ts';
import type { Recording } from './record.ts';

/** One request between two nodes, or a record of the metadata log from the controller to all brokers. */
export interface NamedEvent {
  readonly from: string;
  readonly to: string;
  readonly what: string;
}

export interface Step {
  readonly step: string;
  readonly events: readonly NamedEvent[];
  readonly notes: readonly string[];
}

export const everyBroker = 'brokers';

export function nodeName({ controller, zookeeper }: Recording, id: number): string {
  if (id === zookeeper) return 'ZooKeeper';
  return id === controller ? 'controller' : `broker ${id}`;
}

export function stepsOf(recording: Recording): Step[] {
  const { notes } = recording;
  const name = (id: number | undefined): string => (id === undefined ? everyBroker : nodeName(recording, id));
  const named = ({ from, to, what }: NodeEvent): NamedEvent => ({ from: name(from), to: name(to), what });
  const events = eventsOf(recording);
  const steps = notes.filter(({ isStep }) => isStep);
  return steps.map(({ text, atMs: beginMs }, at) => {
    const endMs = steps[at + 1]?.atMs ?? Number.POSITIVE_INFINITY;
    const isIn = ({ atMs }: { readonly atMs: number }): boolean => atMs >= beginMs && atMs < endMs;
    return {
      step: text,
      events: events.filter(isIn).map(named),
      notes: notes.filter((note) => !note.isStep && isIn(note)).map((note) => note.text),
    };
  });
}

const brokers = ['broker 1', 'broker 2', 'broker 3'] as const;
const columnWidth = 12;

/** Draws one line for each event: an arrow between the columns of both nodes, and the request. */
export function diagramOf(steps: readonly Step[]): string {
  const isZooKeeperMode = steps.some(({ events }) =>
    events.some(({ from, to }) => [from, to].includes('ZooKeeper')),
  );
  const nodes = [...brokers, isZooKeeperMode ? 'ZooKeeper' : 'controller'];
  const head = nodes
    .map((node) => node.padEnd(columnWidth))
    .join('')
    .trimEnd();
  const lines = steps.flatMap(({ step, events, notes }) => [
    `── ${step}`,
    ...events.map(({ from, to, what }) => `${arrow(nodes, from, to)}  ${what}`),
    ...notes.map((note) => `   ${note}`),
  ]);
  return [head, ...lines].join('\n');
}

/** Draws the columns of all nodes, with an arrow from one to another, or to all brokers. */
function arrow(nodes: readonly string[], from: string, to: string): string {
  const place = (node: string): number => nodes.indexOf(node) * columnWidth + 3;
  const line = [...' '.repeat(place(nodes.at(-1)!) + 1)];
  for (const node of nodes) line[place(node)] = '│';
  const targets = to === everyBroker ? nodes.slice(0, -1) : [to];
  const source = place(from);
  const last = place(targets[0]!);
  const step = last > source ? 1 : -1;
  for (let at = source + step; at !== last; at += step) if (line[at] === ' ') line[at] = '─';
  line[source] = step > 0 ? '├' : '┤';
  for (const target of targets) line[place(target) - step] = step > 0 ? '▶' : '◀';
  return line.join('');
}

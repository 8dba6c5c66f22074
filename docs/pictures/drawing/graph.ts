/**
 * Boxes on a grid with arrows between them: flows, trees and state machines.
 *
 * Units   places are a column and a row, from 0; fractions lie between them.
 * Errors  an arrow to an unknown box throws.
 */
import {
  arrow,
  box,
  type Drawing,
  LINE_HEIGHT,
  label,
  MARGIN,
  type Point,
  type Tone,
  text,
  WIDTH,
  widestOf,
  wrapped,
} from './svg.ts';

type Box = readonly [column: number, row: number, says: string, tone?: Tone];
export type Edge = readonly [from: string, to: string, says?: string];

export interface Grid {
  readonly columns: number;
  readonly rowHeight: number;
  /** The least distance between the boxes of a row. */
  readonly gap?: number;
}

interface Placed extends Point {
  readonly width: number;
  readonly height: number;
  readonly lines: readonly string[];
  readonly tone: Tone;
}

export function graph(grid: Grid, boxes: Readonly<Record<string, Box>>, edges: readonly Edge[]): Drawing {
  const placed = placedOn(grid, boxes);
  const find = (name: string): Placed => {
    const found = placed.get(name);
    if (found === undefined) throw new Error(`the picture has no box "${name}"`);
    return found;
  };
  const arrows = edges.flatMap(([from, to, says]) => {
    const hasOpposite = edges.some(([start, end]) => start === to && end === from);
    return connection(find(from), find(to), says, hasOpposite);
  });
  const shapes = [...placed.values()].flatMap(({ x, y, width, height, lines, tone }) => [
    box({ x: x - width / 2, y: y - height / 2 }, width, height, tone),
    ...text({ x, y: y - height / 2 + 6 }, lines),
  ]);
  const height = Math.max(...[...placed.values()].map((one) => one.y + one.height / 2));
  return { elements: [...arrows, ...shapes], height };
}

function placedOn({ columns, rowHeight, gap = 24 }: Grid, boxes: Readonly<Record<string, Box>>) {
  const columnWidth = (WIDTH - 2 * MARGIN + gap) / columns;
  const sized = Object.entries(boxes).map(([name, [column, row, says, tone = 'plain']]): [string, Placed] => {
    const lines = wrapped(says, columnWidth - gap - 8);
    const x = MARGIN - gap / 2 + (column + 0.5) * columnWidth;
    const height = lines.length * LINE_HEIGHT + 12;
    return [name, { x, y: row * rowHeight, width: columnWidth - gap, height, lines, tone }];
  });
  const top = Math.min(...sized.map(([, { y, height }]) => y - height / 2));
  return new Map(sized.map(([name, one]) => [name, { ...one, y: one.y - top }]));
}

/** Where the line from the centre of a box towards a point leaves the box. */
function borderOf({ x, y, width, height }: Placed, towards: Point): Point {
  const [dx, dy] = [towards.x - x, towards.y - y];
  const share = Math.min((width / 2 + 2) / Math.abs(dx), (height / 2 + 2) / Math.abs(dy));
  return { x: x + dx * share, y: y + dy * share };
}

/** Two opposite arrows lie side by side, with their texts on the outer sides. */
function connection(from: Placed, to: Placed, says: string | undefined, hasOpposite: boolean): string[] {
  const isLevel = from.y === to.y;
  const side = hasOpposite ? Math.sign(isLevel ? from.x - to.x : from.y - to.y) : 0;
  const shifted = ({ x, y }: Point): Point => (isLevel ? { x, y: y + 6 * side } : { x: x + 9 * side, y });
  const [start, end] = [shifted(borderOf(from, to)), shifted(borderOf(to, from))];
  if (says === undefined) return arrow(start, end);
  const lines = says.split('\n');
  const height = lines.length * LINE_HEIGHT;
  const [x, y] = [(start.x + end.x) / 2, (start.y + end.y) / 2];
  const top = isLevel
    ? { x, y: side > 0 ? y + 4 : y - height - 4 }
    : { x: x + side * (widestOf(lines) / 2 + 8), y: y - height / 2 };
  return [...arrow(start, end), ...label(top, lines, 'quiet')];
}

/** The arrows of a table state → event → next state. Events that keep the state are left out. */
export function edgesOfEvents(table: Readonly<Record<string, Readonly<Record<string, string>>>>): Edge[] {
  return Object.entries(table).flatMap(([from, events]) =>
    Object.entries(events)
      .filter(([, to]) => to !== from)
      .map(([event, to]): Edge => [from, to, event]),
  );
}

/** The arrows of a table state → the states before it. */
export function edgesOfPredecessors(table: Readonly<Record<string, readonly string[]>>): Edge[] {
  return Object.entries(table).flatMap(([to, before]) =>
    before.filter((from) => from !== to).map((from): Edge => [from, to]),
  );
}

/**
 * Sequence diagrams: a column for each party, and time from top to bottom.
 *
 * Errors  a message of an unknown party throws.
 */
import {
  arrow,
  box,
  type Drawing,
  LINE_HEIGHT,
  label,
  line,
  MARGIN,
  text,
  WIDTH,
  widestOf,
  wrapped,
} from './svg.ts';

/** A response is dashed, and a refusal also red. A message of a party to itself is something that it does. */
type Message = readonly [from: string, to: string, says: string, kind?: 'response' | 'refusal'];

/** A string is an event that concerns all parties. */
export type SequenceRow = Message | string;

const INNER_WIDTH = WIDTH - 2 * MARGIN;
const HEAD_HEIGHT = 26;

export function sequence(parties: readonly string[], rows: readonly SequenceRow[]): Drawing {
  const columnWidth = INNER_WIDTH / parties.length;
  const xOf = (party: string): number => {
    if (!parties.includes(party)) throw new Error(`the sequence diagram has no party "${party}"`);
    return MARGIN + (parties.indexOf(party) + 0.5) * columnWidth;
  };
  const elements: string[] = [];
  let height = HEAD_HEIGHT + 8;
  for (const row of rows) {
    const drawn = typeof row === 'string' ? event(row, height) : message(row, height, xOf);
    elements.push(...drawn.elements);
    height = drawn.height + 8;
  }
  const headWidth = Math.min(columnWidth - 6, 130);
  const columns = parties.flatMap((party) => {
    const x = xOf(party);
    return [
      line({ x, y: HEAD_HEIGHT }, { x, y: height }, 'rule'),
      box({ x: x - headWidth / 2, y: 0 }, headWidth, HEAD_HEIGHT, 'blue'),
      ...text({ x, y: 5 }, [party], 'strong'),
    ];
  });
  return { elements: [...columns, ...elements], height };
}

function event(words: string, y: number): Drawing {
  const lines = wrapped(words, INNER_WIDTH - 12);
  const height = lines.length * LINE_HEIGHT + 6;
  const band = box({ x: MARGIN, y }, INNER_WIDTH, height, 'band');
  return { elements: [band, ...text({ x: WIDTH / 2, y: y + 3 }, lines)], height: y + height };
}

function action(words: string, centre: number, y: number): Drawing {
  const lines = wrapped(words, 210);
  const [width, height] = [widestOf(lines) + 14, lines.length * LINE_HEIGHT + 6];
  const x = Math.min(Math.max(centre - width / 2, MARGIN), WIDTH - MARGIN - width);
  const elements = [box({ x, y }, width, height, 'yellow'), ...text({ x: x + width / 2, y: y + 3 }, lines)];
  return { elements, height: y + height };
}

function message([from, to, says, kind]: Message, y: number, xOf: (party: string) => number): Drawing {
  const [start, end] = [xOf(from), xOf(to)];
  if (from === to) return action(says, start, y);
  const lines = wrapped(says, Math.max(Math.abs(end - start) - 8, 290));
  const arrowY = y + lines.length * LINE_HEIGHT + 4;
  const elements = [
    ...label({ x: (start + end) / 2, y }, lines, kind === 'refusal' ? 'alarm' : ''),
    ...arrow({ x: start, y: arrowY }, { x: end, y: arrowY }, kind === undefined ? 'solid' : 'dashed'),
  ];
  return { elements, height: arrowY };
}

/** Writes text for a terminal: in colour where that is wanted, and wrapped to its width. */

import { styleText } from 'node:util';
import type { Verdict } from '../judging/result.ts';

/** Where the text goes. */
export interface Screen {
  write(text: string): void;
  readonly isTTY: boolean;
  readonly colour: boolean;
  readonly columns: number;
}

/**
 * Describes a standard stream as a screen, with its width and colours. Standard error is for progress, and
 * standard output for results.
 */
export function standardScreen(name: 'stdout' | 'stderr' = 'stderr'): Screen {
  const { [name]: stream, env } = process;
  const isTTY = stream.isTTY === true && env.TERM !== 'dumb';
  const colour = isTTY && !env.NO_COLOR;
  return { write: (text) => void stream.write(text), isTTY, colour, columns: stream.columns || 120 };
}

type Colour = 'green' | 'red' | 'yellow' | 'grey' | 'bold';

/** Paints only where colour is wanted. */
export const paint = (screen: Screen, colour: Colour, text: string): string =>
  screen.colour ? styleText(colour === 'grey' ? 'gray' : colour, text, { validateStream: false }) : text;

export const colourOf = (verdict: Verdict | 'breaks'): Colour => {
  if (verdict === 'pass') return 'green';
  if (verdict === 'inapplicable' || verdict === 'untestable') return 'grey';
  return verdict === 'warn' || verdict === 'inconclusive' ? 'yellow' : 'red';
};

/** Wraps a text to the screen: the first line behind `lead`, the others indented as far. */
export function paragraph(
  text: string,
  { columns: width }: Screen,
  lead = ' '.repeat(8),
  mostLines = 8,
): string {
  const room = Math.max(40, width - lead.length - 4);
  const pattern = new RegExp(`\\S.{0,${room}}(?= |$)|\\S{1,${room}}`, 'g');
  const lines = text.match(pattern) ?? [];
  const shown = lines.slice(0, mostLines).join(`\n${' '.repeat(lead.length)}`);
  return `${lead}${shown}${lines.length > mostLines ? ' …' : ''}\n`;
}

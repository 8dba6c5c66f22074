/**
 * Quotes the output of a node that runs but no longer serves. The cause may have been printed before the
 * present case began.
 */
import { harmless } from '../../wire/harmless.ts';
import { withoutSecrets } from '../security/secrets.ts';
import { type Subject, wholeSubject } from './subject.ts';

const panic = /\bpanic(:|ked at)|runtime error:|^Exception in thread/;
/** Rust prints the place of a panic, and its message in the next line. */
const quotedLines = 2;
const longestQuote = 300;

/**
 * Returns the first panic of the present process, because later ones follow from it, or else its last lines.
 */
export function lastOutputOf(subject: Subject, node: number): string {
  const { lines = [] } = subject.outputs?.(0).find((each) => [node, wholeSubject].includes(each.node)) ?? {};
  const texts = lines
    .slice(lines.findLastIndex(({ isExit }) => isExit) + 1)
    .flatMap(({ text }) => text.trim() || []);
  const first = texts.findIndex((text) => panic.test(text));
  const quoted = first < 0 ? texts.slice(-quotedLines) : texts.slice(first, first + quotedLines);
  return harmless(withoutSecrets(quoted.join(' ')).slice(0, longestQuote));
}

/**
 * The `Expressions` port: RE2, as in Apache Kafka.
 *
 * Shape   the library is loaded on first use, because few clients send an expression.
 * Units   a step is an instruction of the compiled expression; a repetition counts as often as it is
 *         repeated.
 * Errors  `undefined` for what RE2 refuses, and beyond the limits below. OURS: Apache Kafka has no limits,
 *         and other threads that go on meanwhile; this node does nothing else while it compares.
 */
import { createRequire } from 'node:module';
import type { RE2JS } from 're2js';
import type { Expressions } from '../../../core/ports/expressions.ts';

type Library = { readonly RE2JS: typeof RE2JS; readonly RE2JSException: new () => Error };

/** In characters, and in steps. */
const LONGEST = 10_000;
/** Unicode classes and ranges beyond ASCII: each takes milliseconds to compile. */
const MOST_WIDE_CLASSES = 32;
/** At worst each character of a text meets each step. Every name of a topic is within this limit. */
const MOST_STEPS_FOR_A_TEXT = 2_500_000;
/**
 * Most expressions need far fewer steps than at worst, so that all texts together have a limit of CPU time.
 */
const MOST_CPU_MS = 1_000;

export const nodeExpressions: Expressions = {
  matching(expression, texts) {
    const compiled = compile(expression);
    if (compiled === undefined) return undefined;
    const began = process.cpuUsage();
    const found: string[] = [];
    let stepsSinceLastLook = 0;
    for (const text of texts) {
      const steps = text.length * compiled.programSize();
      if (steps > MOST_STEPS_FOR_A_TEXT) return undefined;
      stepsSinceLastLook += steps;
      if (stepsSinceLastLook > MOST_STEPS_FOR_A_TEXT) {
        if (process.cpuUsage(began).user > MOST_CPU_MS * 1_000) return undefined;
        stepsSinceLastLook = steps;
      }
      if (compiled.testExact(text)) found.push(text); // CGP-011
    }
    return found;
  },
};

function compile(expression: string): RE2JS | undefined {
  if (expression.length > LONGEST || writtenOutLength(expression) > 2 * LONGEST) return undefined;
  if ((expression.match(/\\[pP]|-(?:\\x\{|[\u0100-\uffff])/g)?.length ?? 0) > MOST_WIDE_CLASSES)
    return undefined;
  const library = createRequire(import.meta.url)('re2js') as Library;
  try {
    const compiled = library.RE2JS.compile(expression);
    return compiled.programSize() > LONGEST ? undefined : compiled;
  } catch (error) {
    if (error instanceof library.RE2JSException) return undefined;
    throw error;
  }
}

/** An escape, a class, a count of repetitions, or any character. */
const TOKEN = /\\x\{\w*\}|\\.|\[\^?\]?(?:\\.|[^\]\\])*\]|\{(\d+)(?:,(\d*))?\}|./gs;

/** About how many steps the expression will have. The library tells that only after it has made them all. */
function writtenOutLength(expression: string): number {
  const beforeGroups: number[] = [];
  let length = 0;
  let lastItem = 0;
  for (const [token, least, most] of expression.matchAll(TOKEN)) {
    if (token === '(') beforeGroups.push(length);
    else if (token === ')') lastItem = length - (beforeGroups.pop() ?? 0);
    else if (least !== undefined) length += lastItem * Math.max(0, Number(most || least) - 1);
    else {
      length += 1;
      lastItem = 1;
    }
  }
  return length;
}

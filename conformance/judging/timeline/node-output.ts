/**
 * Finds in the output of the nodes which of them have ended by themselves during a test, and the error that
 * they have printed. A report cannot keep all output, so it gets the lines next to the events of a failure.
 *
 * Units   milliseconds since the case began.
 */

import { causeOfExit } from '../../driver/endings.ts';
import { withoutSecrets } from '../../driver/security/secrets.ts';
import {
  type NodeOutput,
  type OutputLine,
  type Subject,
  wholeSubject,
} from '../../driver/subject/subject.ts';
import { asText } from '../../wire/harmless.ts';
import { byTime, type TimelineEvent } from '../acknowledged/state/events.ts';
import type { Journal } from '../acknowledged/state/journal.ts';
import { type AccountLine, type MarkedEvent, secondsText } from './account.ts';
import type { FaultEvent } from './fault-events.ts';

/** A process that has closed its port may take so long to print why, and to end. */
const [exitMs, exitPollMs] = [5_000, 100];
const longestQuote = 160;
const timeWidth = 10;
/** A line may reach the runner so much later than the response after it. */
const outputDelayMs = 50;
const quoteLead = 'prints: ';

/** Waits for the end of a node that no longer listens, if the subject keeps its output. */
export async function untilEnded(subject: Subject, node: number): Promise<void> {
  for (let waitedMs = 0; subject.outputs && waitedMs < exitMs; waitedMs += exitPollMs) {
    const answer = await subject.call('node.alive', { node }).catch(() => undefined);
    if (!answer || !('ok' in answer) || !answer.ok.alive) return;
    await new Promise((resolve) => setTimeout(resolve, exitPollMs));
  }
}

export function outputsOf({ watch: { subject }, beganMs }: Journal): NodeOutput[] {
  if (!subject.outputs || subject.clock !== 'real') return [];
  return subject.outputs(beganMs).map((output) => ({
    ...output,
    lines: output.lines.map((line) => ({ ...line, atMs: line.atMs - beganMs })),
  }));
}

/** The ends of processes that the runner had not stopped, each after the line that says why. */
export function exitEvents(
  { node, lines, stoppedWith = [] }: NodeOutput,
  faults: readonly FaultEvent[],
): FaultEvent[] {
  const stops = faults
    .filter(({ endsProcess, endsHiddenProcess }) => endsProcess || endsHiddenProcess)
    .filter((fault) => [node, ...stoppedWith].includes(fault.node) || node === wholeSubject);
  return lines.flatMap(({ atMs, text, isExit }, at): FaultEvent[] => {
    if (!isExit || stops.some((stop) => stop.atMs <= atMs && atMs <= stop.untilMs!)) return [];
    const printed = lines.slice(Math.max(0, at - 200), at).filter((line) => !line.isExit && line.text.trim());
    const why = printed.findLast((line) => causeOfExit.test(line.text)) ?? printed.at(-1);
    const untilMs =
      faults.find((each) => each.node === node && each.kind === 'repair' && each.atMs > atMs)?.atMs ??
      Infinity;
    const exit = { atMs, node, kind: 'exit', text, caption: 'ended', untilMs, endsProcess: true } as const;
    return why ? [quoteOf(node, why.atMs, why.text), exit] : [exit];
  });
}

/**
 * Quotes the last error that the nodes of these events have printed between them. Other tests may use the
 * same nodes, so an error is evidence, but no proof.
 */
export function printedErrors(
  outputs: readonly NodeOutput[],
  events: readonly Pick<TimelineEvent, 'node' | 'atMs'>[],
): MarkedEvent[] {
  const fromMs = Math.min(...events.map(({ atMs }) => atMs));
  const toMs = Math.max(...events.map(({ atMs }) => atMs)) + outputDelayMs;
  return outputs
    .filter((output) => events.some(({ node }) => node === output.node))
    .flatMap(({ node, lines }) =>
      lines
        .filter(
          ({ atMs, text, isExit }) => fromMs <= atMs && atMs <= toMs && !isExit && causeOfExit.test(text),
        )
        .map(({ atMs, text }) => quoteOf(node, atMs, text)),
    )
    .sort(byTime)
    .slice(-1);
}

const quoteOf = (node: TimelineEvent['node'], atMs: number, text: string): MarkedEvent => ({
  atMs,
  node,
  kind: 'exit',
  text: `${quoteLead}${asText(withoutSecrets(text)).trim().slice(0, longestQuote)}`,
  caption: 'output',
  isOutput: true,
});

/**
 * Returns the panic or fatal error that an account quotes for the first exit, because later exits may follow
 * from that one. Reports show it, and group crashes by it.
 */
export function printedCause(lines: readonly AccountLine[]): string | undefined {
  const first = lines.find(({ isExit }) => isExit);
  return lines
    .filter(({ who, atMs }) => first === undefined || (who === first.who && atMs <= first.atMs))
    .filter(({ text }) => text.startsWith(quoteLead))
    .map(({ text }) => text.slice(quoteLead.length))
    .findLast((text) => causeOfExit.test(text));
}

/** The lines as text of about `mostCharacters`, with a remark wherever some are left out. */
export function outputText(
  lines: readonly OutputLine[],
  events: readonly Pick<TimelineEvent, 'atMs'>[],
  mostCharacters: number,
): string {
  const anchors = [
    ...events.map(({ atMs }) => lines.findLastIndex((line) => line.atMs <= atMs)),
    ...lines.flatMap(({ isExit }, at) => (isExit ? [at] : [])),
    lines.length - 1,
  ];
  const nearestFirst = lines
    .map((_, at) => ({ at, distance: Math.min(...anchors.map((anchor) => Math.abs(anchor - at))) }))
    .sort((a, b) => a.distance - b.distance);
  const kept = new Map<number, string>();
  let characters = 0;
  for (const { at } of nearestFirst) {
    const { atMs, text, isExit } = lines[at]!;
    const shown = `${secondsText(atMs, 3).padStart(timeWidth)}  ${isExit ? `[the process ${text}]` : asText(withoutSecrets(text))}\n`;
    kept.set(at, shown);
    characters += shown.length;
    if (characters > mostCharacters) break;
  }
  const places = [...kept.keys()].sort((a, b) => a - b);
  const texts = places.map((at, index) => {
    const skipped = at - (places[index - 1] ?? -1) - 1;
    return `${skipped > 0 ? `${' '.repeat(timeWidth)}  [lines left out: ${skipped}]\n` : ''}${kept.get(at)}`;
  });
  return texts.join('');
}

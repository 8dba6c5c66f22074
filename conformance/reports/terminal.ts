/**
 * Text on a terminal, and the progress of a run.
 *
 * Shape   on a terminal the progress is one line that is rewritten and cleared; elsewhere a line is printed
 *         every minute, or with `--verbose` every 15 seconds.
 */

import { styleText } from 'node:util';
import { failedChecks, leftOutOf } from '../judging/attempts.ts';
import { type CaseResult, nameOf, type Verdict } from '../judging/result.ts';
import { harmlessLines } from '../wire/harmless.ts';
import { otherAttemptLines, reasonOf } from './attempts-text.ts';
import { Tally } from './tally.ts';
import { outcomeOf } from './verdict-words.ts';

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

/** Returns the terminal colour of a verdict. */
export const colourOf = (verdict: Verdict | 'breaks'): Colour => {
  if (verdict === 'pass') return 'green';
  if (verdict === 'inapplicable' || verdict === 'untestable') return 'grey';
  return verdict === 'warn' || verdict === 'inconclusive' ? 'yellow' : 'red';
};

const [liveLineMs, verboseLineMs, logLineMs] = [100, 15_000, 60_000];

interface ProgressOptions {
  /** Each test gets a line when it ends. */
  readonly verbose?: boolean | undefined;
  /** A log gets no lines of progress, because they would interrupt results that appear during the run. */
  readonly isOnlyLive?: boolean;
}

/** Shows a run while it happens. */
export class Progress {
  readonly tally = new Tally();
  readonly isVerbose: boolean;
  readonly #screen: Screen;
  readonly #isOnlyLive: boolean;
  readonly #beganMs = performance.now();
  #shownAtMs = performance.now();
  #timer: NodeJS.Timeout | undefined;
  #lineIsOpen = false;

  constructor(screen: Screen, { verbose = false, isOnlyLive = false }: ProgressOptions = {}) {
    this.#screen = screen;
    this.isVerbose = verbose;
    this.#isOnlyLive = isOnlyLive;
  }

  /** Prints a line in place of the live line of progress. */
  note(line: string): void {
    this.clear();
    this.#screen.write(`${harmlessLines(line)}\n`);
  }

  /** Prints a line only with `--verbose`. */
  detail(line: string): void {
    if (this.isVerbose) this.note(line);
  }

  /** Records that a test has begun, and updates the line of progress. */
  started(name: string): void {
    this.tally.started(name);
    this.#timer ??= setInterval(() => this.#show(), 1_000).unref();
    // A subject in this process leaves no time for timers.
    this.#show();
  }

  /** Counts a finished test, and prints it with `--verbose`. */
  judged(result: CaseResult): void {
    this.tally.judged(result);
    this.failing(result);
    const reason = reasonOf(result);
    this.detail(`${outcomeOf(result)} ${nameOf(result)}${reason ? `: ${reason}` : ''}`);
    for (const part of leftOutOf(result)) this.detail(`  Skipped ${part}`);
    for (const line of otherAttemptLines(result)) this.detail(`  ${line}`);
  }

  /**
   * Adds a failed test to the line of progress. A failure may be certain long before its test has a result.
   */
  failing(result: CaseResult): void {
    if (outcomeOf(result) !== 'failed') return;
    const checks = failedChecks(result);
    const loss = checks.find(({ consequence }) => consequence === 'lost');
    this.tally.failed.set(nameOf(result), (loss ?? checks[0])?.req ?? result.verdict);
  }

  /** Ends the open line. */
  end(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.clear();
  }

  /** Prints the line of progress, unless it was printed too recently. */
  #show(): void {
    const { isTTY, columns: width } = this.#screen;
    if (this.#isOnlyLive && !isTTY) return;

    const nowMs = performance.now();
    const inLogMs = this.isVerbose ? verboseLineMs : logLineMs;
    const intervalMs = isTTY ? (this.#lineIsOpen ? liveLineMs : 0) : inLogMs;
    if (nowMs - this.#shownAtMs < intervalMs) return;
    this.#shownAtMs = nowMs;
    const line = this.tally.line(nowMs - this.#beganMs);
    this.clear();
    this.#screen.write(isTTY ? line.slice(0, width - 1) : `${line}\n`);
    this.#lineIsOpen = isTTY;
  }

  /** Removes the line of progress before other output. */
  clear(): void {
    if (!this.#lineIsOpen) return;
    this.#screen.write('\r\u001b[2K');
    this.#lineIsOpen = false;
  }
}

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

/**
 * Shows how far a run is. On a terminal that is one line, which is rewritten and cleared. A log gets a line
 * every minute, or with `--verbose` every 15 seconds.
 */

import { failedChecks, leftOutOf } from '../judging/attempts.ts';
import { type CaseResult, nameOf } from '../judging/result.ts';
import { harmlessLines } from '../wire/harmless.ts';
import { otherAttemptLines, reasonOf } from './attempts-text.ts';
import { Tally } from './tally.ts';
import type { Screen } from './terminal.ts';
import { outcomeOf } from './verdict-words.ts';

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

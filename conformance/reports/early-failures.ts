/**
 * A run can take minutes, so it prints a line at once for its first loss and for its first crash. With
 * `--verbose` it also prints each failure as soon as it is known, and a line for a failed first attempt or a
 * late wait, because their verdicts can be minutes away.
 */

import { failedChecks, isGone } from '../judging/attempts.ts';
import type { Header, OpenWait } from '../judging/report.ts';
import { type CaseResult, nameOf } from '../judging/result.ts';
import { reasonOf } from './attempts-text.ts';
import { entriesOf } from './entries.ts';
import { failuresOf } from './failures.ts';
import { someOf } from './phrases.ts';
import type { Progress } from './progress.ts';
import { isLoss } from './severity.ts';
import type { Screen } from './terminal.ts';
import { unnumberedText } from './terminal-failures.ts';
import { outcomeOf } from './verdict-words.ts';

const mostCharacters = 240;

export class EarlyFailures {
  readonly #screen: Screen;
  readonly #progress: Progress;
  readonly #noted = new Set<string>();

  constructor(screen: Screen, progress: Progress) {
    this.#screen = screen;
    this.#progress = progress;
  }

  /** Prints what is new in a failed result. It may be called with any result, also more than once. */
  failed(result: CaseResult, header?: Header): void {
    if (outcomeOf(result) !== 'failed') return;

    const test = nameOf(result);
    const loss = failuresOf(result).find(isLoss);
    if (loss && this.#isFirst('loss')) this.#progress.note(`Lost data in ${test}: ${loss.requirement}`);
    if (isGone(result) && this.#isFirst('crash')) this.#progress.note(`A crash or hang in ${test}`);
    if (!this.#progress.isVerbose) return;

    for (const entry of entriesOf({ cases: [result], ...(header && { header }) })) {
      const { verdict, requirement, title, consequence, isListed } = entry;
      if (verdict === 'warn' || isListed || !this.#isFirst(`${requirement} ${title} ${consequence}`))
        continue;
      this.#progress.clear();
      // The command may name the number of the entry, which is known only at the end.
      this.#screen.write(unnumberedText({ ...entry, command: undefined }, this.#screen));
    }
  }

  /** Prints a line for a failed attempt with `--verbose`, unless it has only failures that were noted. */
  failedOnce(attempt: CaseResult): void {
    const causes = failedChecks(attempt).map(({ req }) => req);
    if (outcomeOf(attempt) === 'failed' && this.#isFirst(`attempt ${attempt.verdict} ${causes}`))
      this.#detail(`Attempt ${attempt.attempt} failed: ${nameOf(attempt)}: ${reasonOf(attempt)}`);
  }

  /** Prints a line for a late wait with `--verbose`, once for its requirements. */
  late({ test, requirements, text }: OpenWait): void {
    if (this.#isFirst(`wait ${requirements}`))
      this.#detail(`Still waiting: ${test} (${someOf(requirements)}) ${text}`);
  }

  /** Notes an event, and says whether it is new. */
  #isFirst(event: string): boolean {
    const isNew = !this.#noted.has(event);
    this.#noted.add(event);
    return isNew;
  }

  /** Prints the text as one shortened line, with `--verbose`. */
  #detail(text: string): void {
    const line = text.replace(/\s+/g, ' ');
    this.#progress.detail(line.length > mostCharacters ? `${line.slice(0, mostCharacters)} …` : line);
  }
}

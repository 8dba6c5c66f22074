/**
 * Prints a failure as soon as it is known: the first five and all harm to acknowledged data in detail, and
 * later ones in a line each. A failed first attempt and a late wait get a line too, because
 * their verdicts can be minutes away.
 *
 * Shape   details are results; single lines are progress. Each kind of line appears once for a requirement.
 */
import { unreadableKey } from '../judging/acknowledged/unreadable.ts';
import { failedChecks } from '../judging/attempts.ts';
import { showsWrongData } from '../judging/diagnosis/checks.ts';
import type { Header, OpenWait } from '../judging/report.ts';
import { type CaseResult, caseName } from '../judging/result.ts';
import { verifyCommandOf } from '../runner/command-line.ts';
import { reasonOf } from './attempts-text.ts';
import { failuresOf, harmsAcknowledged } from './failures.ts';
import { type Finding, findingsOf } from './findings.ts';
import { someOf } from './phrases.ts';
import type { Progress, Screen } from './terminal.ts';
import { detailed, detailedText, nameOfFinding } from './terminal-failures.ts';
import { outcomeOf, shownName } from './verdict-words.ts';

const mostCharacters = 240;

const testNameOf = ({ caseId, axes }: CaseResult): string => caseName(caseId, axes);

const waitText = ({ test, requirements, text }: OpenWait): string =>
  `${shownName(test)} (${someOf(requirements)}) ${text}`;

export class EarlyFailures {
  /** The names of the failures that were printed in detail. */
  readonly shown = new Set<string>();
  readonly #screen: Screen;
  readonly #progress: Progress;
  readonly #failed = new Map<string, CaseResult>();
  readonly #noted = new Set<string>();

  constructor(screen: Screen, progress: Progress) {
    this.#screen = screen;
    this.#progress = progress;
  }

  /** Takes any result, also more than once. */
  failed(result: CaseResult, header?: Header): void {
    if (outcomeOf(result) !== 'failed' || !this.#isFirst('failed', causesOf(result))) return;
    if (this.shown.size >= detailed && !failuresOf(result).some(harmsAcknowledged)) {
      this.#line(`Failed: ${shownName(testNameOf(result))}: ${reasonOf(result)}`);
      return;
    }
    this.#failed.set(testNameOf(result), result);
    // With the earlier failures, so that one with the same cause joins their entry.
    for (const finding of findingsOf({ cases: [...this.#failed.values()], ...(header && { header }) }))
      if (finding.verdict !== 'warn' && !finding.isListed) this.#show(finding, header);
  }

  /** Prints a line for a failed attempt, unless its cause has been noted already. */
  failedOnce(attempt: CaseResult): void {
    if (outcomeOf(attempt) === 'failed' && this.#isFirst('failed once', causesOf(attempt)))
      this.#line(
        `Attempt ${attempt.attempt} failed: ${shownName(testNameOf(attempt))}: ${reasonOf(attempt)}`,
      );
  }

  /** Prints a line for a wait that has become late, once for each requirement. */
  late(wait: OpenWait): void {
    if (this.#isFirst('late', wait.requirements)) this.#line(`Still waiting: ${waitText(wait)}`);
  }

  /** Prints a failure in detail, once. After the first few, only harm to acknowledged data is printed. */
  #show(finding: Finding, header?: Header): void {
    const name = nameOfFinding(finding);
    const hasRoom = this.shown.size < detailed || finding.harmsAcknowledged;
    if (!hasRoom || this.shown.has(name)) return;
    this.shown.add(name);
    // The number of an entry is known only at the end.
    const command = verifyCommandOf(
      finding.requirement ?? finding.cases[0]?.id,
      header?.subject.address,
      header?.invocation,
    );
    this.#progress.clear();
    this.#screen.write(detailedText({ ...finding, command }, '  ✗ ', this.#screen));
  }

  /** Notes the causes, and says whether one of them is new. */
  #isFirst(kind: string, causes: readonly string[]): boolean {
    const before = this.#noted.size;
    for (const cause of causes) this.#noted.add(`${kind} ${cause}`);
    return this.#noted.size > before;
  }

  /** Prints the text as one shortened line. */
  #line(text: string): void {
    const line = text.replace(/\s+/g, ' ');
    this.#progress.note(line.length > mostCharacters ? `${line.slice(0, mostCharacters)} …` : line);
  }
}

/**
 * Returns the keys by which a failure counts as new. Lost or unreadable records are new also under a
 * requirement that has failed in another way.
 */
function causesOf(result: CaseResult): string[] {
  const checks = failedChecks(result).filter((check) => result.verdict === 'fail' || showsWrongData(check));
  const causes = checks.map(({ req, consequence, key }) => {
    if (key === unreadableKey) return `${req} ${key}`;
    return consequence === 'lost' ? `${req} lost` : req;
  });
  return result.verdict === 'fail' ? causes : [result.verdict, ...causes];
}

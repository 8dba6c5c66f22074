/** Turns the errors that end parts of a soak into findings, and asks `judging` for the outcome. */

import { CaseEnded, OperationFailed } from '../driver/endings.ts';
import { SubjectUnavailable } from '../driver/subject/operations.ts';
import { probeAll, type Session } from '../driver/subject/session.ts';
import { untilEnded } from '../judging/timeline/node-output.ts';
import { countsInSoak, type Finding, soakOutcome } from '../judging/verdict/soak-outcome.ts';
import { hasRecorded } from '../reports/baseline/covering-row.ts';
import { Stalled } from './enduring-client.ts';
import { findingText, type History } from './history.ts';
import type { LoadOptions, SoakResult } from './soak-types.ts';

export class SoakVerdict {
  /** Why a part of the soak has not run to its end. */
  undecided: string | undefined;
  /** Those that counted at the last call of `decide`, losses first. */
  findings: Finding[] = [];
  readonly #session: Session;
  readonly #history: History;
  readonly #options: LoadOptions;
  readonly #blamed = new Set<string>();

  constructor(session: Session, history: History, options: LoadOptions) {
    this.#session = session;
    this.#history = history;
    this.#options = options;
  }

  /** Whether the soak may go on. */
  get isHealthy(): boolean {
    return this.undecided === undefined && !this.#history.mayHaveLoss;
  }

  readonly counts = (finding: Finding): boolean => countsInSoak(finding, this.#isRecorded);

  /** Ends the history, and returns the outcome so far as text. */
  decide(): Pick<SoakResult, 'problems' | 'known' | 'durability' | 'undecided'> {
    const history = this.#history;
    const all = [...history.anomalies(), ...history.findings];
    const outcome = soakOutcome(all, history.finalRead, this.undecided, this.#isRecorded);
    this.findings = outcome.problems;
    return { ...outcome, problems: outcome.problems.map(findingText), known: outcome.known.map(findingText) };
  }

  readonly noteUndecided = async (error: unknown): Promise<void> => {
    const why = await this.explain(error);
    this.undecided ??= why;
  };

  /** A node that ended without an order is a problem; a cluster that is only slow gives no verdict. */
  async explain(error: unknown): Promise<string> {
    const liveness = await probeAll(this.#session).catch(() => undefined);
    if (liveness && !liveness.alive && liveness.how === 'crash') {
      this.#blame('crash', liveness.message);
      await untilEnded(this.#session.subject, liveness.node);
    }
    if (error instanceof CaseEnded && error.ending.kind === 'gone' && error.ending.how === 'crash')
      this.#blame('crash', error.message);
    if (error instanceof Stalled) return error.message;
    if (
      !(error instanceof CaseEnded || error instanceof OperationFailed || error instanceof SubjectUnavailable)
    )
      throw error;
    if (error instanceof CaseEnded) this.blameResponse(error);
    return error.message;
  }

  blameResponse({ ending, message }: CaseEnded): void {
    if (ending.kind === 'unexpected') this.#blame(ending.diagnosis, message);
  }

  readonly #isRecorded = ({
    requirement,
    consequence = 'state',
    difference,
    exchanges,
  }: Finding): boolean => {
    const { baseline } = this.#options;
    if (!baseline || !requirement) return false;

    const check = {
      checkId: 'soak',
      req: requirement,
      diag: 'equals',
      consequence,
      ...(difference && { difference }),
    };
    return hasRecorded(baseline, check, exchanges?.[0]?.[0]?.api);
  };

  /** Each symptom once. */
  #blame(symptom: string, problem: string): void {
    if (this.#blamed.has(symptom)) return;
    this.#blamed.add(symptom);
    const excuse = this.#options.excuseFor?.(symptom);
    if (excuse === undefined) this.#history.note({ message: problem });
    else this.#options.progress(`${problem}. This does not count, because ${excuse}.`);
  }
}

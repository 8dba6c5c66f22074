/** The verdict of a soak: which findings count, and what an error means that has ended a part of it. */

import { ofAcknowledgedData } from '../../spec/requirements/ack.ts';
import { CaseEnded, OperationFailed } from '../driver/endings.ts';
import { SubjectUnavailable } from '../driver/subject/operations.ts';
import { probeAll, type Session } from '../driver/subject/session.ts';
import { untilEnded } from '../judging/timeline/node-output.ts';
import { hasRecorded } from '../reports/baseline/baseline.ts';
import { Stalled } from './enduring-client.ts';
import { type Finding, findingText, type History, isLoss } from './history.ts';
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

  /** Whether the baseline lacks it. The row of a case says nothing about the data of the soak. */
  readonly counts = (finding: Finding): boolean => {
    const { baseline } = this.#options;
    const { requirement, consequence = 'state', difference, exchanges } = finding;
    const isOfData = isLoss(finding) || ofAcknowledgedData.some((id) => id === requirement);
    if (isOfData || !baseline || !requirement) return true;

    const check = {
      checkId: 'soak',
      req: requirement,
      diag: 'equals',
      consequence,
      ...(difference && { difference }),
    };
    return !hasRecorded(baseline, check, exchanges?.[0]?.[0]?.api);
  };

  decide(): Pick<SoakResult, 'problems' | 'known' | 'durability' | 'undecided'> {
    const all = [...this.#history.anomalies(), ...this.#history.findings].sort(
      (a, b) => Number(isLoss(b)) - Number(isLoss(a)),
    );
    this.findings = all.filter(this.counts);
    const { finalRead } = this.#history;
    const isReadBack = finalRead.read > 0 && finalRead.unread === 0 && !all.some(isLoss);
    const hasLoss = all.some((each) => isLoss(each) && !each.isUnreadable);
    const undecided = this.undecided ?? (isReadBack ? undefined : 'not all records could be read again');
    return {
      problems: this.findings.map(findingText),
      known: all.filter((each) => !this.counts(each)).map(findingText),
      durability: hasLoss ? 'lost' : isReadBack ? 'kept' : 'unknown',
      ...(undecided !== undefined && this.findings.length === 0 && { undecided }),
    };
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

  /** Each symptom once. */
  #blame(symptom: string, problem: string): void {
    if (this.#blamed.has(symptom)) return;
    this.#blamed.add(symptom);
    const excuse = this.#options.excuseFor?.(symptom);
    if (excuse === undefined) this.#history.note({ message: problem });
    else this.#options.progress(`${problem}. This does not count, because ${excuse}.`);
  }
}

/**
 * Looks for a case that fails on each of many mutants, with few runs.
 *
 * Shape   1. Every case runs without mutants, in both modes, and notes the mutants that would make a
 *         difference in it.
 *         2. Each mutant runs alone on its most promising cases.
 *         3. Every case runs once with all remaining mutants that it reaches. If it does not pass, they are
 *            halved until one is left.
 *         A mutant is found only by a run in which no other one is on. Mutants that hide each other in step 3
 *         count as not found.
 */
import type { CaseDefinition } from '../../../conformance/case.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { tryBugs } from '../try-bugs.ts';
import type { Target, TrialVerdict } from './trial.ts';
import { type Baseline, nameOf, type Trials } from './trials.ts';

const casesInRound = 10;
/**
 * A mutant that has made so many cases warn or inconclusive, and none fail, is tried only on related cases
 * from then on.
 */
const mostDisturbedCases = 12;

export interface Candidate {
  readonly id: string;
  /** How likely the case is to be about this mutant; 1 for an unrelated case. */
  relevance(definition: CaseDefinition, baseline: Baseline): number;
  /** The only mode in which it is tried; by default both. */
  readonly mode?: Target['mode'] | undefined;
  /** A case that warns ends the search for it. */
  readonly needsOnlyWarning?: boolean;
}

/** `unreached`: it makes no difference in any case. */
export type Finding =
  | { readonly result: 'fail' | 'crash' | 'endless' | 'warn' | 'inconclusive'; readonly by: Target }
  | { readonly result: 'pass' | 'unreached' };

export const isFound = ({ result }: { readonly result: string }): boolean =>
  result === 'fail' || result === 'crash' || result === 'endless';

export class Search {
  /** Cases that do not pass without mutants, and so cannot find any. */
  readonly unusable: string[] = [];
  readonly baselines: Baseline[] = [];
  readonly #trials: Trials;
  readonly #cases: ReadonlyMap<string, CaseDefinition>;
  readonly #say: (line: string) => void;
  readonly #findings = new Map<string, Finding>();
  readonly #disturbed = new Map<string, number>();
  readonly #tried = new Set<string>();

  constructor(trials: Trials, cases: readonly CaseDefinition[], say: (line: string) => void) {
    this.#trials = trials;
    this.#cases = new Map(cases.map((definition) => [definition.id, definition]));
    this.#say = say;
  }

  async run(candidates: readonly Candidate[], casesAlone = 3): Promise<ReadonlyMap<string, Finding>> {
    try {
      await this.#recordBaselines();
      await this.#forEach('mutants alone', candidates, (candidate) => this.#tryAlone(candidate, casesAlone));
      await this.#tryRemaining(candidates);
      return this.#findings;
    } finally {
      this.#trials.stop();
    }
  }

  async #recordBaselines(): Promise<void> {
    await this.#trials.findMutantsAtLoad();
    await this.#forEach('cases without mutants', [...this.#cases.keys()], async (caseId) => {
      if ((await this.#record({ caseId, release: newestRelease, mode: 'kraft' })) === 'inapplicable')
        await this.#record({ caseId, release: '3.9.2', mode: 'kraft' });
      await this.#record({ caseId, release: '3.9.2', mode: 'zk' });
    });
    this.baselines.sort((a, b) => a.cpuMs - b.cpuMs || (nameOf(a) < nameOf(b) ? -1 : 1));
  }

  async #record(target: Target): Promise<TrialVerdict> {
    const { verdict, reached, cpuMs } = await this.#trials.record(target);
    if (verdict === 'pass') this.baselines.push({ ...target, cpuMs, reached: new Set(reached) });
    else if (verdict !== 'inapplicable') this.unusable.push(`${nameOf(target)}: ${verdict}`);
    return verdict;
  }

  async #tryAlone(candidate: Candidate, casesAlone: number): Promise<void> {
    const { id } = candidate;
    const promising = this.baselines
      .filter((baseline) => this.#reaches(baseline, candidate))
      .map((baseline) => ({ baseline, cost: baseline.cpuMs / this.#relevance(candidate, baseline) }))
      .sort((a, b) => a.cost - b.cost)
      .slice(0, casesAlone);
    this.#findings.set(id, { result: promising.length === 0 ? 'unreached' : 'pass' });
    for (const { baseline } of promising) {
      if (this.#isSettled(candidate)) return;
      const { verdict, reached } = await this.#trials.run(baseline, [id]);
      // Its code filled a cache in an earlier case.
      if (verdict === 'pass' && !reached.includes(id)) this.#trials.atLoad.add(id);
      await this.#tryTogether(baseline, [id]);
    }
  }

  /**
   * The groups of a round are chosen before it begins, so that they do not depend on which process is first.
   */
  async #tryRemaining(candidates: readonly Candidate[]): Promise<void> {
    const total = this.baselines.length;
    for (let done = 0; done < total; done += casesInRound) {
      const round = this.baselines.slice(done, done + casesInRound).map((baseline) => ({
        baseline,
        ids: candidates.filter((candidate) => this.#isOpen(candidate, baseline)).map(({ id }) => id),
      }));
      const step = 'cases on the remaining mutants';
      await this.#forEach(step, round, ({ baseline, ids }) => this.#tryTogether(baseline, ids), done, total);
    }
  }

  /**
   * Returns whether the case passes with all of them. `isSuspect`: the other half of their group has passed,
   * which saves one run.
   */
  async #tryTogether(baseline: Baseline, ids: readonly string[], isSuspect = false): Promise<boolean> {
    if (ids.length === 0) return true;
    if (ids.length === 1 || !isSuspect) {
      const { verdict } = await this.#trials.run(baseline, ids);
      if (ids.length === 1) this.#note(ids[0]!, baseline, verdict);
      if (ids.length === 1 || verdict === 'pass') return verdict === 'pass';
    }
    // Each set of mutants at load costs a new process, so they stay together as long as possible.
    const atLoad = ids.filter((id) => this.#trials.atLoad.has(id));
    const later = ids.filter((id) => !atLoad.includes(id));
    const half = Math.ceil(ids.length / 2);
    const isMixed = later.length > 0 && atLoad.length > 0;
    const [first, second] = isMixed ? [later, atLoad] : [ids.slice(0, half), ids.slice(half)];
    await this.#tryTogether(baseline, second, await this.#tryTogether(baseline, first));
    return false;
  }

  #note(id: string, { caseId, release, mode }: Baseline, verdict: TrialVerdict): void {
    const by = { caseId, release, mode };
    // Without a mutant at load that has passed, its group would need another process for this case.
    if (verdict !== 'pass' || !this.#trials.atLoad.has(id)) this.#tried.add(`${id} ${nameOf(by)}`);
    if (verdict === 'pass' || isFound(this.#findings.get(id)!)) return;
    this.#disturbed.set(id, (this.#disturbed.get(id) ?? 0) + 1);
    const saysLess = verdict === 'inconclusive' && this.#findings.get(id)!.result === 'warn';
    if (verdict !== 'inapplicable' && !saysLess) this.#findings.set(id, { result: verdict, by });
  }

  #isSettled({ id, needsOnlyWarning = false }: Candidate): boolean {
    const finding = this.#findings.get(id)!;
    return isFound(finding) || (needsOnlyWarning && finding.result === 'warn');
  }

  #isOpen(candidate: Candidate, baseline: Baseline): boolean {
    const { id } = candidate;
    if (this.#isSettled(candidate) || !this.#reaches(baseline, candidate)) return false;
    if (this.#tried.has(`${id} ${nameOf(baseline)}`)) return false;
    return (this.#disturbed.get(id) ?? 0) < mostDisturbedCases || this.#relevance(candidate, baseline) > 1;
  }

  #reaches(baseline: Baseline, { id, mode = baseline.mode }: Candidate): boolean {
    return mode === baseline.mode && (baseline.reached.has(id) || this.#trials.atLoad.has(id));
  }

  #relevance(candidate: Candidate, baseline: Baseline): number {
    return candidate.relevance(this.#cases.get(baseline.caseId)!, baseline);
  }

  async #forEach<Item>(
    step: string,
    items: readonly Item[],
    trial: (item: Item) => Promise<unknown>,
    before = 0,
    total = items.length,
  ): Promise<void> {
    await tryBugs(items, trial, {
      jobs: this.#trials.jobs,
      lines: (_result, _item, done) => this.#progress(step, before + done, total),
      print: this.#say,
    });
  }

  #progress(step: string, done: number, total: number): string[] {
    if (done % 50 !== 0 && done !== total) return [];
    const found = [...this.#findings.values()].filter(isFound).length;
    return [`${step}: ${done}/${total}, ${found} found`];
  }
}

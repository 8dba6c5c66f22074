/**
 * Runs trials and writes each result to a journal. A search that is continued asks for the same trials, and gets them from there.
 *
 * Shape   the journal has one line of JSON for each trial. A mutant in code that runs once, at load or to fill a cache, needs a process in
 *         which it is on from the start.
 */
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { digest } from '../../../conformance/runner/chance.ts';
import type { Mutation } from './instrument.ts';
import type { Target, Trial, TrialResult } from './trial.ts';
import { TrialProcess } from './trial-process.ts';

/** A case that passes without mutants. */
export interface Baseline extends Target {
  readonly cpuMs: number;
  readonly reached: ReadonlySet<string>;
}

/** Above the longest operation of any case without mutants. */
const leastEndlessAfterMs = 4_000;
/** One without mutants at load, one for the current group, one for its parts. */
const mostProcesses = 3;

export class Trials {
  /** Mutants that need a process of their own. */
  readonly atLoad = new Set<string>();
  readonly #mutations: readonly Mutation[] | undefined;
  readonly #journal: string;
  readonly #known = new Map<string, TrialResult>();
  /** By the mutants that are on at load; the one that was used last is at the end. */
  readonly #processes = new Map<string, TrialProcess>();

  constructor(journal: string, mutations?: readonly Mutation[]) {
    this.#mutations = mutations;
    this.#journal = journal;
    mkdirSync(dirname(journal), { recursive: true });
    const lines = existsSync(journal) ? readFileSync(journal, 'utf8').split('\n') : [];
    // An interruption may have cut a line.
    for (const line of lines.filter((each) => each.endsWith('}]')))
      this.#known.set(...(JSON.parse(line) as [string, TrialResult]));
  }

  async findMutantsAtLoad(): Promise<void> {
    const { reached } = await this.#once('load', async () => await this.#processFor([]).start());
    for (const id of reached) this.atLoad.add(id);
  }

  /** Runs the case without mutants, and notes which ones would make a difference. */
  async record(target: Target): Promise<TrialResult> {
    const trial = { ...target, on: [], isRecording: true, endlessAfterMs: 0 };
    return await this.#once(nameOf(target), async () => await this.#processFor([]).run(trial));
  }

  async run(baseline: Baseline, on: readonly string[]): Promise<TrialResult> {
    const { caseId, release, mode, cpuMs } = baseline;
    const endlessAfterMs = leastEndlessAfterMs + 2 * cpuMs;
    const trial = { caseId, release, mode, on, isRecording: false, endlessAfterMs };
    const onAtLoad = on.filter((id) => this.atLoad.has(id));
    const name = `${nameOf(baseline)} ${on.length === 1 ? on[0] : digest(on.join())} ${onAtLoad.length}`;
    return await this.#once(name, async () => await this.#checked(trial, onAtLoad));
  }

  stop(): void {
    for (const each of this.#processes.values()) each.stop();
  }

  /** A failure counts only if the case passes in the same process without the mutant: an earlier one may have left wrong state behind. */
  async #checked(trial: Trial, onAtLoad: readonly string[]): Promise<TrialResult> {
    const running = this.#processFor(onAtLoad);
    const result = await running.run(trial);
    const isOfOneChangeOfCode =
      this.#mutations !== undefined && trial.on.length === 1 && onAtLoad.length === 0;
    if (!isOfOneChangeOfCode || !['fail', 'crash'].includes(result.verdict)) return result;
    if ((await running.run({ ...trial, on: [] })).verdict === 'pass') return result;
    running.stop();
    return await running.run(trial).finally(() => running.stop());
  }

  async #once(name: string, run: () => Promise<TrialResult>): Promise<TrialResult> {
    const known = this.#known.get(name);
    if (known) return known;
    const result = await run();
    this.#known.set(name, result);
    appendFileSync(this.#journal, `\n${JSON.stringify([name, result])}`);
    return result;
  }

  #processFor(onAtLoad: readonly string[]): TrialProcess {
    const key = onAtLoad.join();
    const setup = this.#mutations ? { mutations: this.#mutations, onAtLoad } : { onAtLoad };
    const found = this.#processes.get(key) ?? new TrialProcess(setup);
    this.#processes.delete(key);
    this.#processes.set(key, found);
    if (this.#processes.size > mostProcesses) {
      const oldest = [...this.#processes.keys()].find((each) => each !== '')!;
      this.#processes.get(oldest)!.stop();
      this.#processes.delete(oldest);
    }
    return found;
  }
}

export const nameOf = ({ caseId, release, mode }: Target): string => `${caseId} ${release} ${mode}`;

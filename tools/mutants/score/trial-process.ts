/**
 * Starts the process that runs trials, and another one when it has ended.
 *
 * Errors  a process that ends during a trial gives `endless` if the watchdog or the limit of memory ended it,
 *         otherwise `inconclusive`. One that ends while a mutant is on at load gives `crash`: that broker
 *         cannot start.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { withCompileCache } from '../../compile-cache.ts';
import type { LibraryTrial, Setup, Trial, TrialResult } from './trial.ts';

const heapMiB = 1_024;

export class TrialProcess {
  readonly #setup: Setup;
  #child: ChildProcess | undefined;
  #errors = '';

  constructor(setup: Setup) {
    this.#setup = setup;
  }

  /** Its result lists the mutants that loading the reference reaches. */
  async start(): Promise<TrialResult> {
    this.stop();
    this.#child = fork(new URL('./trial-worker.ts', import.meta.url), {
      execArgv: [`--max-old-space-size=${heapMiB}`],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      env: withCompileCache(),
    });
    this.#child.stderr!.on('data', (text: Buffer) => {
      this.#errors = `${this.#errors}${text}`.slice(-2_000);
    });
    const loaded = await this.#ask(this.#setup);
    if (loaded.verdict === 'pass') return loaded;
    if (this.#setup.onAtLoad.length === 0) throw new Error(`The reference does not load: ${this.#errors}`);
    return { ...loaded, verdict: 'crash' };
  }

  async run(trial: Trial | LibraryTrial): Promise<TrialResult> {
    const loaded = this.#child ? undefined : await this.start();
    return loaded?.verdict === 'crash' ? loaded : await this.#ask(trial);
  }

  stop(): void {
    this.#child?.kill('SIGKILL');
    this.#child = undefined;
  }

  async #ask(message: Setup | Trial | LibraryTrial): Promise<TrialResult> {
    const child = this.#child!;
    return await new Promise((resolve) => {
      const ended = (_code: number | null, signal: string | null): void => {
        this.#child = undefined;
        resolve({ verdict: signal === null ? 'inconclusive' : 'endless', reached: [], cpuMs: 0 });
      };
      child.once('close', ended).once('message', (result: TrialResult) => {
        child.off('close', ended);
        resolve(result);
      });
      child.send(message, () => undefined);
    });
  }
}

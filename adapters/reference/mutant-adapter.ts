/**
 * `builtin:mutant/<id>`: the reference broker with one changed decision, in its own thread. A clone has the
 * bugs of every origin.
 *
 * Units   a thread that does not answer an operation within 20 real seconds is ended and counts as hung.
 * Errors  an unknown mutant, or one whose text does not occur exactly once, is `SubjectUnavailable`.
 */
import { Worker } from 'node:worker_threads';
import {
  type Adapter,
  type Answer,
  type OperationName,
  type Operations,
  type Subject,
  SubjectUnavailable,
} from '../../conformance/driver/subject/operations.ts';
import { readBugs, readMutants } from '../../conformance/mutants/source/catalogue.ts';
import { type Bug, type Mutant, origins } from '../../conformance/mutants/source/format.ts';
import { compiledMutants } from './changed-project.ts';
import { capabilitiesOf } from './reference-adapter.ts';

const hungAfterMs = 20_000;

const workerUrl = new URL(`mutant-worker.${import.meta.url.endsWith('.ts') ? 'ts' : 'js'}`, import.meta.url);

/** All mutants, in the order of their ids. */
export async function loadMutants(): Promise<Mutant[]> {
  return compiledMutants()?.mutants ?? readMutants().sort((a, b) => (a.id < b.id ? -1 : 1));
}

export const mutantAdapter: Adapter = {
  scheme: 'builtin:mutant',
  open: async (address, { seed }): Promise<Subject> => {
    const id = address.replace(/^builtin:mutant\//, '');
    const mutant = (compiledMutants()?.mutants ?? readBugs(...origins)).find((each) => each.id === id);
    if (!mutant) throw new SubjectUnavailable(`There is no mutant ${id}: see ktck list mutants.`);
    return await openMutant(mutant, address, seed);
  },
};

/** Opens a mutant by its definition. */
export async function openMutant(mutant: Bug, address: string, seed: number): Promise<Subject> {
  let thread: MutantThread | undefined = await MutantThread.start(mutant, seed);
  const stop = async (): Promise<void> => {
    await thread?.stop();
    thread = undefined;
  };
  const call = async <Name extends OperationName>(
    name: Name,
    args: Operations[Name]['args'],
  ): Promise<Answer<Name>> => {
    if (!thread && name === 'cluster.start') thread = await MutantThread.start(mutant, seed);
    if (!thread) return gone(name);
    const answer = await thread.call(name, args);
    if (answer) return answer;
    await stop();
    return gone(name);
  };
  return {
    name: `mutant ${mutant.id}`,
    version: '0.1.0',
    address,
    capabilities: new Set(capabilitiesOf({ isZk: mutant.mode === 'zk' })),
    clock: 'virtual',
    call,
    virtualMs: () => thread?.nowMs ?? 0,
    diagnostics: () => '',
    stop,
  };
}

/** The result of an operation after the node hung: it is not alive, and all other operations fail. */
function gone<Name extends OperationName>(name: Name): Answer<Name> {
  if (name === 'node.alive') return { ok: { alive: false, exit: 'it hung' } } as unknown as Answer<Name>;
  return { error: { code: 'HUNG', definite: false, message: 'the node hung and was terminated' } };
}

/** One thread and the operations that wait for it. */
class MutantThread {
  readonly #worker: Worker;
  readonly #waiting = new Map<number, (answer: unknown) => void>();
  #last = 0;
  /** The simulated time of its last answer. */
  nowMs = 0;

  private constructor(worker: Worker) {
    this.#worker = worker;
    worker.on('message', ({ id, answer, nowMs }: { id?: number; answer?: unknown; nowMs: number }) => {
      if (id === undefined) return;
      this.nowMs = nowMs;
      this.#waiting.get(id)?.(answer);
      this.#waiting.delete(id);
    });
    worker.on('error', () => this.#abandon());
    worker.on('exit', () => this.#abandon());
  }

  static async start(mutant: Bug, seed: number): Promise<MutantThread> {
    const worker = new Worker(workerUrl, { workerData: { ...mutant, seed } });
    const thread = new MutantThread(worker);
    await new Promise<void>((resolve, reject) => {
      worker.once('message', () => resolve());
      worker.once('error', (error) =>
        reject(new SubjectUnavailable(`The mutant cannot be built: ${error.message}.`)),
      );
    });
    return thread;
  }

  /** The result, or `undefined` if the thread has ended or hangs. */
  async call<Name extends OperationName>(
    name: Name,
    args: Operations[Name]['args'],
  ): Promise<Answer<Name> | undefined> {
    const id = ++this.#last;
    return await new Promise((resolve) => {
      const timer = setTimeout(() => resolve(undefined), hungAfterMs);
      this.#waiting.set(id, (answer) => {
        clearTimeout(timer);
        resolve(answer as Answer<Name> | undefined);
      });
      this.#worker.postMessage({ id, name, args });
    });
  }

  async stop(): Promise<void> {
    await this.#worker.terminate();
  }

  #abandon(): void {
    for (const settle of this.#waiting.values()) settle(undefined);
    this.#waiting.clear();
  }
}

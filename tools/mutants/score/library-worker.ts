/**
 * The thread that runs cases for libraries on a changed reference.
 *
 * Shape   `workerData` has the changes. Each message is a `LibraryTrial`, and is answered by a `LibraryResult`.
 */
import { createHash } from 'node:crypto';
import { parentPort, workerData } from 'node:worker_threads';
import {
  changeWhenLoaded,
  type Replacement,
  replaceOnce,
} from '../../../adapters/reference/replace-when-loaded.ts';
import type { LibrarySubject } from '../../../conformance/driver/library/subject.ts';
import { instrument, type Mutation, Switches } from './instrument.ts';

export interface LibraryChanges {
  readonly mutations: readonly Mutation[];
  readonly replacements: readonly Replacement[];
  readonly workDirectory: string;
}

export interface LibraryTrial {
  readonly caseId: string;
  readonly seed: number;
  /** The mutants that are switched on. Without any, the result says which ones would have made a difference. */
  readonly on?: readonly string[];
}

export interface LibraryResult {
  /** The first failed check. */
  readonly failure: string | undefined;
  /** A digest of all responses. */
  readonly responses: string;
  readonly reached: readonly string[];
}

const { mutations, replacements, workDirectory } = workerData as LibraryChanges;
const switches = new Switches();
Object.assign(globalThis, { mutantSwitches: switches });

const changes = new Map<string, (text: string) => string>();
for (const { file } of mutations)
  changes.set(file, (text) =>
    instrument(
      text,
      mutations.filter((each) => each.file === file),
    ),
  );
for (const { file } of replacements)
  changes.set(file, (text) => replacements.filter((each) => each.file === file).reduce(replaceOnce, text));
changes.set('reference/core/base/assert.ts', (text) => text.replace('if (!condition)', 'if (false)'));
// A failed model would be played again many times, to shorten it.
changes.set('conformance/library/cases/model-cases.ts', (text) =>
  text.replace('first, mostAttempts', 'first, 0'),
);
changeWhenLoaded(changes);

const { referenceLibrary } = await import('../../../adapters/reference-library/reference-library.ts');
const { libraryCases } = await import('../../../conformance/library/library-cases.ts');
const { runLibrary } = await import('../../../conformance/runner/scheduling/run-library.ts');

const ignore = (): void => undefined;
const library = await referenceLibrary.open('builtin:library', {
  seed: 1,
  allowRemote: [],
  workDirectory,
  progress: ignore,
});

parentPort!.on('message', async ({ caseId, seed, on }: LibraryTrial) => {
  Object.assign(switches, { on: new Set(on), reached: new Set(), isRecording: on === undefined });
  const responses = createHash('sha256');
  const call: LibrarySubject['call'] = async (operation, args) => {
    const answer = await library.call(operation, args);
    responses.update(JSON.stringify('error' in answer ? answer.error.code : answer));
    return answer;
  };
  const definition = libraryCases.find(({ id }) => id === caseId)!;
  const { results } = await runLibrary({
    subject: { ...library, call },
    cases: [definition],
    select: [],
    claims: { profiles: ['protocol', 'disk', 'apache'], release: definition.until ? '3.9.2' : '4.3.1' },
    seed,
    failFast: true,
    workDirectory,
    started: ignore,
    judged: ignore,
    keepScenario: ignore,
    store: () => ({ path: '', sha256: '' }),
  });
  const failed = results.flatMap(({ checks }) => checks).find(({ verdict }) => verdict === 'fail');
  const result: LibraryResult = {
    failure: failed?.req,
    responses: responses.digest('hex'),
    reached: [...switches.reached],
  };
  parentPort!.postMessage(result);
});
parentPort!.postMessage('loaded');

/**
 * The process in which cases run on generated mutants. It loads the runner and the reference once.
 *
 * Shape   it gets a `Setup` and answers with the mutants that loading reached; then it answers each `Trial`
 *         with a `TrialResult`. The assertions of the reference are off: another broker with the same bug
 *         does not have them.
 * Errors  the watchdog ends the process when an operation of the subject does not return.
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import {
  changeWhenLoaded,
  replaceWhenLoaded,
} from '../../../conformance/mutants/source/replace-when-loaded.ts';
import { instrument, Switches } from './instrument.ts';
import type { LibraryTrial, Setup, Trial, TrialResult } from './trial.ts';

process.once('disconnect', () => process.exit());
const [{ mutations, onAtLoad, replacements, isLibrary }] = (await once(process, 'message')) as [Setup];

const switches = new Switches();
switches.on = new Set(onAtLoad);
Object.assign(globalThis, { mutantSwitches: switches });
const changes = new Map<string, (text: string) => string>();
for (const { file } of mutations ?? []) {
  const inFile = mutations!.filter((mutation) => mutation.file === file);
  changes.set(file, (text) => instrument(text, inFile));
}
changes.set('reference/core/base/assert.ts', (text) => text.replace('if (!condition)', 'if (false)'));
// A failed scenario would run again many times, to shorten it.
changes.set('conformance/properties/scenarios/model-case.ts', (text) =>
  text.replace('model.limits?.attempts ?? mostAttempts', '0'),
);
changes.set('conformance/other-subjects/library-cases/cases/model-cases.ts', (text) =>
  text.replace('attempts: mostAttempts', 'attempts: 0'),
);
replaceWhenLoaded(...replacements);
changeWhenLoaded(changes);

const { runTrial } = isLibrary ? await import('./run-library-trial.ts') : await import('./run-trial.ts');
/** The number of operations so far, and the limit for one in milliseconds. */
const watched = new Int32Array(new SharedArrayBuffer(8));
new Worker(new URL('./watchdog.ts', import.meta.url), { workerData: watched }).unref();

process.on('message', async (trial: Trial & LibraryTrial) => {
  const before = process.cpuUsage();
  switches.on = new Set(trial.on);
  switches.reached = new Set();
  switches.isRecording = trial.isRecording;
  Atomics.add(watched, 0, 1);
  Atomics.store(watched, 1, trial.endlessAfterMs);
  const outcome = await runTrial(trial, {
    switches,
    changesFields: mutations === undefined,
    operationBegins: () => Atomics.add(watched, 0, 1),
  });
  const { user, system } = process.cpuUsage(before);
  const cpuMs = Math.ceil((user + system) / 1_000);
  process.send!({ ...outcome, reached: [...switches.reached], cpuMs } satisfies TrialResult);
});
process.send!({ verdict: 'pass', reached: [...switches.reached], cpuMs: 0 } satisfies TrialResult);

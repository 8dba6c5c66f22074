/**
 * The thread of a mutant: replaces a text in one source file while it is loaded, and then runs the reference
 * broker.
 *
 * Shape   `workerData` is a mutant with a `seed`; messages are `{ id, name, args }` and
 *         `{ id, answer, nowMs }`.
 * Errors  if the text does not occur exactly once, the thread ends with a message.
 */
import { parentPort, workerData } from 'node:worker_threads';
import type { OperationName } from '../../conformance/driver/subject/operations.ts';
import type { Adapter, Subject } from '../../conformance/driver/subject/subject.ts';
import type { Bug } from '../../conformance/mutants/source/format.ts';
import { changedProject } from './changed-project.ts';
import { queryOfMode } from './reference-address.ts';

const { seed, release, mode, ...replacement } = workerData as Bug & { readonly seed: number };
const project = changedProject(replacement);
const { referenceAdapter } = await project.import<{ referenceAdapter: Adapter }>(
  'adapters/reference/reference-adapter.ts',
);
const options = { seed, release, allowRemote: [], workDirectory: '', progress: () => undefined };
const address = `builtin:mutant${queryOfMode(mode)}`;
const subject: Subject = await referenceAdapter.open(address, options);
if (!project.isReplaced()) throw new Error(`${replacement.file} is not loaded by the reference`);

parentPort!.on('message', ({ id, name, args }: { id: number; name: OperationName; args: never }) => {
  void subject
    .call(name, args)
    .then((answer) => parentPort!.postMessage({ id, answer, nowMs: subject.virtualMs!() }));
});
parentPort!.postMessage({ ready: true });

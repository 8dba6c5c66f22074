/**
 * `builtin:mutant/<id>`: runs the reference broker with one deliberate bug, in a thread of its own.
 *
 * Errors  an unknown mutant, or one whose text does not occur exactly once, is `SubjectUnavailable`.
 */

import { asTyped } from '../../conformance/driver/as-typed.ts';
import type { Answer, OperationName, Operations } from '../../conformance/driver/subject/operations.ts';
import { type Adapter, type Subject, SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { readBugs, readMutants } from '../../conformance/mutants/source/catalogue.ts';
import { type Bug, type Mutant, origins } from '../../conformance/mutants/source/format.ts';
import { lostWriteResponses } from '../common/lost-writes.ts';
import { compiledMutants } from './changed-project.ts';
import { freshThreads, type MutantThread, type MutantThreads } from './mutant-thread.ts';
import { capabilitiesOf } from './reference-adapter.ts';
import { queryOfMode, referenceAddress } from './reference-address.ts';

/** All mutants, in the order of their ids. */
export async function loadMutants(): Promise<Mutant[]> {
  return compiledMutants()?.mutants ?? readMutants().sort((a, b) => (a.id < b.id ? -1 : 1));
}

export const mutantAdapter: Adapter = {
  scheme: 'builtin:mutant',
  open: async (address, { seed }): Promise<Subject> => {
    const id = address.replace(/^builtin:mutant\//, '');
    const mutant = (compiledMutants()?.mutants ?? readBugs(...origins)).find((each) => each.id === id);
    if (!mutant)
      throw new SubjectUnavailable(`There is no mutant ${id}: see ${asTyped('ktck list mutants')}.`);
    return await openMutant(mutant, address, seed);
  },
};

/** Opens a mutant by its definition. */
export async function openMutant(
  mutant: Bug,
  address: string,
  seed: number,
  threads: MutantThreads = freshThreads,
): Promise<Subject> {
  let thread: MutantThread | undefined = await threads.take(mutant, seed);
  const stop = async (): Promise<void> => {
    const used = thread;
    thread = undefined;
    if (used) await threads.release(used);
  };
  const call = async <Name extends OperationName>(
    name: Name,
    args: Operations[Name]['args'],
  ): Promise<Answer<Name>> => {
    if (!thread && name === 'cluster.start') thread = await threads.take(mutant, seed);
    if (!thread) return gone(name);
    const answer = await thread.call(name, args);
    if (answer) return answer;
    await stop();
    return gone(name);
  };
  return {
    name: `mutant ${mutant.id}`,
    version: '0.2.0',
    address,
    capabilities: new Set(capabilitiesOf(referenceAddress(queryOfMode(mutant.mode)))),
    ...(mutant.mode === 'combined' && { linksCarryMetadata: true }),
    ...(mutant.mode === 'zk' && { offeredFaults: [lostWriteResponses] }),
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

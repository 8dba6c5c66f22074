/**
 * Performs all cases of decisions, and that of a truncation during a cleaning, in this process or in a thread
 * on mutants of the reference.
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { makeExpect } from '../../conformance/driver/checks/expectations.ts';
import type { LibraryFunctions } from '../../conformance/driver/subject/plug-in.ts';
import type { Replacement } from '../../conformance/mutants/source/format.ts';
import { truncatedOffsetMap } from '../../conformance/other-subjects/library-cases/cases/compaction-cases.ts';
import { decisionCases } from '../../conformance/other-subjects/library-cases/cases/decision-cases.ts';
import type {
  LibraryContext,
  ModelContext,
} from '../../conformance/other-subjects/library-cases/library-case.ts';

/**
 * The requirements that these answers violate. An exception, such as that of a broken invariant, is listed by
 * its case.
 */
export async function violatedRequirements(handlers: LibraryFunctions): Promise<string[]> {
  const violated = new Set<string>();
  const call: LibraryContext['call'] = async (operation, args) =>
    handlers[operation]!(args as never) as never;
  // After `false` a case leaves out the other magnitudes, of which the reference does not have all.
  const example: LibraryContext['example'] = async (_requirement, _title, work) =>
    await work().then(() => false);
  for (const definition of [...decisionCases, truncatedOffsetMap]) {
    const expect: LibraryContext['expect'] = makeExpect(definition.checks, ({ requirement, passed }) => {
      if (!passed) violated.add(requirement);
    });
    await definition
      .run({ call, expect, example, hasFeature: (_feature) => true } as ModelContext)
      .catch(() => violated.add(`${definition.id} (by an exception)`));
  }
  return [...violated].sort();
}

/** The requirements that the reference violates with all these mutants at once. */
export async function violatedBy(mutants: readonly Replacement[]): Promise<string[]> {
  const worker = new Worker(new URL('decision-worker.ts', import.meta.url), { workerData: mutants });
  const [violated] = await once(worker, 'message');
  await worker.terminate();
  return violated as string[];
}

/**
 * The thread of mutants of the reference: replaces their texts while the sources are loaded, and then
 * performs the cases of run-decisions.ts.
 *
 * Shape   `workerData` is a list of mutants. The only message is the list of the requirements that are
 *         violated.
 */
import { parentPort, workerData } from 'node:worker_threads';
import type { Replacement } from '../../conformance/mutants/source/format.ts';
import { replaceWhenLoaded } from '../../conformance/mutants/source/replace-when-loaded.ts';

for (const mutant of workerData as Replacement[]) replaceWhenLoaded(mutant);
const { violatedRequirements } = await import('./run-decisions.ts');
const { decisions } = await import('../../adapters/reference-library/decisions.ts');
const { truncatedWhileCompacted } = await import('../../adapters/reference-library/compaction.ts');
const handlers = { ...decisions, 'log.truncateWhileCompacting': truncatedWhileCompacted };
parentPort!.postMessage(await violatedRequirements(handlers));

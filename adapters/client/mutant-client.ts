/**
 * Runs the example client with one deliberate bug, to show that the cases for clients can fail: `node
 * adapters/client/mutant-client.ts ID`.
 */

import { readMutants } from '../../conformance/mutants/source/catalogue.ts';
import { changedProject, compiledMutants } from '../reference/changed-project.ts';

const mutants = compiledMutants()?.mutants ?? readMutants();
const mutant = mutants.find(({ id }) => id === process.argv[2]);
if (mutant === undefined) {
  process.stderr.write(`There is no mutant ${process.argv[2]}.\n`);
  process.exit(1);
}
await changedProject(mutant).import('conformance/other-subjects/client-cases/example/adapter.ts');

/** The example client with one changed decision: `node adapters/client/mutant-client.ts ID`. It exists only in a clone. */
import { clientMutants } from '../../conformance/mutants/clients.ts';
import { replaceWhenLoaded } from '../reference/replace-when-loaded.ts';

const mutant = clientMutants.find(({ id }) => id === process.argv[2]);
if (mutant === undefined) {
  process.stderr.write(`There is no mutant ${process.argv[2]}.\n`);
  process.exit(1);
}
replaceWhenLoaded(mutant);
await import('../../conformance/client/example/adapter.ts');

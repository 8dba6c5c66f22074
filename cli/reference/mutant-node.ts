/**
 * Loads the code of a node with one deliberate bug, for `ktck reference --mutant`.
 *
 * Shape   in a clone, a file that is already loaded cannot be changed, so this module must not import the
 *         code of the reference.
 * Errors  a usage error for an unknown mutant, and for one that would leave the node unchanged.
 */
import { changedProject, compiledMutants } from '../../adapters/reference/changed-project.ts';
import { asTyped } from '../../conformance/driver/as-typed.ts';
import { readMutants } from '../../conformance/mutants/source/catalogue.ts';
import type * as RunNode from '../../reference/hosts/node/launch/run-node.ts';
import { CommandError, exitCodes } from '../exit.ts';

/** Imports `runNode` with the change of this mutant, and says on standard error that the node has a bug. */
export async function importMutantNode(id: string): Promise<typeof RunNode> {
  const mutant = (compiledMutants()?.mutants ?? readMutants()).find((each) => each.id === id);
  if (!mutant)
    throw new CommandError(exitCodes.usage, `There is no mutant ${id}: see ${asTyped('ktck list mutants')}.`);

  const project = changedProject(mutant);
  const loaded = await project.import<typeof RunNode>('reference/hosts/node/launch/run-node.ts');
  if (!project.isReplaced())
    throw new CommandError(
      exitCodes.usage,
      `--mutant cannot change ${mutant.file}. Test this mutant with ${asTyped(`ktck run builtin:mutant/${id}`)}.`,
    );
  process.stderr.write(`Note: this node has the deliberate bug ${id}, in ${mutant.file}.\n`);
  return loaded;
}

/**
 * Performs a counterexample of the replication model with replicas of the reference broker.
 *
 *     node tests/replication/counterexample.ts truncate-to-high-watermark
 *
 * Shape   the argument is a planted bug. The model with the same mistake gives the counterexample.
 * Errors  exit code 1 if the bug loses no record.
 */
import { fileURLToPath } from 'node:url';
import { readBugs } from '../../conformance/mutants/source/catalogue.ts';
import { replaceWhenLoaded } from '../../conformance/mutants/source/replace-when-loaded.ts';
import type { Step } from '../../spec/model-checker/explore.ts';
import { checkReplication, smallBounds } from '../../spec/model-checker/replication/model.ts';
import { sentenceOf, stateLines } from '../../spec/model-checker/replication/sentences.ts';
import { invariants, type State } from '../../spec/model-checker/replication/state.ts';
import { type VariantName, variants } from '../../spec/model-checker/replication/variants.ts';

/** The shortest way of these rules to lose a record. */
export function counterexampleOf(name: VariantName): readonly Step<State>[] {
  const broken = Object.values(checkReplication({ ...variants[name], mostStates: 60_000 }).broken);
  return broken.toSorted((one, other) => one.length - other.length)[0]!;
}

/** The sentences of the steps and the state after them, if they lose a record in the reference. */
export async function lossAfter(steps: readonly Step<State>[]): Promise<readonly string[] | undefined> {
  const { ScriptedReplicas } = await import('./model-script.ts');
  const replicas = new ScriptedReplicas(smallBounds);
  for (const [at, step] of steps.entries()) {
    if (!replicas.perform(step)) return undefined;
    const { state } = replicas;
    if (!invariants.WeakIsr(state) || !invariants.StrongIsr(state))
      return [...steps.slice(0, at + 1).map(sentenceOf), ...stateLines(state)];
  }
  return undefined;
}

async function main(name = ''): Promise<void> {
  const bug = readBugs('planted').find(({ id }) => id === name);
  if (bug?.model === undefined) throw new Error(`The model has no counterexample of the bug "${name}".`);
  replaceWhenLoaded(bug);
  const loss = await lossAfter(counterexampleOf(bug.model));
  process.stdout.write(`${loss?.join('\n') ?? 'No record is lost.'}\n`);
  process.exitCode = loss === undefined ? 1 : 0;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await main(process.argv[2]);

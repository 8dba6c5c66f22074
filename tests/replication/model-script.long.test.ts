/**
 * Goal:   the reference broker follows the replication rules that the model proves.
 * Method: three replicas perform steps of the model: random ones of today's rules, and the counterexamples of
 *         other rules. With the same mistake in the source code, the counterexample loses a record.
 */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readBugs } from '../../conformance/mutants/source/catalogue.ts';
import type { Step } from '../../spec/model-checker/explore.ts';
import { smallBounds } from '../../spec/model-checker/replication/model.ts';
import { currentRules } from '../../spec/model-checker/replication/rules.ts';
import { sentenceOf } from '../../spec/model-checker/replication/sentences.ts';
import { initialState, invariants, type State } from '../../spec/model-checker/replication/state.ts';
import { type VariantName, variants } from '../../spec/model-checker/replication/variants.ts';
import { counterexampleOf, lossAfter } from './counterexample.ts';
import { ScriptedReplicas } from './model-script.ts';

/** Steps that today's rules allow, one after another. */
function walk(choices: readonly number[]): Step<State>[] {
  const steps: Step<State>[] = [];
  for (const choice of choices) {
    const state = steps.at(-1)?.state ?? initialState(smallBounds);
    const next = Object.entries(currentRules).flatMap(([rule, apply]) => {
      const found: Step<State>[] = [];
      apply(state, (after, ...by) => found.push({ rule, by, state: after }), smallBounds);
      return found;
    });
    if (next.length > 0) steps.push(next[choice % next.length]!);
  }
  return steps;
}

test('replicas keep committed records in random steps of the model', async () => {
  const choices = fc.array(fc.nat(), { minLength: 10, maxLength: 40 });
  await fc.assert(
    fc.property(choices, (chosen) => {
      const replicas = new ScriptedReplicas(smallBounds);
      const steps = walk(chosen);
      for (const [at, step] of steps.entries()) {
        // The reference has committed more by then, which the follower lacks.
        if (!replicas.perform(step)) return;
        const isSound = invariants.WeakIsr(replicas.state) && invariants.StrongIsr(replicas.state);
        expect(isSound ? [] : steps.slice(0, at + 1).map(sentenceOf)).toEqual([]);
      }
    }),
  );
});

const mistakes = Object.keys(variants).filter((name) => name !== 'kip-320') as VariantName[];

test.each(mistakes)('replicas lose no record in the counterexample of %s', async (name) => {
  expect(await lossAfter(counterexampleOf(name))).toBeUndefined();
});

const modelled = readBugs('planted').flatMap(({ id, model }) => (model ? id : []));

test.each(modelled)('the counterexample of the model loses a record with the bug %s', (name) => {
  const program = fileURLToPath(new URL('counterexample.ts', import.meta.url));
  const { stdout, status } = spawnSync(process.execPath, [program, name], { encoding: 'utf8' });
  expect(stdout).toMatch(/^The controller elects broker 1/);
  expect(status).toBe(0);
});

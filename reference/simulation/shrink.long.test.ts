import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { planRun, type RunPlan } from './run-plan.ts';
import { minimize, ruleOf, shrink } from './shrink.ts';
import type { SimulationResult } from './simulation.ts';

describe('minimize', () => {
  test('keeps exactly what is needed', async () => {
    const needed = fc.uniqueArray(fc.nat(40), { maxLength: 5 });
    await fc.assert(
      fc.property(needed, (wanted) => {
        const items = Array.from({ length: 41 }, (_, at) => at);
        const kept = minimize(items, (some) => wanted.every((item) => some.includes(item)));
        expect(kept).toEqual(wanted.toSorted((one, other) => one - other));
      }),
    );
  });
});

/** A simulation that breaks a rule if broker 2 is paused while somebody writes. */
function run(plan: RunPlan): SimulationResult {
  const { faults, clients } = plan;
  const isBroken =
    faults.some((fault) => fault.kind === 'pause' && fault.node === 2) && clients.includes('plain');
  const other = faults.length === 0 ? 'another rule' : undefined;
  const message = isBroken ? `orders-0 ends at ${faults.length} on broker 2 (${clients})` : other;
  if (message === undefined) return { counts: {} as never, hash: '', events: 0 };
  return {
    counts: {} as never,
    hash: '',
    events: 0,
    violation: { message, atMs: plan.durationMs + 60_000, events: [], faults, messages: [] },
  };
}

test('shrink finds the fault and the client that a violation needs', () => {
  const plan = planRun({ brokers: 3, seed: 5, durationMs: 60_000, kinds: ['pause', 'cut'] });
  const { plan: least, result, trials } = shrink(plan, run(plan), { run, mayTry: () => true });
  expect(least.faults.map((fault) => [fault.kind, 'node' in fault && fault.node])).toEqual([['pause', 2]]);
  expect(least.clients).toEqual(['plain']);
  expect(least.durationMs).toBeLessThan(least.faults[0]!.fromMs * 1.2 + 300);
  expect(ruleOf(result)).toBe(ruleOf(run(plan)));
  expect(trials).toBeLessThan(60);
});

test('shrink ends when it may not try more', () => {
  const plan = planRun({ brokers: 3, seed: 5, durationMs: 60_000, kinds: ['pause', 'cut'] });
  const shrunk = shrink(plan, run(plan), { run, mayTry: (trials) => trials < 3 });
  expect(shrunk).toMatchObject({ trials: 3, isComplete: false });
});

/**
 * Draws the steps of a scenario with fast-check, and shrinks those of a failure. Each attempt to shrink may
 * use a real broker, so `budget` limits their number.
 */
import { shrink } from '../shrink.ts';
import type { FastCheck } from './fields.ts';
import { type AnyModel, kindsOf, type Step, stepField } from './model.ts';

const loadFastCheck = async (): Promise<FastCheck> => await import('fast-check');

/** The place of a step in its scenario is drawn below this number. */
const places = 999_999;

/**
 * Draws the steps of a scenario: every kind as often as it says, in random order. Faults come in the later
 * two thirds, when there is something to lose.
 */
export async function drawSteps(model: AnyModel, seed: number, withFaults: boolean): Promise<Step[]> {
  const fc = await loadFastCheck();
  const placed = (kinds: AnyModel['steps'], earliest: number) =>
    Object.entries(kinds).flatMap(([name, kind]) => {
      const step = fc.tuple(fc.integer({ min: earliest, max: places }), stepField(name, kind).arbitrary(fc));
      return Array.from({ length: kind.count }, () => step);
    });
  const faults = withFaults ? (model.faults?.steps ?? {}) : {};
  const all = fc.tuple(...placed(model.steps, 0), ...placed(faults, places / 3));
  const [drawn] = await fc.sample(fc.noBias(all), { seed, numRuns: 1 });
  return drawn!.toSorted(([a], [b]) => a - b).map(([, step]) => step);
}

type StillFails = (steps: readonly Step[]) => Promise<boolean>;

/** Leaves out steps first, because that saves most requests, and then simplifies the values of the others. */
export async function shrinkSteps(
  model: AnyModel,
  failing: readonly Step[],
  stillFails: StillFails,
  budget: number,
): Promise<readonly Step[]> {
  const fc = await loadFastCheck();
  let left = budget;
  const attempt: StillFails = async (part) => left-- > 0 && (await stillFails(part));
  let steps = await shrink(failing, attempt, budget);
  for (const [at, step] of steps.entries()) {
    const arbitrary = stepField(step.do, kindsOf(model)[step.do]!).arbitrary(fc);
    let simpler = arbitrary.shrink(step, undefined);
    for (let next = simpler.next(); !next.done && left > 0; next = simpler.next()) {
      const { value, context } = next.value;
      if (!(await attempt(steps.with(at, value)))) continue;
      steps = steps.with(at, value);
      simpler = arbitrary.shrink(value, context);
    }
  }
  return steps;
}

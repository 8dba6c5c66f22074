/**
 * Shrinks a scenario that has failed, and keeps the wrong records, offsets and crashes that any attempt has
 * shown.
 */
import { requirements } from '../../../../spec/requirements/index.ts';
import { isAboutData } from '../../../driver/checks/consequences.ts';
import { shrink } from '../../../properties/shrink.ts';
import { worstFirst } from '../expect-none.ts';
import type { ClientViolation } from '../invariants/invariants.ts';
import type { ScenarioResult } from './run-scenario.ts';
import type { Step } from './steps.ts';

const mostAttempts = 60;

/** The worst violation of a MUST. */
export const violationIn = ({ violations }: ScenarioResult): ClientViolation | undefined =>
  violations.filter(({ requirement }) => requirements[requirement].level === 'MUST').sort(worstFirst)[0];

/**
 * Shrinks a failing scenario. Returns the shortest attempt with the worst violation. If other attempts have
 * shown a crash or another kind of wrong data, one attempt for each of these follows.
 */
export async function shortestFailures(
  first: ScenarioResult,
  replay: (steps: readonly Step[]) => Promise<ScenarioResult | undefined>,
): Promise<ScenarioResult[]> {
  const attempts = [first];
  let shortest = first;
  const stillFails = async (steps: readonly Step[]): Promise<boolean> => {
    const result = await replay(steps);
    const found = result && violationIn(result);
    if (!found) return false;
    attempts.unshift(result);
    if (worstFirst(found, violationIn(shortest)!) <= 0) shortest = result;
    return shortest === result;
  };
  await shrink(first.effective, stillFails, mostAttempts);

  const kept = [shortest];
  const isNew = ({ consequence }: ClientViolation): boolean =>
    (isAboutData(consequence) || consequence === 'crash') &&
    !kept.some(({ violations }) => violations.some((each) => each.consequence === consequence));
  for (const attempt of attempts) if (attempt.violations.some(isNew)) kept.push(attempt);
  return kept;
}

/**
 * Shrinks a scenario that has failed, and keeps the wrong records, offsets and crashes that any attempt has
 * shown.
 */
import { requirements } from '../../../../spec/requirements/index.ts';
import { isAboutData } from '../../../driver/checks/consequences.ts';
import { shrink } from '../../../properties/shrink.ts';
import { worstFirst } from '../expect-none.ts';
import type { Finding } from '../invariants/invariants.ts';
import type { Played } from './play.ts';
import type { Step } from './steps.ts';

const mostAttempts = 60;

/** The worst violation of a MUST. */
export const violationIn = ({ findings }: Played): Finding | undefined =>
  findings.filter(({ requirement }) => requirements[requirement].level === 'MUST').sort(worstFirst)[0];

/**
 * Shrinks a failing scenario. Returns the shortest attempt with the worst violation, then one attempt for
 * each other consequence that counts at once.
 */
export async function shortestFailures(
  first: Played,
  replay: (steps: readonly Step[]) => Promise<Played | undefined>,
): Promise<Played[]> {
  const attempts = [first];
  let shortest = first;
  const stillFails = async (steps: readonly Step[]): Promise<boolean> => {
    const played = await replay(steps);
    const found = played && violationIn(played);
    if (!found) return false;
    attempts.unshift(played);
    if (worstFirst(found, violationIn(shortest)!) <= 0) shortest = played;
    return shortest === played;
  };
  await shrink(first.effective, stillFails, mostAttempts);

  const kept = [shortest];
  const isNew = ({ consequence }: Finding): boolean =>
    (isAboutData(consequence) || consequence === 'crash') &&
    !kept.some(({ findings }) => findings.some((each) => each.consequence === consequence));
  for (const attempt of attempts) if (attempt.findings.some(isNew)) kept.push(attempt);
  return kept;
}

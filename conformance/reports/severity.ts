/**
 * Says how much a failure harms a correct application. A report lists the most harmful ones first. The
 * *trigger* of a failure is what it takes to meet it, such as an invalid request, and its *consequence* is
 * what it means for the application, such as lost records.
 */
import { ofAcknowledgedData } from '../../spec/requirements/ack.ts';
import type { Trigger } from '../../spec/requirements/define.ts';
import { isAboutData, isHarmless } from '../driver/checks/consequences.ts';
import { type Consequence, consequences } from '../driver/checks/meaning.ts';

/** The ranks of the triggers, from the most common, and of failures that are undecided or harm nobody. */
const tiers = { ordinary: 1, 'node-loss': 1, fault: 2, invalid: 3, undecided: 4, harmless: 5 } as const;

/** The fields of a `Failure` by which it is rated. */
interface Rated {
  readonly trigger: Trigger;
  readonly consequence?: Consequence;
  readonly followUpOf?: string | undefined;
  readonly requirement?: string | undefined;
}

/** Whether a correct application loses acknowledged records. */
export const isLoss = ({ trigger, consequence, followUpOf }: Rated): boolean =>
  consequence === 'lost' && trigger !== 'invalid' && followUpOf === undefined;

/** Whether a correct application can miss records or get wrong ones, with or without a fault. */
export const isWrongData = (failure: Rated): boolean =>
  failure.trigger !== 'invalid' &&
  failure.followUpOf === undefined &&
  (failure.consequence === 'lost' ||
    failure.consequence === 'records' ||
    (isAboutData(failure.consequence) && ofAcknowledgedData.some((id) => id === failure.requirement)));

/**
 * Ranks a failure. Lower is worse: lost records, then by trigger and consequence, and last what harms no
 * application.
 */
export function severityOf(rated: Rated): number {
  const { trigger, consequence } = rated;
  if (isLoss(rated)) return tiers[trigger];
  if (consequence === undefined) return tiers.undecided * consequences.length;
  return (
    tiers[isHarmless(consequence) ? 'harmless' : trigger] * consequences.length +
    consequences.indexOf(consequence)
  );
}

/**
 * Returns a comparator that sorts by the first key in which two items differ. `false` comes before `true`.
 */
export const byKeys =
  <Item>(keys: readonly ((item: Item) => number | boolean)[]) =>
  (a: Item, b: Item): number =>
    keys.map((key) => Number(key(a)) - Number(key(b))).find(Boolean) ?? 0;

/**
 * A number alone does not show whether it is an offset, an error code or a duration, so a check can state
 * what it compares and what a failure means. Verdicts and reports use that, and never parse the check's
 * label.
 *
 * Shape   the fourth argument of `expect`: a `Meaning`, or only what it compares.
 */
import { type Trigger, triggers } from '../../../spec/requirements/define.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { RecentExchanges } from '../client/transcript.ts';

/** What a compared value is. */
export const quantities = [
  // Error codes.
  'error',
  // All records that a partition must have, as a list or as their number. Missing ones are lost.
  'log',
  // The same after compaction or retention. Additional ones have not been removed.
  'cleaned-log',
  // Any difference means that acknowledged records are lost.
  'lost-records',
  // The records of a response, or a value that decides which ones a consumer gets.
  'records',
  'offset',
  // The log start offset. A higher one has lost records.
  'log-start',
  // A timestamp.
  'time',
  // Elapsed time, which a busy machine makes longer.
  'duration',
  // A leader, an ISR, the live brokers, a coordinator, or the members of a group, with their epochs.
  // Elections and stalls change them.
  'cluster-state',
  // A value on which applications rarely depend.
  'detail',
  'other',
] as const;
export type Quantity = (typeof quantities)[number];

/** A list has one quantity for each position of a compared list. */
export type Compared = Quantity | readonly Quantity[];

/** What a failure means for an application, from the worst. The last three harm none. */
export const consequences = [
  // Records are missing.
  'lost',
  // Records are repeated, changed or wrongly visible.
  'records',
  'crash',
  // A client cannot make progress.
  'stall',
  // A valid request gets an error.
  'error',
  'offset',
  // Records stay that should have been removed.
  'kept',
  'state',
  // An invalid request succeeds.
  'accepted',
  'timing',
  'detail',
  // A request is rightly refused, but with another error code.
  'code',
] as const;
export type Consequence = (typeof consequences)[number];

/** Why a check does not count, as a label for reports. No verdict depends on it. */
export type Excuse =
  // The cluster has stopped serving.
  | 'outage'
  // Another case has crashed the broker, or the failure did not occur when the case ran alone.
  | 'neighbour'
  | 'machine'
  // A quota or a missing permission.
  | 'restriction'
  // A topic setting is not in effect: one that only makes the case stricter, one that removes records, or
  // another.
  | 'auxiliary-setting'
  | 'retention-setting'
  | 'setting'
  // The subject refuses a setting on which the requirement depends.
  | 'refused-condition'
  | 'no-background-work'
  // Something else has started a node that the case had stopped.
  | 'undone-stop'
  | 'shortened-wait'
  // A leader or coordinator has moved without a fault or a request of the case.
  | 'leader-moved'
  // A node that the case has not touched has answered late, or has lost a role.
  | 'stalled'
  // The case does not wait for replicas that it has not asked for.
  | 'early-read'
  // The test had already seen this log lose data.
  | 'loss';

export interface Meaning {
  /** @internal A model keeps one failure of a requirement for each value of this field. */
  readonly question?: string;
  /** By default the values decide; see difference.ts. */
  readonly compares?: Compared;
  /** By default it follows from the difference and from the harm of the requirement. */
  readonly consequence?: Consequence;
  /** What it takes to fail this check, such as a fault, if that differs from the case or the requirement. */
  readonly trigger?: Trigger;
  /**
   * The situation of the requirement has not occurred. The check can fail, but proves nothing if it holds.
   */
  readonly isVacuous?: boolean;
  /** In the first test of a feature: a failure does not show that the feature is absent or ignored. */
  readonly isSideIssue?: boolean;
  /** Another requirement that describes the same behaviour. After a failure no case can meet it. */
  readonly disputes?: RequirementId | undefined;
  /** A stable name of the check, by which a known bug refers to it. */
  readonly key?: string;
  /** What went wrong, as a clause, where the compared values would not say it. */
  readonly message?: string;
  /** The API of the response that is checked, if requests of other APIs have followed it. */
  readonly api?: string;
  /** The field of the response that is checked, if the compared value is derived from it. */
  readonly field?: string;
  /** As in `orders-0`: the partition that the account of a failure is about, if the response has several. */
  readonly partition?: string;
  /** For a check that is made later: `recentExchanges()` from the time when the value was read. */
  readonly after?: RecentExchanges;
}

export const sideIssue: Meaning = { isSideIssue: true };

/**
 * Turns the fourth argument of `expect` into a `Meaning`. It throws for an unknown word, because the cases of
 * users may have no types.
 */
export function meaningOf(stated: Meaning | Compared = {}): Meaning {
  const meaning: Meaning = typeof stated === 'string' || 'length' in stated ? { compares: stated } : stated;
  for (const quantity of [meaning.compares].flat()) requireOneOf(quantities, quantity);
  requireOneOf(consequences, meaning.consequence);
  requireOneOf(triggers, meaning.trigger);
  return meaning;
}

function requireOneOf(words: readonly string[], word: string | undefined): void {
  if (word !== undefined && !words.includes(word))
    throw new Error(`a check states "${word}", which is not one of ${words.join(', ')}`);
}

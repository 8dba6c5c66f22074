/** The model of the argument why no acknowledged record is lost, ready for the search. */
import { type Exploration, explore } from '../explore.ts';
import { controllerActions } from './controller.ts';
import { followerActions } from './follower.ts';
import { DurabilityLayout } from './layout.ts';
import { leaderActions } from './leader.ts';
import { metadataActions } from './metadata.ts';
import { type Rules, referenceRules } from './rules.ts';
import { type Bounds, initialState, invariants, type State } from './state.ts';

const actions = { ...leaderActions, ...controllerActions, ...followerActions, ...metadataActions };
export type ActionName = keyof typeof actions;

/** The default searches. Two replicas allow longer histories, and some losses need a third. */
export const defaultBounds: readonly Bounds[] = [
  { replicas: 2, records: 2, changes: 4, crashes: 2 },
  { replicas: 3, records: 2, changes: 2, crashes: 1 },
  { replicas: 3, records: 1, changes: 3, crashes: 1 },
];

/** With its growth, the table of so many states takes about two gigabytes. */
const mostStates = 16_000_000;

/** Searches all states that the rules of the reference can reach after these changes to them. */
export function checkDurability(
  changedRules: Partial<Rules>,
  bounds: Bounds,
  holds: Readonly<Record<string, (state: State) => boolean>> = invariants,
): Exploration<State> {
  const setup = { ...bounds, rules: { ...referenceRules, ...changedRules } };
  const layout = new DurabilityLayout(bounds);
  return explore(
    { bounds: setup, initial: initialState(bounds), layout, rules: actions, invariants: holds },
    mostStates,
  );
}

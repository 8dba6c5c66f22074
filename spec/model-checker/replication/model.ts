/** The model of one replicated partition, ready for the search. */
import { type Exploration, explore } from '../explore.ts';
import { replicationLayout } from './layout.ts';
import type { Rule } from './rules.ts';
import { type Bounds, initialState, invariants, type State } from './state.ts';

/** Large enough for every known mistake in the rules, and searched in a second. */
export const smallBounds: Bounds = { replicas: 3, logSize: 2, records: 2, maxEpoch: 2 };

export interface Question {
  readonly rules: Readonly<Record<string, Rule>>;
  readonly bounds?: Bounds;
  readonly holds?: Readonly<Record<string, (state: State) => boolean>>;
  readonly mostStates?: number;
}

const { WeakIsr, StrongIsr } = invariants;

/**
 * Searches the states that the rules can reach, and checks that committed records are where they have to be.
 */
export function checkReplication({
  rules,
  bounds = smallBounds,
  holds = { WeakIsr, StrongIsr },
  mostStates,
}: Question): Exploration<State> {
  const layout = replicationLayout(bounds);
  return explore({ bounds, initial: initialState(bounds), layout, rules, invariants: holds }, mostStates);
}

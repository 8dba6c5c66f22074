/** The cases of a run: those that the flags select, or one shard of them. */
import type { CaseDefinition, CaseFacts, CaseOutline } from '../../conformance/case.ts';
import { type Durations, recordedDurations } from '../../conformance/runner/durations.ts';
import type { Invocation } from '../../conformance/runner/execution/header.ts';
import {
  casesOfShard,
  planDigest,
  type Shard,
  shardText,
} from '../../conformance/runner/scheduling/shards.ts';
import { type Selection, selectCases } from '../../conformance/runner/selection.ts';
import { loadCases, outlineSuite } from '../../conformance/runner/suite.ts';

/** What a command line says about the cases. */
export interface CaseRequest {
  readonly selection: Selection;
  readonly shard?: Shard;
  /** How long each case takes; by default as recorded. */
  readonly durations?: Durations;
}

/** The cases, and what the report says about their choice. */
export interface ChosenCases<Case> {
  readonly cases: readonly Case[];
  readonly facts: Pick<Invocation, 'shard' | 'shardPlan'>;
}

/**
 * Divides the cases into steps: first those that no earlier run has begun, and then each set of `postponed`.
 */
export function inSteps<Case extends CaseFacts>(
  cases: readonly Case[],
  postponed: readonly ReadonlySet<string>[] = [],
): [first: Case[], ...later: Case[][]] {
  const stepOf = ({ id }: Case): number => postponed.findIndex((ids) => ids.has(id));
  const ofStep = (step: number): Case[] => cases.filter((each) => stepOf(each) === step);
  return [ofStep(-1), ...postponed.map((_, step) => ofStep(step))];
}

/** Selects the cases of a run by its selection and its shard. */
export function chosenCases<Case extends CaseOutline>(
  all: readonly Case[],
  { selection, shard, durations = recordedDurations }: CaseRequest,
): ChosenCases<Case> {
  const selected = selectCases(all, selection);
  if (shard === undefined) return { cases: selected, facts: {} };
  return {
    cases: casesOfShard(selected, shard, durations),
    facts: { shard: shardText(shard), shardPlan: planDigest(selected, durations) },
  };
}

/** Loads the chosen cases for brokers. `few` and `moreCases` take the place of the suite. */
export async function loadChosenCases(
  request: CaseRequest & { readonly few?: readonly string[]; readonly moreCases?: readonly CaseDefinition[] },
): Promise<ChosenCases<CaseDefinition> & { readonly suite: readonly CaseOutline[] }> {
  if (request.few) {
    const suite = [...(await loadCases(request.few)), ...(request.moreCases ?? [])];
    return { suite, ...chosenCases(suite, request) };
  }
  const suite = await outlineSuite();
  const { cases, facts } = chosenCases(suite, request);
  return { suite, cases: await loadCases(cases.map(({ id }) => id)), facts };
}

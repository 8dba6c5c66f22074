/** Chooses the cases of a run by the flags `--select`, `--skip`, `--quick` and `--shard`. */
import type { CaseDefinition, CaseFacts, CaseOutline } from '../../conformance/case.ts';
import type { Claims } from '../../conformance/judging/claims.ts';
import { type Durations, recordedDurations } from '../../conformance/runner/durations.ts';
import type { Invocation } from '../../conformance/runner/execution/header.ts';
import { quickCases, quickDurations } from '../../conformance/runner/scheduling/quick-tests.ts';
import {
  casesOfShard,
  planDigest,
  type Shard,
  shardText,
} from '../../conformance/runner/scheduling/shards.ts';
import {
  BadSelection,
  parsePattern,
  type Selection,
  selectCases,
} from '../../conformance/runner/selection.ts';
import { loadCases, outlineSuite } from '../../conformance/runner/suite.ts';
import { withPrerequisites } from '../../spec/features/index.ts';

/** The flags that choose the cases. */
export interface CaseRequest {
  readonly selection: Selection;
  readonly shard?: Shard;
  /** Whether only the quick tests among the selected ones run. */
  readonly quick?: boolean;
  /** The features that the subject file claims. */
  readonly features?: Claims['features'];
  /** How long each case takes; by default as recorded. */
  readonly durations?: Durations;
}

/** The cases, and what the report says about their choice. */
export interface ChosenCases<Case> {
  readonly cases: readonly Case[];
  readonly facts: Pick<Invocation, 'shard' | 'shardPlan' | 'quick'>;
}

/**
 * Orders the cases for `--continue` in steps: first those that no earlier run has begun, and then each set of
 * `postponed`.
 */
export function inSteps<Case extends CaseFacts>(
  cases: readonly Case[],
  postponed: readonly ReadonlySet<string>[] = [],
): [first: Case[], ...later: Case[][]] {
  const stepOf = ({ id }: Case): number => postponed.findIndex((ids) => ids.has(id));
  const casesInStep = (step: number): Case[] => cases.filter((each) => stepOf(each) === step);
  return [casesInStep(-1), ...postponed.map((_, step) => casesInStep(step))];
}

/** Selects the cases of a run by its selection, `--quick` and its shard. */
export function chosenCases<Case extends CaseOutline>(
  all: readonly Case[],
  request: CaseRequest,
): ChosenCases<Case> {
  const { selection, shard, quick, durations: measured = recordedDurations } = request;
  const selected = quick ? selectQuickCases(all, request) : selectCases(all, selection);
  const facts = quick ? { quick } : {};
  if (shard === undefined) return { cases: selected, facts };

  const durations = quick ? quickDurations(selected, measured) : measured;
  return {
    cases: casesOfShard(selected, shard, durations),
    facts: { ...facts, shard: shardText(shard), shardPlan: planDigest(selected, durations) },
  };
}

/**
 * Returns the selected cases that have a quick test. It throws `BadSelection` if a pattern of `--select` has
 * parameters, or if it or the whole selection has no quick test.
 */
function selectQuickCases<Case extends CaseOutline>(all: readonly Case[], request: CaseRequest): Case[] {
  const { selection } = request;
  const features = request.features && withPrerequisites(request.features);
  const quickOf = (wanted: Selection): Case[] =>
    quickCases(selectCases(all, wanted), { ...(features && { features }) });

  const selected = quickOf(selection);
  for (const pattern of selection.select) {
    if (parsePattern(pattern).axes.size > 0)
      throw new BadSelection(
        `--quick chooses the parameters itself. To run "${pattern}", leave out --quick.`,
      );
    if (quickOf({ select: [pattern], skip: [], reqs: [], levels: [] }).length === 0)
      throw new BadSelection(`The pattern "${pattern}" matches no test of --quick. Leave out --quick.`);
  }
  if (selected.length === 0)
    throw new BadSelection('The selection has no test of --quick. Leave out --quick.');
  return selected;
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

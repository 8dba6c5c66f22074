/** Which failures show that data is lost, changed or stays unavailable. */
import type { CaseDefinition } from '../../../conformance/case.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { SampledMutation } from '../score/sample.ts';
import type { Target, TrialResult } from '../score/trial.ts';

export interface Harm {
  readonly removal: SampledMutation;
  readonly test: Target;
  readonly requirement: RequirementId;
  readonly endsNode?: boolean;
}

/** Whether a violation harms data, or stalls clients after the loss of a node or by breaking the design. */
export function isHarmful(id: RequirementId): boolean {
  const { harm, trigger, designRule } = requirements[id];
  return harm === 'data' || (harm === 'client' && (trigger === 'node-loss' || designRule !== undefined));
}

/** Whether the case is worth a run. Random histories are not, because another seed may miss the harm. */
export const showsHarm = ({ id, checks }: CaseDefinition): boolean =>
  !id.startsWith('properties/') && checks.some(isHarmful);

/** Returns the harm that a run with the removal has shown, if any. */
export function harmOf(removal: SampledMutation, test: Target, result: TrialResult): Harm | undefined {
  const { verdict, violated = [] } = result;
  // A node that ends or hangs leaves its partitions without a leader.
  if (verdict === 'crash' || verdict === 'endless')
    return { removal, test, requirement: 'GUA-003', endsNode: true };

  const harmful = verdict === 'fail' ? violated.filter(isHarmful) : [];
  // The code names the requirements that are nearest to the condition first.
  const requirement =
    removal.requirements.flatMap((named) => harmful.filter((id) => id === named))[0] ?? harmful[0];
  return requirement && { removal, test, requirement };
}

/** What a run has shown about the faults that test a feature. */
import { type Feature, featureOf } from '../../../../spec/features/index.ts';
import { failedChecks } from '../../attempts.ts';
import type { CaseResult } from '../../result.ts';
import type { CaseOutcomes } from '../case-outcomes.ts';
import { type CoreFault, faultsOfFeature, playsFault } from '../core-faults.ts';
import { isSkipped } from '../first-tests.ts';
import { cutsOf, type RunFacts } from './run-facts.ts';

export interface PlayedFault {
  readonly name: string;
  /** `skipped` means that the subject does not offer it. */
  readonly state: 'passed' | 'not passed' | 'not run' | 'skipped';
  /** Why it was skipped or has not run. */
  readonly reason?: string | undefined;
}

/** Whether the test has run to its end, and found nothing that a mechanism of the fault could explain. */
function hasWithstood(result: CaseResult, { tests }: CoreFault): boolean {
  if (result.endedEarly || !['pass', 'warn', 'fail'].includes(result.verdict)) return false;

  return !failedChecks(result).some(
    ({ req, consequence }) => consequence === 'lost' || tests.some((id) => id === featureOf(req)?.id),
  );
}

/**
 * Returns the faults of the feature with their outcomes. It leaves out those that do not exist on the
 * subject.
 */
export function playedFaults(
  feature: Feature | undefined,
  run: RunFacts & { readonly outcomes: CaseOutcomes },
): PlayedFault[] {
  return faultsOfFeature(feature?.id).flatMap((fault): PlayedFault[] => {
    const { name, caseId } = fault;
    const ofCase = run.cases.filter((each) => each.caseId === caseId && (each.isStep || !each.isShortened));
    // A case that is skipped as a whole has one result without parameters.
    const result =
      ofCase.find((each) => playsFault(each, fault)) ??
      ofCase.find(({ axes }) => Object.keys(axes).length === 0);

    if (result && isSkipped(result)) return [{ name, state: 'skipped', reason: result.reason }];
    if (result) return [{ name, state: hasWithstood(result, fault) ? 'passed' : 'not passed' }];
    if (run.outcomes.get(caseId)?.isPartial === false) return [];
    return [{ name, state: 'not run', reason: cutsOf(run).join(' and ') || undefined }];
  });
}

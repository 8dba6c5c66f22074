/**
 * Says for each *core fault*, such as a killed broker, whether the cluster was shown to survive it. These are
 * the faults that expose the bugs of a broker's main mechanisms (`../core-faults.ts`).
 */

import { featureOf } from '../../../../spec/features/index.ts';
import { failedChecks, hasRequiredGap, hasVerdict, isGone } from '../../attempts.ts';
import type { CaseResult } from '../../result.ts';
import type { CaseOutcomes } from '../case-outcomes.ts';
import { type CoreFault, coreFaults, injectsFault, missingEffects } from '../core-faults.ts';
import { isSkipped } from '../first-tests.ts';
import { cutsOf, type RunFacts } from './run-facts.ts';

export interface CoreFaultResult extends Pick<CoreFault, 'name' | 'tests'> {
  /**
   * `not shown` means that its test has run without the evidence, or not to its end. `skipped` means that the
   * subject does not offer the fault, or that it has no effect there.
   */
  readonly state: 'passed' | 'failed' | 'not shown' | 'not run' | 'skipped';
  /** Why it has neither passed nor failed. */
  readonly reason?: string | undefined;
}

type Standing = Pick<CoreFaultResult, 'state' | 'reason'>;

/** If a fault has several results, the earliest state in this list stands. */
const precedence: readonly CoreFaultResult['state'][] = ['failed', 'passed', 'not shown', 'skipped'];

/**
 * Decides the state of a fault by one result. A failure of an unrelated feature does not count against it.
 */
function standingIn(result: CaseResult, { tests, shows }: CoreFault): Standing {
  const { reason, endedEarly, shown = [], readBack } = result;
  const isHarmed = failedChecks(result).some(
    ({ req, consequence }) => consequence === 'lost' || tests.some((id) => id === featureOf(req)?.id),
  );
  if (isHarmed || isGone(result)) return { state: 'failed' };
  if (isSkipped(result)) return { state: hasRequiredGap(result) ? 'not shown' : 'skipped', reason };
  if (endedEarly || !hasVerdict(result))
    return { state: 'not shown', reason: reason ?? 'its test has ended early' };

  const idle = readBack?.withoutEffect?.find((kind) => shows.faults?.includes(kind));
  if (idle) return { state: 'skipped', reason: `the ${idle} found nothing to remove` };

  const hasEvidence = shown.some(
    ({ effect, fault = '' }) => effect === shows.effect && (shows.faults?.includes(fault) ?? true),
  );
  return hasEvidence ? { state: 'passed' } : { state: 'not shown', reason: missingEffects[shows.effect] };
}

function standingOf(fault: CoreFault, run: RunFacts & { readonly outcomes: CaseOutcomes }): Standing {
  const ofCase = run.cases.filter(({ caseId }) => caseId === fault.caseId);
  // A case that is skipped as a whole has one result without parameters.
  const results = ofCase.filter((each) => injectsFault(each, fault) || Object.keys(each.axes).length === 0);
  const [first] = results
    .map((result) => standingIn(result, fault))
    .sort((a, b) => precedence.indexOf(a.state) - precedence.indexOf(b.state));
  if (first) return first;

  return run.outcomes.get(fault.caseId)?.isPartial === false
    ? { state: 'skipped', reason: 'it does not apply to this cluster' }
    : { state: 'not run', reason: cutsOf(run).join(' and ') || undefined };
}

export const coreFaultResults = (run: RunFacts & { readonly outcomes: CaseOutcomes }): CoreFaultResult[] =>
  coreFaults.map((fault) => ({ name: fault.name, tests: fault.tests, ...standingOf(fault, run) }));

/** Applies the rule for stalls to one run of a case. */
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { CaseContext, CaseDefinition } from '../../case.ts';
import { grantedMsOf, type StallRule } from '../../driver/stall-rule.ts';
import { askOnce, runningNodes, type Session } from '../../driver/subject/session.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { workOf } from '../background-work.ts';

/** The parts of a case's run that the rule reads. */
interface RunOfCase {
  readonly execution: { readonly definition: CaseDefinition };
  readonly watched: Session;
  readonly caseSubject: { readonly hasDisturbed: boolean };
  readonly context: Pick<CaseContext, 'enforces' | 'noteGap'>;
}

/**
 * Returns the rule for the waits of the case. The rounds of faults get none: they go on after a failure, and
 * ask the nodes between their own requests (faults/rounds/stalls.ts).
 */
export function stallRuleOf({ execution, watched, caseSubject, context }: RunOfCase): StallRule | undefined {
  const { definition } = execution;
  const { subject } = watched;
  if (definition.isOpenEnded) return undefined;

  // Other cases may wait for work that a broker does once a minute, such as writing a checkpoint.
  const isAboutFailover = (definition.nodes ?? 1) > 1 && workOf(definition).length === 0;
  const answers = async (node: number): Promise<boolean> =>
    (await askOnce(subject, node, thresholds.stallMs).catch(() => undefined)) instanceof Uint8Array;
  return {
    grantedMs: grantedMsOf(subject.waits),
    isRecovering: () => isAboutFailover && caseSubject.hasDisturbed,
    maySkipWaits: definition.isDrawn === true,
    // No machine slows a simulated node down, and a further request would change what happens with a seed.
    areNodesPrompt: async () =>
      subject.clock !== 'real' ||
      (await Promise.all(runningNodes(watched).map(({ id }) => answers(id)))).every(Boolean),
    canFail: (id) =>
      requirements[id as RequirementId]?.level === 'MUST' && context.enforces(id as RequirementId),
    noteSkipped: (what, requirement) =>
      context.noteGap(
        'time',
        `the rest of the wait for ${what}, because the test had already failed`,
        requirement === undefined ? [] : [requirement as RequirementId],
      ),
  };
}

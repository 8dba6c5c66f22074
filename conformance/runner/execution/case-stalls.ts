/**
 * A wait that times out may only show a slow machine. It shows a *stall*, and so a bug, if the promised state
 * stays absent although all nodes answer promptly (driver/stall-rule.ts). This file tells that rule what it
 * needs to know about a running case.
 */
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { CaseContext, CaseDefinition } from '../../case.ts';
import { grantedMsOf, type StallRule } from '../../driver/stall-rule.ts';
import type { Session } from '../../driver/subject/session.ts';
import { areNodesPrompt } from '../../driver/subject/stalls.ts';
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

  // Without a failover a case may wait for work that a broker does once a minute, such as a checkpoint.
  const isAboutFailover = (definition.nodes ?? 1) > 1 && workOf(definition).length === 0;
  return {
    grantedMs: grantedMsOf(subject.waits),
    isRecovering: () => isAboutFailover && caseSubject.hasDisturbed,
    maySkipWaits: definition.isDrawn === true,
    areNodesPrompt: () => areNodesPrompt(watched),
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

/**
 * A case assumes things that may not be so, for example that the broker applies a topic setting. The checks
 * that depend on such a precondition then say nothing. They stay in the result as `untestable`, and
 * `excusedBy` names the precondition.
 *
 * The `Trace` is what the case has compared (`observations`), and how it has ended early (`ending`).
 */
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { consequenceOfObservation, isAboutData } from '../../driver/checks/consequences.ts';
import type { Observation } from '../../driver/checks/expectations.ts';
import type { Excuse } from '../../driver/checks/meaning.ts';
import type { Ending, Unexpected } from '../../driver/endings.ts';
import type { Trace } from './attempt.ts';
import { isCorrupt, isWronglyAccepted } from './retry-rule.ts';

export interface UnmetPrecondition {
  readonly label: Excuse;
  /** How the case ends without it. */
  readonly ending: Ending;
  /**
   * Without the precondition the log may have other records, so checks of data are excused too. The checker
   * of acknowledged data still reads the log.
   */
  readonly changesLog?: boolean;
  /**
   * Whether the requirement applies only under the precondition, so that even a request that it forbids may
   * be valid.
   */
  readonly isConditionOf?: (id: RequirementId) => boolean;
  /** Whether the requirement also holds without the precondition. */
  readonly spares?: (id: RequirementId) => boolean;
  /** The number of checks that were made while it was met. */
  readonly checksBefore?: number;
  /**
   * Set if the precondition only makes the case stricter, so that the checks that hold keep their verdict. It
   * is the text of the gap.
   */
  readonly leftOut?: string;
  /** The unmet precondition also explains why a node is gone. */
  readonly explainsLostNode?: boolean;
  /** For the runner: the cluster may be unusable, or the case must run again without shortened waits. */
  readonly mayBeDown?: boolean;
  readonly needsFullWaits?: boolean;
}

/**
 * Whether the requirement depends on this setting. The requirements about configurations apply to every
 * setting.
 */
export const isAboutSetting = (id: RequirementId, name: string): boolean =>
  id.startsWith('CFG-') || (requirements[id].settings?.includes(name) ?? false);

/** Whether the unmet precondition voids this check or ending. It never voids corrupt data. */
function dependsOn(unmet: UnmetPrecondition, failure: Observation | Unexpected): boolean {
  const { requirement, diagnosis: diag } = failure;
  if (requirement && unmet.spares?.(requirement)) return false;
  const isCondition = requirement !== undefined && unmet.isConditionOf?.(requirement) === true;
  if ('passed' in failure && failure.passed) return isCondition || unmet.leftOut === undefined;

  // What only makes a case stricter does not explain why a consumer is stuck below the high watermark.
  if (unmet.leftOut !== undefined && diag === 'no-progress') return false;

  const { difference } = failure as Partial<Observation>;
  const consequence =
    'passed' in failure ? consequenceOfObservation(failure) : (failure.consequence ?? 'stall');
  const seen = { diag, consequence, ...(difference && { difference }) };
  if (isCorrupt(seen)) return false;
  return (
    isCondition || (!isWronglyAccepted(seen) && (!isAboutData(consequence) || unmet.changesLog === true))
  );
}

/**
 * Returns the ending of the precondition. If that only makes the case stricter, the reason also says what the
 * case has seen without it.
 */
function endingWithout(unmet: UnmetPrecondition, { observations, ending }: Trace): Ending {
  if (unmet.leftOut === undefined || unmet.ending.kind !== 'untestable') return unmet.ending;
  const check = observations.find((each) => !each.passed && dependsOn(unmet, each));
  const ofCheck =
    check && `${check.at ?? check.requirement}: got ${check.actual}, expected ${check.expected}`;
  const seen = ofCheck ?? (ending?.kind === 'unexpected' ? ending.message : undefined);
  return seen ? { ...unmet.ending, reason: `${unmet.ending.reason}; without it, ${seen}` } : unmet.ending;
}

/**
 * Returns the trace with the checks and endings excused that depend on the unmet precondition. The trace gets
 * the precondition's ending, unless that only makes the case stricter or does not explain how the case ended.
 */
export function withUnmetPrecondition(trace: Trace, unmet: UnmetPrecondition): Trace {
  const { label: excusedBy, checksBefore = 0, leftOut } = unmet;
  const { error, ending, ...facts } = trace;
  const earlierEndings = (trace.earlierEndings ?? []).map((each) =>
    !each.excusedBy && dependsOn(unmet, each) ? { ...each, excusedBy } : each,
  );
  const observations = trace.observations.map((each, at) =>
    at >= checksBefore && !each.excusedBy && dependsOn(unmet, each) ? { ...each, excusedBy } : each,
  );

  if (leftOut && !ending && !error && observations.some((each) => !each.excusedBy))
    return {
      ...trace,
      observations,
      gaps: [...(trace.gaps ?? []), { cause: 'not-offered', text: leftOut, requirements: [] }],
    };

  const ended = { ...facts, observations, earlierEndings, ending: endingWithout(unmet, trace) };
  if (ending?.kind === 'gone' || error?.of === 'harness')
    return unmet.explainsLostNode ? ended : { ...trace, observations };
  if (ending?.kind !== 'unexpected') return ended;
  if (dependsOn(unmet, ending))
    return { ...ended, earlierEndings: [...earlierEndings, { ...ending, excusedBy }] };
  return unmet.ending.kind === 'gone'
    ? { ...ended, earlierEndings: [...earlierEndings, ending] }
    : { ...trace, observations, earlierEndings };
}

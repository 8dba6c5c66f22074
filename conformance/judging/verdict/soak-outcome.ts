/**
 * Decides the outcome of a soak from its findings and its final read.
 *
 * Shape   pure functions. `conformance/soak` collects the findings.
 */
import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import type { Suspicion } from '../timeline/focus.ts';

/** What a correct cluster never does. */
export interface Finding extends Suspicion {
  readonly message: string;
  /** The records cannot be read. That ends the soak as a loss does, but they may still exist. */
  readonly isUnreadable?: boolean;
}

/** Numbers of acknowledged records. */
export interface FinalRead {
  readonly read: number;
  readonly unread: number;
}

export interface SoakOutcome {
  /** The findings that count, losses first. */
  readonly problems: Finding[];
  readonly known: Finding[];
  readonly durability: 'kept' | 'lost' | 'unknown';
  readonly undecided?: string;
}

/** Whether the baseline has a row for the finding. */
type IsRecorded = (finding: Finding) => boolean;

export const isLoss = ({ consequence }: Finding): boolean => consequence === 'lost';

/** Whether the finding counts. The row of a case in a baseline says nothing about the data of a soak. */
export const countsInSoak = (finding: Finding, isRecorded: IsRecorded): boolean =>
  isLoss(finding) || ofAcknowledgedData.some((id) => id === finding.requirement) || !isRecorded(finding);

/** Returns the outcome of a soak. `whyEnded` says why a part of it has not run to its end. */
export function soakOutcome(
  findings: readonly Finding[],
  finalRead: FinalRead,
  whyEnded: string | undefined,
  isRecorded: IsRecorded,
): SoakOutcome {
  const all = findings.toSorted((a, b) => Number(isLoss(b)) - Number(isLoss(a)));
  const problems = all.filter((each) => countsInSoak(each, isRecorded));

  const isReadBack = finalRead.read > 0 && finalRead.unread === 0 && !all.some(isLoss);
  const hasLoss = all.some((each) => isLoss(each) && !each.isUnreadable);
  const undecided = whyEnded ?? (isReadBack ? undefined : 'not all records could be read again');
  return {
    problems,
    known: all.filter((each) => !problems.includes(each)),
    durability: hasLoss ? 'lost' : isReadBack ? 'kept' : 'unknown',
    ...(undecided !== undefined && problems.length === 0 && { undecided }),
  };
}

/**
 * Says which checks show lost or changed data, which only the user can accept and no retry clears. It also
 * gives the commands that judge data without tests the same exit codes as a run.
 */

import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import { consequenceOfCheck, isViolation, triggerOfCheck } from '../diagnosis/checks.ts';
import { problemKinds } from '../problem.ts';
import type { CheckResult } from '../result.ts';

/** What a command has found. A failure that the user has accepted is none. */
export interface DataSeen {
  readonly harmed?: boolean;
  readonly unread?: boolean;
  readonly untested?: boolean;
}

/** Returns the code of the gravest condition that a command has found, or 0. */
export function exitCodeOfData({ harmed, unread, untested }: DataSeen): number {
  const kind = (harmed && 'data') || (unread && 'unread') || (untested && 'untested');
  return kind ? problemKinds[kind].code : 0;
}

/**
 * Whether the check shows lost or changed data: it has failed on acknowledged data or on records, or has
 * found a loss under a SHOULD. A warning about an invalid request is none.
 */
export function harmsData(check: CheckResult): boolean {
  if (!isViolation(check)) return false;
  const consequence = consequenceOfCheck(check);
  if (check.verdict === 'warn') return consequence === 'lost' && triggerOfCheck(check) !== 'invalid';
  return (
    ofAcknowledgedData.some((id) => id === check.req) || consequence === 'lost' || consequence === 'records'
  );
}

/**
 * A late wait whose timeout is a known failure would not fail the run, so it does not leave the run undecided
 * either.
 */

import type { LeftOut, OpenWait } from '../../judging/report.ts';
import { idOf } from '../../judging/result.ts';
import type { Baseline } from './baseline.ts';
import { isOfVerdict } from './diagnoses.ts';
import { wholeRowOf } from './whole-rows.ts';

/** Removes the open waits for a requirement that the baseline lists as failing in their case. */
export function withoutKnownWaits(leftOut: LeftOut, baseline: Baseline | undefined): LeftOut {
  if (baseline === undefined || leftOut.openWaits === undefined) return leftOut;
  const { failures, wholeRows = [] } = baseline;
  const hasRow = (id: string, test: string): boolean =>
    failures.some(
      (row) => row.requirement === id && !isOfVerdict(row) && row.cases.map(idOf).includes(idOf(test)),
    );
  const isKnown = ({ test, requirements }: OpenWait): boolean =>
    requirements.every((id) => wholeRowOf(wholeRows, id)) || requirements.some((id) => hasRow(id, test));
  return { ...leftOut, openWaits: leftOut.openWaits.filter((wait) => !isKnown(wait)) };
}

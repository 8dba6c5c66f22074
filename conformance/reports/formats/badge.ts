/**
 * The data of a badge, as the endpoint badge of shields.io reads it.
 *
 * Shape   counts MUSTs, not cases. Grey if the run was incomplete or tested a selection: such a result says
 *         nothing about the whole.
 */

import type { Report } from '../../judging/report.ts';
import { assessmentOfReport } from '../derived-facts.ts';
import { isViolatedByKnownFaults } from '../known-faults.ts';
import { jsonDocument } from './plain-text.ts';

/** The badge as one JSON document. */
export function renderBadge(report: Report): string {
  const { header, summary, cases } = report;
  const { release, profiles } = header.subject.claims;
  const { requirements, cuts } = assessmentOfReport(report);
  const musts = requirements.filter(({ level }) => level === 'MUST');
  const met = musts.filter(({ state }) => state === 'covered-pass').length;
  const failed = musts.filter(({ state }) => state === 'covered-fail');
  const violated = failed.length;
  const known = failed.filter(({ id }) => isViolatedByKnownFaults(id, cases)).length;
  const isPartial = cuts.length > 0;
  const ending = `${known > 0 ? `, ${known} with known bugs` : ''}${isPartial ? ', incomplete' : ''}`;
  return jsonDocument({
    schemaVersion: 1,
    label: `Kafka ${release} ${profiles.join(', ')}`,
    message: `${met}/${met + violated} tested requirements${ending}`,
    color: colourOf(
      violated > known || summary.exitCode === 1,
      isPartial || summary.exitCode !== 0,
      cases.some(({ knownFault }) => knownFault !== undefined),
    ),
  });
}

/** Chooses the colour of the badge. */
function colourOf(isViolated: boolean, isUndecided: boolean, hasKnownFaults: boolean): string {
  if (isViolated) return 'red';
  if (isUndecided) return 'lightgrey';
  return hasKnownFaults ? 'yellow' : 'brightgreen';
}

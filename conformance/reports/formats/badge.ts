/**
 * Writes the score of a run as JSON for an endpoint badge of shields.io. The badge is grey if the run was
 * incomplete or tested a selection, because such a result says nothing about the whole.
 */

import type { Report } from '../../judging/report.ts';
import { assessmentOfReport } from '../derived-facts.ts';
import { isViolatedByKnownBugs } from '../known-bugs.ts';
import { claimText, scoreText } from '../score.ts';
import { jsonDocument } from './markup.ts';

export function renderBadge(report: Report): string {
  const { summary, cases } = report;
  const { requirements, whyPartial } = assessmentOfReport(report);
  const isViolated = requirements.some(
    ({ id, level, state }) =>
      level === 'MUST' && state === 'covered-fail' && !isViolatedByKnownBugs(id, cases),
  );
  const isPartial = whyPartial.length > 0;
  return jsonDocument({
    schemaVersion: 1,
    label: claimText(report),
    message: `${scoreText(report)}${isPartial ? ', partial run' : ''}`,
    color: colourOf(
      isViolated || summary.exitCode === 1,
      isPartial || summary.exitCode !== 0,
      cases.some(({ knownFault }) => knownFault !== undefined),
    ),
  });
}

function colourOf(isViolated: boolean, isUndecided: boolean, hasKnownBugs: boolean): string {
  if (isViolated) return 'red';
  if (isUndecided) return 'lightgrey';
  return hasKnownBugs ? 'yellow' : 'brightgreen';
}

/**
 * Chooses the cases that `ktck repro` runs for a requirement or an API: one that has failed, or else the
 * simplest ones.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isViolation } from '../../conformance/judging/diagnosis/checks.ts';
import { nameOf } from '../../conformance/judging/result.ts';
import { BadSelection } from '../../conformance/runner/selection.ts';
import { outlineSuite } from '../../conformance/runner/suite.ts';
import { readReport } from '../io/read-report.ts';
import { apiNamed, requirementsNamed, simplestCases } from './named-requirements.ts';
import { reportPath } from './run-report.ts';
import type { RunRequest } from './run-request.ts';

export interface ReproChoice extends Pick<RunRequest, 'seed' | 'profiles' | 'release' | 'debugged'> {
  readonly select: readonly string[];
  /** A sentence that says why these cases were chosen. It is absent if the user has named them. */
  readonly note?: string;
}

const mostCases = 3;

/** Chooses the cases that `ktck repro` runs for a pattern, a requirement or an API. */
export async function reproChoice(word: string, address: string): Promise<ReproChoice> {
  const suite = await outlineSuite();
  const ids: readonly string[] = requirementsNamed(word);
  const api = apiNamed(word)?.name;
  // `produce` is a folder of cases, and `Produce` an API.
  if ((ids.length === 0 && !api) || suite.some(({ id }) => id.startsWith(`${word}/`)))
    return { select: [word] };
  const debugged = api ? [] : ids;
  const folder = reportPath({ address });
  const report = existsSync(join(folder, 'report.json')) ? readReport(folder) : undefined;
  const [failed] = (report?.cases ?? [])
    .filter(({ checks }) =>
      checks
        .filter(isViolation)
        .some(({ req, exchange }) => (api ? exchange?.api === api : ids.includes(req))),
    )
    .sort((a, b) => a.durationMs - b.durationMs);
  if (report && failed) {
    const { profiles, release } = report.header.subject.claims;
    const note = `Repeating the quickest failure of ${word} in ${folder}.`;
    return {
      select: [nameOf(failed)],
      seed: report.header.invocation.seed,
      profiles,
      release,
      debugged,
      note,
    };
  }
  const all = simplestCases(suite, ids).map(({ id }) => id);
  if (all.length === 0) throw new BadSelection(`No case for brokers checks ${word}.`);
  const select = all.slice(0, mostCases);
  const note = `Running ${select.length} of the ${all.length} cases of ${word} until one fails: ${select.join(', ')}.`;
  return { select, debugged, note };
}

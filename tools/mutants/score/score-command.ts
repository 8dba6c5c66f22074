/** `npm run mutants -- --generated`, `--fields` and `--bugs`: the searches for a case that fails. */

import type { CaseDefinition } from '../../../conformance/case.ts';
import { BadSelection, selectCases } from '../../../conformance/runner/selection.ts';
import { loadSuite } from '../../../conformance/runner/suite.ts';
import { flags, jobs, numberOf, only, usageError } from '../command-line.ts';
import { runBugs } from './bug-command.ts';
import { runFields } from './field-mutants.ts';
import { runReports } from './field-reports.ts';
import { runGenerated } from './generated-mutants.ts';
import { scoreQuickTests } from './quick-score.ts';
import { bySubjectFile, withAllMeans } from './scores.ts';

export async function runScore(): Promise<number> {
  if (flags.generated && flags.write && (flags.only !== undefined || flags.select))
    usageError('--write records a whole sample on all cases: leave out --only and --select.');
  const request = {
    size: numberOf('sample', 100),
    seed: numberOf('seed', 1, 0),
    only,
    cases: await selectedCases(flags.select ?? []),
    hasAllCases: !flags.select,
    isChangedOnly: flags.changed,
    isOwnOnly: flags.own,
    jobs,
    isContinued: flags.continue,
    isWritten: flags.write,
  };
  if (flags.reports) return await runReports(request);
  if (flags.bugs === 'known' || flags.bugs === 'held-out')
    return await (flags.quick
      ? scoreQuickTests({ ...request, list: flags.bugs, others: flags.select ?? ['*'] })
      : runBugs({ ...request, list: flags.bugs }));
  if (!flags.generated) return await runFields(request);
  return await runGenerated({ ...request, score: flags['subject-file'] ? bySubjectFile : withAllMeans });
}

async function selectedCases(select: readonly string[]): Promise<CaseDefinition[]> {
  try {
    return selectCases(await loadSuite(), { select, skip: [], reqs: [], levels: [] });
  } catch (error) {
    if (error instanceof BadSelection) usageError(error.message);
    throw error;
  }
}

/** Checks the flags of `npm run mutants -- --generated`, `--fields` and `--bugs`, and runs the one that was asked for. */

import type { CaseDefinition } from '../../../conformance/case.ts';
import { BadSelection, selectCases } from '../../../conformance/runner/plan.ts';
import { loadSuite } from '../../../conformance/runner/suite.ts';
import { refuse, wholeNumber } from '../../flags.ts';
import { runBugs } from './bug-command.ts';
import { runFields } from './field-mutants.ts';
import { runReports } from './field-reports.ts';
import { runGenerated } from './generated-mutants.ts';
import { bySubjectFile, withAllMeans } from './scores.ts';

interface Flags {
  readonly generated: boolean;
  readonly 'subject-file': boolean;
  readonly changed: boolean;
  readonly own: boolean;
  readonly reports: boolean;
  readonly continue: boolean;
  readonly write: boolean;
  readonly bugs?: string;
  readonly only?: string;
  readonly jobs?: string;
  readonly sample?: string;
  readonly seed?: string;
  readonly select?: readonly string[];
}

const ofSearches = ['jobs', 'continue', 'write'];

function flagsOfKind({ generated, bugs, reports }: Flags): string[] {
  if (bugs !== undefined) return ['bugs', 'own', ...ofSearches];
  if (generated) return ['generated', 'subject-file', 'sample', 'seed', ...ofSearches];
  return reports ? ['reports', 'fields', 'sample', 'seed'] : ['fields', 'changed', 'own', ...ofSearches];
}

export async function runScore(help: string, flags: Flags): Promise<number> {
  const known = flagsOfKind(flags);
  const other = Object.entries(flags).find(
    ([name, value]) => value && ![...known, 'only', 'select'].includes(name),
  );
  if (other) refuse(help, `--${other[0]} does not go with --${known[0]}.`);
  if (flags.generated && flags.write && (flags.only !== undefined || flags.select))
    refuse(help, '--write records a whole sample on all cases: leave out --only and --select.');
  const request = {
    size: wholeNumber(help, 'sample', flags.sample ?? '100'),
    seed: wholeNumber(help, 'seed', flags.seed ?? '1', 0),
    only: flags.only ?? '',
    cases: await selectedCases(help, flags.select ?? []),
    hasAllCases: !flags.select,
    isChangedOnly: flags.changed,
    isOwnOnly: flags.own,
    jobs: wholeNumber(help, 'jobs', flags.jobs ?? '2'),
    isContinued: flags.continue,
    isWritten: flags.write,
  };
  if (flags.reports) return await runReports(request);
  if (flags.bugs === 'known' || flags.bugs === 'held-out')
    return await runBugs({ ...request, list: flags.bugs });
  if (flags.bugs !== undefined) refuse(help, `--bugs takes known or held-out, not '${flags.bugs}'.`);
  if (!flags.generated) return await runFields(request);
  return await runGenerated({ ...request, score: flags['subject-file'] ? bySubjectFile : withAllMeans });
}

async function selectedCases(help: string, select: readonly string[]): Promise<CaseDefinition[]> {
  try {
    return selectCases(await loadSuite(), { select, skip: [], reqs: [], levels: [] });
  } catch (error) {
    if (error instanceof BadSelection) refuse(help, error.message);
    throw error;
  }
}

/**
 * `npm run mutants -- --conditions`: removes each condition of the core mechanisms that no mutant changes,
 * and prints a mutant for each removal that does harm.
 */
import { readBugs } from '../../../conformance/mutants/source/catalogue.ts';
import { loadSuite } from '../../../conformance/runner/suite.ts';
import { sourceText } from '../../case-sources.ts';
import { flags, jobs, numberOf, only, usageError } from '../command-line.ts';
import { openJournal, progress } from '../score/journal.ts';
import { brokerFiles, placed } from '../score/sample.ts';
import { bySubjectFile } from '../score/scores.ts';
import { Trials } from '../score/trials.ts';
import { say } from '../try-bugs.ts';
import { showsHarm } from './harm.ts';
import { isChangedBy, mutantOf } from './removal-mutants.ts';
import { searchHarms } from './removal-search.ts';
import { removalsOf } from './removals.ts';

/** Returns the exit code: 1 if a condition needs a mutant. */
export async function runConditions(): Promise<number> {
  const files = brokerFiles().filter((file) => bySubjectFile.changes(file) && file.includes(only));
  if (files.length === 0) usageError(`No file of the core mechanisms has '${only}' in its path.`);
  const rounds = numberOf('rounds', 5);
  const mutants = readBugs('requirement', 'safety');
  const all = files.flatMap((file) => removalsOf(file, sourceText(file)));
  const removals = all.filter((each) => !mutants.some((mutant) => isChangedBy(each, mutant))).map(placed);
  progress(`Of ${all.length} removals, ${removals.length} change a condition without a mutant.`);

  const journal = openJournal(`conditions-${only.replaceAll('/', '-')}`, flags.continue);
  const trials = new Trials({ journal, jobs, mutations: removals, isOneOperation: true });
  const cases = (await loadSuite()).filter(showsHarm);
  const search = searchHarms(trials, removals, cases, rounds);
  const { harms, unreached, disturbing } = await search.finally(() => trials.stop());

  for (const harm of harms) say(JSON.stringify(mutantOf(harm)));
  progress(
    `${harms.length} removals do harm, and ${unreached.length} make no difference in any of the tests.`,
  );
  progress(`${disturbing.length} make several tests fail without harm, and ran only on some of the others.`);
  return harms.length > 0 ? 1 : 0;
}

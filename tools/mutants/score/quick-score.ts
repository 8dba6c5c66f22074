/**
 * `npm run mutants -- --bugs known --quick`: how many bugs the tests of `ktck run --quick` find on three
 * equal nodes.
 *
 * Shape   only the bugs that some test finds on these nodes count. Each first meets the quick tests of its
 *         recorded case, or all steps if that is a situation. If they pass, it meets all quick tests.
 */

import { idOf } from '../../../conformance/judging/result.ts';
import type { Bug } from '../../../conformance/mutants/source/format.ts';
import { quickCases } from '../../../conformance/runner/scheduling/quick-tests.ts';
import { outlineSuite } from '../../../conformance/runner/suite.ts';
import { isrClaims } from '../../../tests/support/equal-nodes.ts';
import { say, tryBugs } from '../try-bugs.ts';
import { type BugList, bugsOfList } from './bug-lists.ts';
import { openJournal } from './journal.ts';
import type { ScoreRequest } from './score-request.ts';
import { isFound } from './search.ts';
import { Trials } from './trials.ts';

type Request = ScoreRequest & {
  readonly list: BugList;
  /** The patterns of the quick tests for a bug that its recorded case does not find. */
  readonly others: readonly string[];
};

const allSteps = 'situations/*';
/** No operation of a quick test takes so long on a correct broker. */
const cpuMs = 10_000;

const recordedCaseOf = ({ foundBy }: Bug): string => idOf(foundBy!.equalNodes!);

/** Prints for each bug whether it is found, and then the score. Returns the exit code, which is always 0. */
export async function scoreQuickTests(request: Request): Promise<number> {
  const { list, only, jobs, isContinued, isOwnOnly, others } = request;
  const bugs = bugsOfList(list).filter(({ id, foundBy }) => id.includes(only) && foundBy?.equalNodes);
  const quick = new Set(quickCases(await outlineSuite(), isrClaims).map(({ id }) => id));
  const trials = new Trials({
    journal: openJournal(`${list}-bugs-quick`, isContinued),
    jobs,
    mutations: [],
    exampleProfiles: isrClaims.profiles,
    hasEqualNodes: true,
    isQuick: true,
    replacements: new Map(bugs.map((bug) => [bug.id, bug])),
  });

  /** Returns the first pattern whose quick tests fail with the bug, and pass without it. */
  const findingPattern = async (bug: Bug): Promise<string | undefined> => {
    const recorded = recordedCaseOf(bug);
    const own = recorded.startsWith('situations/') ? [allSteps] : quick.has(recorded) ? [recorded] : [];
    for (const caseId of new Set([...own, ...(isOwnOnly ? [] : others)])) {
      const target = { caseId, mode: 'kraft', release: isrClaims.release } as const;
      const { verdict } = await trials.run({ ...target, cpuMs, reached: new Set() }, [bug.id]);
      if (isFound({ result: verdict }) && (await trials.record(target)).verdict === 'pass') return caseId;
    }
    return undefined;
  };

  const lines = (pattern: string | undefined, bug: Bug): string[] => [
    `${bug.id}: ${pattern ? `found by ${pattern}` : `not found; recorded for ${bug.foundBy!.equalNodes}`}`,
  ];
  const patterns = await tryBugs(bugs, findingPattern, { jobs, lines }).finally(() => trials.stop());
  say(`The quick tests find ${patterns.filter(Boolean).length} of ${bugs.length} bugs.`);
  return 0;
}

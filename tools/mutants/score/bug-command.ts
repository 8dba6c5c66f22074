/**
 * `npm run mutants -- --bugs`: runs each bug on its recorded case, and searches for the others.
 *
 * Shape   known bugs that three equal nodes do not show are also tried on the other clusters. Each find is
 *         written at once.
 * Errors  the exit code is 1 if a bug with a recorded case is no longer found.
 */

import { writeFoundBy } from '../../../conformance/mutants/source/catalogue.ts';
import { type Bug, type Cluster, clusters } from '../../../conformance/mutants/source/format.ts';
import { say, tryBugs } from '../try-bugs.ts';
import { type BugList, bugsOfList, clusterOf, faultsOfBugs } from './bug-lists.ts';
import { BugTrials } from './bug-trials.ts';
import { openJournal, progress } from './journal.ts';
import type { ScoreRequest } from './score-request.ts';

type Request = ScoreRequest & { readonly list: BugList };

const reasonOf = ({ invisible, gap }: Bug): string | undefined =>
  invisible ? `invisible to clients. ${invisible}` : gap && `open gap. ${gap}`;

export async function runBugs(request: Request): Promise<number> {
  const bugs = bugsOfList(request.list).filter(({ id }) => id.includes(request.only));
  const faults = bugs.length > 0 ? faultsOfBugs(bugs) : [`No bug has '${request.only}' in its id.`];
  for (const fault of faults) progress(fault);
  if (faults.length > 0) return 1;
  let open = await notFoundOn(
    'equalNodes',
    bugs.filter(({ mode }) => mode !== 'zk'),
    request,
  );
  open.push(...bugs.filter(({ mode }) => mode === 'zk'));
  if (request.list === 'known')
    for (const cluster of clusters.slice(1)) open = await notFoundOn(cluster, open, request);
  const lost = open.filter(clusterOf);
  const otherwise = request.isOwnOnly ? 'not searched' : 'not found';
  for (const bug of open)
    say(`${bug.id}: ${lost.includes(bug) ? 'no longer found' : (reasonOf(bug) ?? otherwise)}`);
  say(`${bugs.length - open.length} of ${bugs.length} bugs are found.`);
  return lost.length > 0 ? 1 : 0;
}

async function notFoundOn(cluster: Cluster, bugs: readonly Bug[], request: Request): Promise<Bug[]> {
  const { list, cases, jobs, isWritten } = request;
  const open = new Set(bugs);
  const found = (bug: Bug, caseId: string): void => {
    if (!open.delete(bug)) return;
    say(`${bug.id}: found by ${caseId} (${cluster})`);
    if (isWritten) writeFoundBy(bug, cluster, caseId);
  };
  const journal = openJournal(`${list}-bugs-${cluster}`, request.isContinued);
  const trials = new BugTrials({ cluster, bugs, journal, jobs, found });
  try {
    const recorded = bugs.filter(({ foundBy }) => foundBy?.[cluster]);
    await tryBugs(recorded, (bug) => trials.tryCase(bug, bug.foundBy![cluster]!), { jobs });
    if (request.isOwnOnly || open.size === 0) return [...open];
    await trials.search([...open], cases);
    if (isWritten && request.hasAllCases) for (const bug of open) writeFoundBy(bug, cluster, null);
    return [...open];
  } finally {
    trials.stop();
  }
}

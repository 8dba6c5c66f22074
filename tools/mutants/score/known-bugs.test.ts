/** Tests that known bugs stay found. The commit chooses the sample. */
import { expect, test } from 'vitest';
import { digest } from '../../../conformance/driver/chance.ts';
import { currentCommit } from '../../../conformance/ledger/measured-commit.ts';
import { selectCases } from '../../../conformance/runner/plan.ts';
import { loadSuite } from '../../../conformance/runner/suite.ts';
import { type Bug, clusterOf, faultsOfBugs, readBugs } from './bug-lists.ts';
import { BugTrials } from './bug-trials.ts';
import { openJournal } from './journal.ts';

const casesOf = ({ foundBy = {} }: Bug): string[] => Object.values(foundBy).filter((each) => each !== null);
const recorded = readBugs('known').filter((bug) => casesOf(bug).length > 0);
const commit = currentCommit();
const sample = recorded
  .toSorted((a, b) => (digest(commit + a.id) < digest(commit + b.id) ? -1 : 1))
  .slice(0, 3);

async function isFound(bug: Bug): Promise<boolean> {
  const cluster = clusterOf(bug)!;
  const finds: Bug[] = [];
  const journal = openJournal('sample-of-bugs', false);
  const trials = new BugTrials({ cluster, bugs: [bug], journal, jobs: 1, found: (one) => finds.push(one) });
  await trials.tryCase(bug, bug.foundBy![cluster]!).finally(() => trials.stop());
  return finds.length > 0;
}

test.for(sample)('$id is still found', { timeout: 600_000 }, async (bug) => {
  expect(await isFound(bug), `npm run mutants -- --bugs known --own --only ${bug.id}`).toBe(true);
});

test('a change without an effect is not found', async () => {
  expect(await isFound({ ...recorded[0]!, to: recorded[0]!.from })).toBe(false);
});

test('a change that no longer fits the reference is reported', () => {
  expect(faultsOfBugs([{ ...recorded[0]!, from: 'no such code' }])).toHaveLength(1);
});

test('each recorded case exists', async () => {
  const suite = await loadSuite();
  for (const pattern of new Set([...recorded, ...readBugs('held-out')].flatMap(casesOf)))
    expect(selectCases(suite, { select: [pattern], skip: [], reqs: [], levels: [] })).not.toEqual([]);
});

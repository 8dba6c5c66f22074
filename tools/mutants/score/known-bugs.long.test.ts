/** Tests that known bugs stay found. `KTCK_SEED` chooses the sample. */
import { expect, test } from 'vitest';
import { loadMutants, mutantAdapter, openMutant } from '../../../adapters/reference/mutant-adapter.ts';
import { digest } from '../../../conformance/driver/chance.ts';
import { type Bug, type Cluster, clusters } from '../../../conformance/mutants/source/format.ts';
import { selectCases } from '../../../conformance/runner/selection.ts';
import { loadSuite } from '../../../conformance/runner/suite.ts';
import { isThorough, seed } from '../../../tests/support/sim-run.ts';
import { bugsOfList, clusterOf, faultsOfBugs } from './bug-lists.ts';
import { BugTrials } from './bug-trials.ts';
import { openJournal } from './journal.ts';

const casesOf = ({ foundBy = {} }: Bug): string[] => Object.values(foundBy).filter((each) => each !== null);
const recorded = bugsOfList('known').filter((bug) => casesOf(bug).length > 0);
const shuffled = recorded.toSorted((a, b) => (digest(seed + a.id) < digest(seed + b.id) ? -1 : 1));
const isLong = (bug: Bug): boolean => casesOf(bug).some((id) => /^(situations|properties)\//.test(id));
const sample = [
  ...shuffled.filter((bug) => !isLong(bug)).slice(0, isThorough ? 10 : 3),
  ...shuffled.filter(isLong).slice(0, isThorough ? 1 : 0),
];

/** The ids of the bugs that their recorded cases do not find. */
async function missedOn(cluster: Cluster, bugs: readonly Bug[]): Promise<string[]> {
  const missed = new Set(bugs.map(({ id }) => id));
  const journal = openJournal('sample-of-bugs', false);
  const trials = new BugTrials({ cluster, bugs, journal, jobs: 1, found: ({ id }) => missed.delete(id) });
  try {
    for (const bug of bugs) await trials.tryCase(bug, bug.foundBy![cluster]!);
    return [...missed];
  } finally {
    trials.stop();
  }
}

test.for(clusters.filter((cluster) => sample.some((bug) => clusterOf(bug) === cluster)))(
  'a sample is still found: %s',
  { timeout: 900_000 },
  async (cluster) => {
    const bugs = sample.filter((bug) => clusterOf(bug) === cluster);
    expect(await missedOn(cluster, bugs), 'npm run mutants -- --bugs known --own --only ID').toEqual([]);
  },
);

test('each bug has either a case or one reason why it has none', () => {
  const wrong = bugsOfList('known').filter(
    (bug) => [clusterOf(bug), bug.invisible, bug.gap].filter(Boolean).length !== 1,
  );
  expect(wrong.map(({ id }) => id)).toEqual([]);
});

test('a change without an effect is not found', async () => {
  const bug = { ...recorded[0]!, to: recorded[0]!.from };
  expect(await missedOn(clusterOf(bug)!, [bug])).toEqual([bug.id]);
});

test('a change that no longer fits the reference is reported', () => {
  expect(faultsOfBugs([{ ...recorded[0]!, from: 'no such code' }])).toHaveLength(1);
});

test('a step that its chapter lacks is reported', () => {
  expect(faultsOfBugs([{ ...recorded[0]!, step: '13-index.md#entries' }])).toEqual([]);
  expect(faultsOfBugs([{ ...recorded[0]!, step: '13-index.md#none' }])).toHaveLength(1);
});

test('two bugs with one id are reported', () => {
  expect(faultsOfBugs([recorded[0]!, { ...recorded[1]!, id: recorded[0]!.id }])).toHaveLength(1);
});

test('held-out bugs are not among those that decide requirements and the order of cases', async () => {
  const heldOut = bugsOfList('held-out').map(({ id }) => id);
  const deciding = [...(await loadMutants()), ...bugsOfList('known')];
  expect(heldOut).not.toEqual([]);
  expect(deciding.filter(({ id }) => heldOut.includes(id))).toEqual([]);
});

test('a listed bug starts by its id, and with all its changes', async () => {
  const bug = bugsOfList('known').find(({ also }) => also)!;
  await (await mutantAdapter.open(`builtin:mutant/${bug.id}`, { seed })).stop();
  const also = [{ ...bug.also[0], from: 'no such code' }];
  await expect(openMutant({ ...bug, also }, '', seed)).rejects.toThrow('occurs 0 times');
});

test('each recorded case exists', async () => {
  const suite = await loadSuite();
  for (const pattern of new Set([...recorded, ...bugsOfList('held-out')].flatMap(casesOf)))
    expect(selectCases(suite, { select: [pattern], skip: [], reqs: [], levels: [] })).not.toEqual([]);
});

/**
 * Goal    a case that gets more brokers than it has asked for passes on a correct cluster, as it does with
 *         `topology.nodes: [3]` or `[1, 5]`.
 * Method  the simulated reference in both modes. A sample of the cases runs, or all with `KTCK_ALL_CASES=1`.
 *         several-brokers.long.test.ts has the plain cases for one broker in KRaft mode.
 */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import type { CaseDefinition } from '../../conformance/case.ts';
import type { Claims } from '../../conformance/judging/claims.ts';
import {
  allProfiles,
  briefSuite,
  everyNth,
  limits,
  lineOf,
  repeating,
  seed,
  simRun,
} from '../support/sim-run.ts';

const claimsOf: Readonly<Record<string, Claims>> = {
  kraft: allProfiles,
  zk: { ...allProfiles, release: '3.9.2', mode: 'zk' },
};
const suite = (await briefSuite()).filter(({ nodes = 1 }) => nodes < 5);
const command = repeating('tests/subjects/more-nodes.long.test.ts');

/** Runs the cases on three brokers, or on five if they ask for three. Returns the results that are wrong. */
async function faultsOf(mode: string, cases: readonly CaseDefinition[]): Promise<string[]> {
  const claims = claimsOf[mode]!;
  const results = [];
  // Each case gets a new simulation, so that its course does not depend on the sample.
  for (const definition of cases) {
    const inner = await openSimulated(claims, undefined, seed);
    const call = (name, args) =>
      inner.call(name, name === 'cluster.start' ? { ...args, nodes: (args.nodes ?? 1) < 3 ? 3 : 5 } : args);
    results.push(...(await simRun({ ...inner, call }, [definition], {}, { claims })).results);
  }
  expect(results.map(({ verdict }) => verdict)).toContain('pass');
  return results
    .filter(({ verdict }) => !['pass', 'inapplicable', 'untestable'].includes(verdict))
    .map(lineOf);
}

const needsZooKeeper = ({ needs = [] }: CaseDefinition): boolean => needs.includes('zookeeper');

test.each([
  ['zk', 'broker-failure/stopping-broker'],
  ['zk', 'zookeeper-membership/zookeeper-away'],
  ['zk', 'controller-election/deleted-controller'],
  ['kraft', 'membership/after-unregistration'],
  ['kraft', 'transactions/absent-brokers'],
])('in mode %s, %s passes with more brokers', limits, async (mode, caseId) => {
  const cases = suite.filter(({ id }) => id === caseId);
  expect(await faultsOf(mode, cases), command).toEqual([]);
});

test('cases for KRaft mode pass with more brokers', limits, async () => {
  const cases = suite.filter((each) => !needsZooKeeper(each) && ((each.nodes ?? 1) > 1 || each.controllers));
  expect(await faultsOf('kraft', everyNth(40, cases)), command).toEqual([]);
});

test('cases pass with more brokers in ZooKeeper mode', limits, async () => {
  const own = suite.filter(needsZooKeeper);
  const others = suite.filter((each) => !needsZooKeeper(each));
  expect(await faultsOf('zk', [...everyNth(15, own), ...everyNth(150, others)]), command).toEqual([]);
});

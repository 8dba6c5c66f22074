/**
 * Goal    the cases of the profile `isr` decide their requirements on the cluster of `ktck init cluster`.
 * Method  the reference runs on three nodes that are controllers too. It has few APIs and fixed settings, and
 *         its followers serve no consumers. Each case must pass on it, and fail with a second change.
 */

import { expect, test } from 'vitest';
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { isViolation } from '../../conformance/judging/diagnosis/checks.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import type { Mutant } from '../../conformance/mutants/source/format.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { runLimited } from '../../tools/mutants/limited/limited-run.ts';
import { everyNth, lineOf } from '../support/sim-run.ts';

const names = [
  ...['AlterPartitionReassignments', 'AddPartitionsToTxn', 'DescribeProducers'].map((api) => `hides:${api}`),
  ...['max:Fetch:11', 'max:ListOffsets:5', 'max:CreateTopics:4', 'max:Metadata:8'],
  'refuses:index.interval.bytes',
];

const noFollowerReads = {
  file: 'reference/partitions/fetch/fetch-params.ts',
  from: 'const FOLLOWERS_SERVE_SINCE_VERSION = 11;',
  to: 'const FOLLOWERS_SERVE_SINCE_VERSION = 100;',
};

/** Runs the case on that cluster, with the changes of a mutant if one is given. */
async function resultsOf(caseId: string, bug?: Mutant): Promise<readonly CaseResult[]> {
  const also = bug ? [bug, ...(bug.also ?? [])].map(({ file, from, to }) => ({ file, from, to })) : [];
  const identity = { id: 'equal-nodes', requirement: 'FET-033', killedBy: caseId };
  const mutant: Mutant = { ...identity, ...noFollowerReads, also, mode: 'combined' };
  const observer = { apis: [], lacks: ['config', 'dataDir', 'listen'] } as const;
  return await runLimited({ names, brokers: 3 }, await loadCases([caseId]), { mutant, observer });
}

test.each(
  everyNth(3, [
    ['controller/replicas-of-new-partitions', 'TOP-053-a'],
    ['election/higher-minimum', 'ELE-035-a'],
    ['election/higher-minimum', 'ELE-035-b'],
    ['election/unclean-elections', 'ELE-032-a'],
    ['index/across-restarts', 'LOF-003-c'],
    ['index/every-offset-and-time', 'LOF-003-f'],
    ['isr/follower-that-keeps-up', 'ISR-002-a'],
    ['isr/not-a-replica', 'ISR-023-a'],
    ['isr/paused-leader', 'DRC-010-a'],
    ['isr/paused-leader', 'PURG-009-a'],
    ['isr/refused-change', 'ISR-009-a'],
    ['membership/new-controller', 'REG-044-a'],
    ['offsets/across-restarts', 'OLE-003-b'],
    ['offsets/after-an-election', 'LOF-016-a'],
    ['replication/alternating-leaders', 'REP-001-k'],
    ['replication/alternating-leaders', 'REP-027-d'],
  ]),
)('%s passes on three equal nodes, and fails on %s', { timeout: 300_000 }, async (caseId, mutantId) => {
  const bug = (await loadMutants()).find(({ id }) => id === mutantId)!;

  const correct = await resultsOf(caseId);
  expect(correct.filter(({ verdict }) => verdict !== 'pass').map(lineOf)).toEqual([]);

  const faulty = await resultsOf(caseId, bug);
  // A check that fails after a reported loss of its log is excused by that loss.
  const isFailed = (check) => isViolation(check) || check.excusedBy === 'loss';
  const violated = faulty.flatMap(({ checks }) => checks.filter(isFailed)).map(({ req }) => req);
  expect(violated, faulty.map(lineOf).join('\n')).toContain(bug.requirement);
});

/**
 * Tests the cases `situations/*` on correct clusters of several designs. Other tests run the first situation
 * of each.
 */

import { expect, test } from 'vitest';
import { openMutant } from '../../adapters/reference/mutant-adapter.ts';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { situationNames, situations } from '../../conformance/faults/situation-table.ts';
import { isViolation } from '../../conformance/judging/diagnosis/checks.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { readBugs, readMutants } from '../../conformance/mutants/source/catalogue.ts';
import { selectCases } from '../../conformance/runner/selection.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import {
  PREFERRED_LEADER_NOT_AVAILABLE,
  REQUEST_TIMED_OUT,
} from '../../spec/protocol/generated/error-codes.ts';
import { isrClaims, openEqualNodes } from '../support/equal-nodes.ts';
import {
  allProfiles,
  everyNth,
  isThorough,
  limits,
  lineOf,
  repeating,
  seed,
  simRun,
} from '../support/sim-run.ts';
import { onSharedStorage } from './shared-storage.ts';

const cases = (await loadSuite()).filter(({ id }) => id.startsWith('situations/'));
const command = repeating('tests/guarantees/situations.long.test.ts');
const withLeastMeans = cases.filter(
  ({ needs }) => !needs.includes('partition') && !needs.includes('controllers'),
);

test.each([
  ['goes on after timeouts', 40, 0],
  ['leaves the run undecided if it is never acknowledged', Infinity, 1],
])('the burst of an interrupted catch-up %s', limits, async (_, timeouts, missed) => {
  let writes = 0;
  const timeOut = (row) => ({ ...row, errorCode: REQUEST_TIMED_OUT });
  const response = (body, sent) => {
    const isOfBurst =
      sent.body.topicData[0].name.includes('burst-') &&
      sent.body.topicData[0].partitionData[0].records.length > 10_000;
    return isOfBurst && ++writes <= timeouts ? withRows(body, 'responses.partitionResponses', timeOut) : body;
  };
  const subject = withLimitations(await openEqualNodes(seed), [{ apis: ['Produce'], response }], 3);
  const axes = { situation: ['interrupted-catch-up'], state: ['plain'], question: ['ends'] };
  const definition = { ...cases.find(({ id }) => id === 'situations/pause'), axes };

  const [{ verdict, gaps = [] }] = (await simRun(subject, [definition], {}, { claims: isrClaims })).results;
  expect([verdict, gaps.filter(({ isRequired }) => isRequired).length]).toEqual(['pass', missed]);
  expect(writes).toBeGreaterThan(64);
});

test('a default run has each situation, in a case with its needs', () => {
  for (const name of situationNames) {
    const found = cases.find(({ axes }) => axes.situation.includes(name));
    expect(found?.needs, name).toEqual(situations[name].needs);
  }
});

test(
  'three equal nodes with kill, pause and wipe get every state in each of their situations',
  limits,
  async () => {
    const all = withLeastMeans.flatMap(({ id, axes }) =>
      axes.situation.map((name) => `${id}[situation=${name}]`),
    );
    const select = everyNth(10, all);
    const { results } = await simRun(
      await openEqualNodes(seed),
      withLeastMeans,
      {},
      { claims: isrClaims, select },
    );
    expect(results.filter(({ verdict }) => verdict !== 'pass').map(lineOf), command).toEqual([]);
    expect(all.length).toBeGreaterThan(20);
    expect(results).toHaveLength(select.length);
    for (const { vacuity } of results) expect(vacuity.got.partitions, command).toBeGreaterThan(25);
  },
);

test('a cluster on shared storage fails no cell of the profile protocol', limits, async () => {
  const subject = onSharedStorage(await openSimulated(allProfiles, '', seed));
  const some = everyNth(4, ['killed', 'truncated', 'stale-last-replica', 'wiped']);
  const select = isThorough ? [] : some.map((name) => `situations/*[situation=${name}]`);
  const claims = { ...isrClaims, profiles: ['protocol'] };
  const { results } = await simRun(
    subject,
    withLeastMeans.filter(({ needs }) => !needs.includes('powerLoss')),
    {},
    { claims, select },
  );
  // Such a cluster moves no leader or replica on request.
  const sound = ['pass', 'inapplicable', 'untestable'];
  expect(results.filter(({ verdict }) => !sound.includes(verdict)).map(lineOf), command).toEqual([]);
  const passed = results.filter(({ verdict }) => verdict === 'pass').map(({ axes }) => axes.situation);
  expect(passed, command).toEqual(expect.arrayContaining(some));
});

test.each([
  [0n, 'LOF-002'],
  [1n, 'RET-005'],
])(
  'a raised earliest offset, with the log start offset %s in Fetch, fails %s',
  limits,
  async (logStartOffset, id) => {
    const fetched = {
      apis: ['Fetch'],
      response: (body) => withRows(body, 'responses.partitions', (row) => ({ ...row, logStartOffset })),
    };
    const raised = (row) => ({ ...row, offset: 1n });
    const response = (body, sent) =>
      sent.body.topics[0].partitions[0].timestamp === -2n
        ? withRows(body, 'topics.partitions', raised)
        : body;
    const subject = withLimitations(await openSimulated(allProfiles), [
      { apis: ['ListOffsets'], response },
      fetched,
    ]);
    const select = ['situations/kill[situation=restarted,state=plain,question=times]'];
    const kill = cases.filter(({ id }) => id === 'situations/kill');
    const { results } = await simRun(subject, kill, {}, { claims: isrClaims, select });
    expect(results[0].checks.filter(isViolation).map(({ req }) => req)).toEqual([id]);
  },
);

test('a cell runs alone', limits, async () => {
  const select = ['situations/pause[situation=truncated,state=compacted,question=epochs]'];
  const pause = cases.filter(({ id }) => id === 'situations/pause');
  const { results } = await simRun(await openEqualNodes(seed), pause, {}, { claims: isrClaims, select });
  expect(results).toMatchObject([
    {
      verdict: 'pass',
      axes: { state: 'compacted', question: 'epochs' },
      vacuity: { got: { partitions: 4 } },
    },
  ]);
  const checked = results[0].checks.map(({ req }) => req);
  expect(checked).toEqual(expect.arrayContaining(['OLE-001', 'CMP-001']));
  expect(checked).not.toContain('LOF-003');
});

test.each([
  ['situations/kill[state=compact]', /no value "compact".*compacted/],
  ['situations/kill[version=12]', /no parameter "version".*situation, form, state, question/],
])('%s, which would run nothing, is refused', (pattern, message) =>
  expect(() => selectCases(cases, { select: [pattern], skip: [], reqs: [], levels: [] })).toThrow(message),
);

const truncatedAtStart = 'situations/pause[question=writes,situation=truncated-at-start,state=idle]';

test('a single cell passes REP-018, and fails it on a mutant', limits, async () => {
  const id = 'REP-018';
  const select = [truncatedAtStart];
  const selected = selectCases(cases, { select, skip: [], reqs: [], levels: [] });
  const verdictsOn = async (subject) => {
    const { results } = await simRun(subject, selected, {}, { claims: isrClaims, select });
    expect(results).toHaveLength(1);
    return results[0].checks.filter(({ req }) => req === id).map(({ verdict }) => verdict);
  };
  expect(await verdictsOn(await openEqualNodes(seed)), command).toEqual(['pass']);
  const mutant = readMutants().find((each) => each.id === `${id}-a`);
  expect(await verdictsOn(await openMutant(mutant, 'builtin:mutant', seed)), command).toContain('fail');
});

test.each([
  ['epoch-end-unknown-before-write', 'admin[situation=moved-leader,state=plain,question=epochs]', 'OLE-001'],
  [
    'ctl-deleted-topic-returns-in-catch-up',
    'pause[situation=paused,state=plain,question=topic-changes]',
    'GUA-010',
  ],
  [
    'ctl-zk-leaderless-taken-for-online',
    'kill[situation=killed-with-controller,state=one-replica,question=ends]',
    'GUA-009',
  ],
])('the bug %s fails the cell %s', limits, async (id, cell, requirement) => {
  const bug = readBugs('known').find((each) => each.id === id);
  const claims = bug.mode === 'zk' ? { ...isrClaims, release: '3.9.2', mode: 'zk' } : isrClaims;
  const select = [`situations/${cell}`];
  const selected = selectCases(cases, { select, skip: [], reqs: [], levels: [] });
  const subject = await openMutant(bug, 'builtin:mutant', seed);
  const { results } = await simRun(subject, selected, {}, { claims, select });
  expect(
    results[0].checks.filter(isViolation).map(({ req }) => req),
    command,
  ).toContain(requirement);
});

test('--skip leaves out single cells', limits, async () => {
  const pause = cases.filter(({ id }) => id === 'situations/pause');
  const options = {
    claims: isrClaims,
    select: [
      'situations/pause[situation=truncated-at-start]',
      'situations/pause[situation=paused,state=plain,question=ends]',
    ],
    skip: ['situations/pause[situation=truncated-at-start]'],
  };
  const { results } = await simRun(await openEqualNodes(seed), pause, {}, options);
  expect(results.map(({ axes }) => axes.question)).toEqual(['ends']);
});

test('the batches after a truncation fit into small segments, also in ZooKeeper mode', limits, async () => {
  const claims = { ...isrClaims, release: '3.9.2', mode: 'zk' };
  const select = ['situations/pause[situation=truncated]'];
  const pause = cases.filter(({ id }) => id === 'situations/pause');
  const { results } = await simRun(
    await openSimulated(claims, '?mode=zk', seed),
    pause,
    {},
    { claims, select },
  );
  expect(
    results.map(({ verdict }) => verdict),
    command,
  ).toEqual(['pass']);
});

test.each([
  ['stays the preferred one', false, true],
  ['was the preferred one only in lagging Metadata', true, false],
])('an election succeeds for a partition whose paused broker %s', limits, async (_, isReordered, fails) => {
  let hasSucceeded = false;
  const succeeding = (row) => {
    hasSucceeded ||= row.errorCode === PREFERRED_LEADER_NOT_AVAILABLE;
    return row.errorCode === PREFERRED_LEADER_NOT_AVAILABLE ? { ...row, errorCode: 0 } : row;
  };
  const leaderFirst = (row) => ({
    ...row,
    replicaNodes: row.replicaNodes.toSorted((a, b) => (b === row.leaderId) - (a === row.leaderId)),
  });
  const subject = withLimitations(await openSimulated(allProfiles), [
    {
      apis: ['ElectLeaders'],
      response: (body) => withRows(body, 'replicaElectionResults.partitionResult', succeeding),
    },
    {
      apis: ['Metadata'],
      response: (body) =>
        isReordered && hasSucceeded ? withRows(body, 'topics.partitions', leaderFirst) : body,
    },
  ]);
  const select = ['situations/pause[situation=paused]'];
  const { results } = await simRun(
    subject,
    cases.filter(({ id }) => id === 'situations/pause'),
    {},
    { select },
  );
  const violated = results[0].checks.filter(isViolation).map(({ req }) => req);
  expect([hasSucceeded, violated.includes('ELE-021')], lineOf(results[0])).toEqual([true, fails]);
});

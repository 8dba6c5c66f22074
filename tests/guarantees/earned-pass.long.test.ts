/**
 * Goal    if a check has seen a wrong answer, or a listed fault had no effect, the run does not call that a
 *         pass.
 * Method  runs on mutants, and on clusters that ignore faults or change responses. `KTCK_SEED` draws mutants,
 *         selections and budgets. A few draws run on processes.
 */

import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { loadMutants, openMutant } from '../../adapters/reference/mutant-adapter.ts';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { failedChecks } from '../../conformance/judging/attempts.ts';
import { emptyBaseline } from '../../conformance/judging/baseline.ts';
import { isEnforced } from '../../conformance/judging/claims.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { summaryRows } from '../../conformance/reports/summary-rows.ts';
import { timeIsUp } from '../../conformance/runner/execution/run-stop.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { withBaseline } from '../../conformance/runner/testing/made-results.ts';
import { splitClause } from '../../spec/requirements/clauses.ts';
import { requirements } from '../../spec/requirements/index.ts';
import { isrClaims } from '../support/equal-nodes.ts';
import { mutantEnvironment } from '../support/mutant-processes.ts';
import { isCheap, isThorough, lotOf, repeating, seed } from '../support/sim-run.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const root = join(import.meta.dirname, '../..');
const out = folderOfFile('ktck-earned-pass-');

const mutants = await loadMutants();
const mutantNamed = (id) => mutants.find((each) => each.id === id);
const onMutant = (id) => () => openMutant(mutantNamed(id), `builtin:mutant/${id}`, seed);
const threeNodes = () => openSimulated(isrClaims, '?brokers=3&combined', seed);
const isolated = 'situations/links[situation=isolated,state=plain,question=ends]';

/**
 * A budget ends when the test after `tests` begins. `seen` has the MUSTs of which any check saw a violation.
 */
async function run(open, select, { tests, ...more } = {}) {
  const limit = new AbortController();
  let begun = 0;
  const started = () => begun++ === tests && limit.abort(timeIsUp);
  const seen = new Set();
  const moreEvidence = ({ executed: { trace } }) => {
    const below = (trace.wrongResponses ?? []).filter(({ needsFailure }) => !needsFailure);
    for (const { rule } of below) seen.add(splitClause(rule).requirement);
    for (const { passed, excusedBy, requirement } of trace.observations)
      if (!passed && !excusedBy) seen.add(requirement);
    return [];
  };

  const { report, exitCode } = await runSubject({
    address: 'builtin:limited/changed',
    adapter: { open },
    ...isrClaims,
    ...(tests !== undefined && { budget: 3_600_000, signal: limit.signal }),
    out,
    seed,
    selection: { select, skip: [], reqs: [], levels: [] },
    progress: Object.assign(new Progress({ columns: 200, isTTY: false, colour: false, write() {} }), {
      started,
    }),
    argv: ['run'],
    moreEvidence,
    ...more,
  });
  const isMust = (id) => requirements[id].level === 'MUST' && isEnforced(requirements[id], isrClaims);
  return { ...outcomeOf(report), exitCode, seen: [...seen].filter(isMust) };
}

function outcomeOf(report) {
  const { coreFaults, requirements: states, avoidedBugs } = assess(report);
  return {
    report,
    avoidedBugs,
    reason: report.summary.exitReason,
    failed: [...new Set(report.cases.flatMap(failedChecks).map(({ req }) => req))],
    stateOfFault: (name) => coreFaults.find((each) => each.name === name).state,
    stateOf: (id) => states.find((each) => each.id === id).state,
  };
}

describe('a failover', () => {
  test('is shown on a correct cluster, in the same way each time', async () => {
    for (const _ of [1, 2]) {
      const { exitCode, stateOfFault, report } = await run(threeNodes, [isolated]);
      expect([exitCode, stateOfFault('isolated leader')]).toEqual([0, 'passed']);
      expect(report.cases[0].shown).toContainEqual({ effect: 'failover', fault: 'partition' });
    }
  });

  test('is missing if the controller never fences a broker', async () => {
    const { exitCode, reason, stateOfFault } = await run(onMutant('REG-005-a'), [isolated]);
    expect([exitCode, stateOfFault('isolated leader')]).toEqual([2, 'not shown']);
    expect(reason).toContain('no test has shown a failover');
  });

  test('is not replaced by the hand-over in a clean stop', async () => {
    const stopped = 'situations/stop[situation=stopped,state=plain,question=ends]';
    const alone = await run(onMutant('REG-005-a'), [stopped]);
    const both = await run(onMutant('REG-005-a'), [stopped, isolated]);
    expect([alone.exitCode, both.stateOfFault('stopped broker'), both.exitCode]).toEqual([0, 'passed', 2]);
  });

  test('is required of a run whose budget has ended before its test', async () => {
    const select = ['produce/read-your-write', 'guarantees/killed-leader'];
    const { exitCode } = await run(threeNodes, select, { tests: 0 });
    expect(exitCode).toBe(2);
  });
});

test.each([
  ['isolated leader', isolated, ['link.set', 'node.isolate'], {}],
  [
    'diverged log',
    'situations/pause[situation=truncated,state=plain,question=ends]',
    ['node.pause', 'node.resume'],
    {},
  ],
  [
    'killed broker',
    'situations/kill[situation=killed,state=plain,question=ends]',
    ['node.stop', 'node.start'],
    { bySignal: true },
  ],
  [
    'stopped broker',
    'situations/stop[situation=stopped,state=plain,question=ends]',
    ['node.stop', 'node.start'],
    { bySignal: false },
  ],
])('the fault "%s" passes, but not if the adapter only pretends it', async (name, select, ignored, ok) => {
  const pretending = async () => {
    const inner = await threeNodes();
    const call = async (operation, args) =>
      ignored.includes(operation) ? { ok } : inner.call(operation, args);
    return { ...inner, call };
  };
  expect((await run(threeNodes, [select])).stateOfFault(name)).toBe('passed');
  expect((await run(pretending, [select])).stateOfFault(name)).not.toBe('passed');
});

describe('a wrong answer', () => {
  test('before the first fault of the rounds fails them', async () => {
    const { exitCode, failed } = await run(onMutant('GOF-005-a'), ['properties/fault-rounds[form=short]']);
    expect([exitCode, failed]).toEqual([1, ['GOF-005']]);
  });

  test('that the selected test does not check leaves its requirement and the run undecided', async () => {
    const response = (body) =>
      withRows(body, 'responses.partitions', (row) => ({ ...row, lastStableOffset: -1n }));
    const open = async () =>
      withLimitations(await openSimulated(isrClaims), [{ apis: ['Fetch'], response }], 1);
    const { exitCode, reason, report, stateOf } = await run(open, ['produce/read-your-write']);
    expect([exitCode, report.cases[0].verdict, stateOf('FET-009')]).toEqual([2, 'pass', 'undecided']);
    expect(reason).toContain('--req FET-009');

    // Beside a test of that requirement it is one failure, and the first test has the same result.
    const both = await run(open, ['produce/read-your-write', 'fetch/ends-agree']);
    const first = both.report.cases.find(({ caseId }) => caseId === 'produce/read-your-write');
    expect(first).toMatchObject({
      verdict: 'pass',
      problems: [{ kind: 'wrong-answer', requirement: 'FET-009' }],
    });
    expect([both.exitCode, first.gaps[0].requirements]).toEqual([1, ['FET-009']]);
    expect(entriesOf(both.report).map(({ requirement }) => requirement)).toEqual(['FET-009']);
    expect(summaryRows(both.report)[0].lines[1]).toMatch(/^\d tests? saw a wrong answer .*: FET-009$/);

    // A row for the bug covers the tests that only see it.
    const failures = [{ requirement: 'FET-009', reason: 'known' }];
    const exitCodeOf = (rows, result) =>
      assess({ cases: [withBaseline({ ...emptyBaseline, failures: rows }, result)] }).exitCode;
    const unread = { ...first, whyUnread: 'no leader' };
    expect([exitCodeOf(failures, first), exitCodeOf([], first), exitCodeOf(failures, unread)]).toEqual([
      0, 2, 2,
    ]);
  });
});

test('a run lists what it leaves out because of a known bug', async () => {
  const select = ['properties/fault-rounds[form=short]'];
  const { report, avoidedBugs } = await run(threeNodes, select, { derivedFrom: '4.3.1' });
  expect(avoidedBugs).toEqual(expect.arrayContaining(['FAULT-9', 'FAULT-14']));
  expect(report.cases[0].gaps).toContainEqual({
    cause: 'known-bug',
    knownBug: 'FAULT-9',
    text: 'a second transactional producer, because of the known bug FAULT-9',
    requirements: expect.arrayContaining(['MARK-007']),
  });
});

const cheap = (await loadSuite()).filter((each) => isCheap(each) && !each.isDrawn && !each.needs?.length);
const drawn = mutants
  .filter(
    ({ release, mode, requirement }) => !release && !mode && requirements[requirement].profile === 'protocol',
  )
  .filter(
    ({ killedBy, requirement }) =>
      cheap.some(({ id }) => id === killedBy) && requirements[requirement].level === 'MUST',
  )
  .sort((a, b) => lotOf(a, 'earned pass', 2 ** 30) - lotOf(b, 'earned pass', 2 ** 30));

/** Draws cases of the folder that has the case of the mutant, which are the most likely to meet its bug. */
function neighboursOf({ killedBy }, draw) {
  const near = cheap.filter(({ id }) => id.startsWith(killedBy.split('/')[0]));
  return [0, 1, 2].map(() => near[draw(near.length)].id);
}

/** Runs ktck on three processes of the mutant. */
function runOnProcesses(mutant, ...flags) {
  const example = parse(readFileSync(join(root, 'examples/cluster/ktck.subject.yaml'), 'utf8'));
  const launch = {
    ...example.launch,
    argv: ['sh', '-c', 'cd "$0" && exec ./start-node', join(root, 'examples/cluster')],
    env: mutantEnvironment(mutant),
  };
  const file = join(out, 'ktck.subject.yaml');
  writeFileSync(file, stringify({ ...example, launch, waits: { failoverMs: 6_000 } }));

  const folder = join(out, mutant.id);
  const args = [
    join(root, 'cli/ktck.ts'),
    'run',
    '--subject',
    file,
    '--seed',
    `${seed}`,
    '--out',
    folder,
    ...flags,
  ];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect([0, 1, 2], stdout + stderr).toContain(status);
  return { ...outcomeOf(JSON.parse(readFileSync(join(folder, 'report.json'), 'utf8'))), exitCode: status };
}

describe(repeating('tests/guarantees/earned-pass.long.test.ts'), () => {
  test.each(drawn.slice(0, isThorough ? 200 : 5))(
    'no run passes that has seen the bug of $id',
    async (mutant) => {
      const draw = chanceOf(seed, mutant.id);
      const others = neighboursOf(mutant, draw);
      const runs = [
        await run(onMutant(mutant.id), others, { briefly: true }),
        await run(onMutant(mutant.id), [mutant.killedBy, ...others], { tests: 1 + draw(8) }),
        await run(onMutant(mutant.id), [mutant.killedBy]),
      ];
      for (const { seen, exitCode } of runs) if (seen.length > 0) expect(exitCode, `${seen}`).not.toBe(0);
    },
  );

  test.each(drawn.slice(0, 2))('no run on processes passes that has seen the bug of $id', (mutant) => {
    const draw = chanceOf(seed, mutant.id);
    const select = [mutant.killedBy, ...neighboursOf(mutant, draw)].flatMap((id) => ['--select', id]);
    const { exitCode, report } = runOnProcesses(mutant, ...select, '--budget', `${10 + draw(20)}s`);
    const hasSeen = report.cases.some(
      ({ checks, gaps = [] }) =>
        checks.some(({ verdict }) => verdict === 'fail') || gaps.some(({ cause }) => cause === 'undecided'),
    );
    expect({ hasSeen, exitCode }).not.toEqual({ hasSeen: true, exitCode: 0 });
  });

  test('processes that never fail over do not pass within a budget', () => {
    const { exitCode, stateOfFault } = runOnProcesses(
      mutantNamed('REG-005-a'),
      '--select',
      isolated,
      '--budget',
      '5m',
    );
    expect([exitCode, stateOfFault('isolated leader')]).toEqual([2, 'not shown']);
  });
});

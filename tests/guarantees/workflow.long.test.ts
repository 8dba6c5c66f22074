/**
 * Goal    the workflow of docs/guides/run-in-ci.md holds on a broker with several bugs: every command reads
 *         what ktck has written, an unchanged broker has nothing new and nothing fixed, and a new bug that a
 *         fixed case has observed never gives exit code 0. An older bug in the baseline hides no new one of
 *         the same case or mechanism, unless both violate one requirement, or it keeps the case from
 *         checking. With dozens of bugs and a crash, an unchanged broker exits with 0 with another seed.
 * Method  `KTCK_SEED` draws the bugs of a simulated broker, its cases, a change, a budget and shards.
 *         `KTCK_CELLS` is the number of draws.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readReport } from '../../cli/io/read-report.ts';
import { verifyingRun } from '../../cli/run/repeated-run.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { entriesNamed, sourcesIn } from '../../cli/run/verified-entries.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { failedChecks, hasFailed, isGone } from '../../conformance/judging/attempts.ts';
import { nameOf } from '../../conformance/judging/result.ts';
import { isSkipped } from '../../conformance/judging/verdict/first-tests.ts';
import { limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { presentFailures } from '../../conformance/reports/diff/differences.ts';
import { firstTestsOf } from '../../conformance/reports/verification.ts';
import { mechanismOf } from '../../conformance/runner/mechanisms.ts';
import { isThorough, limits, repeating, seed } from '../support/sim-run.ts';
import { gate, ktck, newFolder, recordedGate, requestFor } from './gate-runs.ts';
import { switchableBugs } from './switchable-bugs.ts';

const changes = ['nothing', 'added', 'removed'];

function drawn(number) {
  const draw = chanceOf(seed, `workflow ${number}`);
  const oneOf = (list) => list[draw(list.length)];
  const bugs = new Set();
  while (bugs.size < 4) bugs.add(oneOf(oneOf(switchableBugs)));

  const change = changes[number % changes.length];
  const all = [...bugs];
  return {
    number,
    change,
    before: change === 'added' ? all.slice(1) : all,
    after: change === 'removed' ? all.slice(1) : all,
    select: [...new Set([all[0], ...all].map(({ cases }) => oneOf(cases)))],
    briefly: draw(5) > 0,
    shards: oneOf([1, 1, 2]),
    // The budget ends after so many requests, so that the speed of the machine does not matter.
    requests: draw(3) === 0 ? 30 + draw(200) : undefined,
  };
}

/** An older bug, and a new one that shares a case with it, or in every second draw a mechanism. */
function drawnPair(number) {
  const draw = chanceOf(seed, `pair ${number}`);
  const oneOf = (list) => list[draw(list.length)];
  const scopeOf = number % 2 === 0 ? (id) => id : mechanismOf;

  for (;;) {
    const [older, newer] = [oneOf(oneOf(switchableBugs)), oneOf(oneOf(switchableBugs))];
    const ofNewer = oneOf(newer.cases);
    const near = older.cases.filter((id) => scopeOf(id) === scopeOf(ofNewer));
    if (older === newer || near.length === 0) continue;

    const select = [...new Set([oneOf(near), ofNewer])];
    return {
      number: `pair ${number}`,
      change: 'added',
      before: [older],
      after: [older, newer],
      newer,
      select,
      briefly: true,
      shards: 1,
    };
  }
}

/** Draws two dozen bugs and a crash, with one case of each and some random histories. */
function drawnBuggyBroker(number) {
  const draw = chanceOf(seed, `many bugs ${number}`);
  const oneOf = (list) => list[draw(list.length)];
  const [wrongAnswers, , failedRequests, crashesAndHangs] = switchableBugs;
  const crash = oneOf(crashesAndHangs.filter(({ ends }) => ends.how === 'crash'));
  const failing = failedRequests.filter(({ name }) => !name.includes(crash.ends.api));
  const drawnOut = () => failing.splice(draw(failing.length), 1);
  const bugs = [
    crash,
    ...wrongAnswers,
    ...Array.from({ length: 24 - wrongAnswers.length }).flatMap(drawnOut),
  ];

  const histories = ['topics', 'one-partition', 'committed-offsets'];
  const select = [
    ...new Set(bugs.map(({ cases }) => oneOf(cases))),
    ...histories.map((name) => `properties/${name}[history=1]`),
  ];
  return { bugs, select };
}

/** The entries of a report, each with what `verify` says about it on this broker. */
async function verified(report, bugs) {
  const entries = entriesNamed([], sourcesIn(report)).filter(({ sample }) => sample);
  if (entries.length === 0) return [];
  const select = [...new Set(entries.flatMap(firstTestsOf))];
  const run = await verifyingRun(requestFor(bugs, `${report}-verify`, { select }), entries, Infinity);
  readReport(run.folder);
  return entries.map((entry, at) => ({ ...entry, ...run.verified[at] }));
}

/** What the tests have shown, without the code that compares runs. */
const symptomsIn = (results) =>
  results.flatMap((result) => {
    const { verdict } = result;
    const own =
      verdict === 'fail' ? failedChecks(result).map(({ req }) => req) : [isGone(result) ? 'crash' : verdict];
    return verdict === 'pass' || verdict === 'warn' ? [] : own.map((each) => `${nameOf(result)} ${each}`);
  });

async function checkUnchanged(draw, { run, diff, folder, baseline }) {
  for (const { exitCode, text } of [run, diff]) {
    expect(draw.requests ? [0, 2] : [0], text).toContain(exitCode);
    expect(text, text).toMatch(/ 0 fixed, \d+ still failing, 0 newly failing/);
  }

  const written = readFileSync(baseline, 'utf8');
  await ktck('baseline', 'prune', join(folder, 'after'), '--baseline', baseline);
  expect(readFileSync(baseline, 'utf8')).toBe(written);

  const entries = await verified(join(folder, 'before'), draw.after);
  expect(entries.filter(({ state }) => state === 'fixed').map(({ parts }) => parts)).toEqual([]);
}

async function checkChanged(draw, { first, run, diff, folder, baseline }) {
  const known = symptomsIn(first.cases);
  const passed = new Set(first.cases.filter(({ verdict }) => verdict === 'pass').map(nameOf));
  const telling = run.cases.filter((each) => hasFailed(each) || passed.has(nameOf(each)));
  // In a generated test, the row of any test covers its requirement.
  const isOld = (symptom, { isDrawn }) =>
    known.some(
      (each) => each === symptom || (isDrawn && each.split(' ').at(-1) === symptom.split(' ').at(-1)),
    );
  const added = telling.flatMap((result) => symptomsIn([result]).filter((each) => !isOld(each, result)));
  if (added.length > 0) expect([1, 2], `${added}\n${run.text}`).toContain(run.exitCode);

  const both = `${run.text}\n${diff.text}`;
  if (added.length > 0 || run.exitCode === 1) expect(diff.exitCode, both).not.toBe(0);
  if (diff.exitCode === 1) expect(run.exitCode, both).toBe(1);

  if (draw.change === 'removed') {
    const failed = first.cases
      .filter((each) => hasFailed(each) && !each.isDrawn && !each.writers)
      .map(nameOf);
    const isFixed = (each) => each.verdict === 'pass' && !each.gaps && failed.includes(nameOf(each));
    if (run.cases.some(isFixed)) expect(run.exitCode, run.text).not.toBe(0);

    const crashing = run.cases.filter(isGone).map(nameOf);
    for (const { sample, state } of await verified(join(folder, 'before'), draw.after))
      if (isGone(sample.result) && crashing.includes(nameOf(sample.result)))
        expect(state).toBe('still failing');
  }

  // After an update, the baseline accepts this run.
  await ktck('baseline', 'update', join(folder, 'after'), '--baseline', baseline);
  const again = await ktck(
    'merge',
    join(folder, 'after'),
    '--baseline',
    baseline,
    '--out',
    join(folder, 'again'),
  );
  const hasTestedNothing = run.cases.every(isSkipped);
  expect(draw.requests || hasTestedNothing ? [0, 2] : [0], again.text).toContain(again.exitCode);
}

/** Requires the run to stop a new bug that fails, by itself, a test which has passed beside the older one. */
async function checkPair(draw, { first, run, folder }) {
  const { report: alone } = await runSubject(requestFor([draw.newer], join(folder, 'alone'), draw));
  const failed = alone.cases.filter(hasFailed);
  const reached = failed.filter((result) =>
    first.cases.some(
      (each) => nameOf(each) === nameOf(result) && each.verdict === 'pass' && !each.gaps && !each.isDrawn,
    ),
  );

  if (reached.length > 0) expect([1, 2], `${reached.map(nameOf)}\n${run.text}`).toContain(run.exitCode);
  if (failed.length === 0) return 'these cases do not find the new bug';
  return run.exitCode === 0
    ? `the older bug hides the new one in ${failed.map(nameOf)}`
    : 'the new bug is stopped';
}

test('a failure of a test that the baseline has never seen stops the gate, and is not tested in diff', async () => {
  const folder = newFolder();
  const [before, after, baseline] = ['before', 'after', 'baseline.yaml'].map((name) => join(folder, name));
  const bugs = [{ limitations: [limitationNamed('fault:wrong-checksum-error')] }];
  const draw = { after: bugs, select: ['produce/bad-checksum'], shards: 1 };

  await runSubject(requestFor(bugs, before, { ...draw, requests: 60 }));
  expect((await ktck('baseline', 'update', before, '--baseline', baseline)).text).toContain('partial');
  const run = await gate(draw, after, baseline);
  const diff = await ktck('diff', before, after);
  expect([run.exitCode, diff.exitCode, diff.text]).toEqual([
    1,
    2,
    expect.stringContaining('0 newly failing'),
  ]);

  expect((await ktck('baseline', 'update', after, '--baseline', baseline)).text).not.toContain('partial');
  expect((await gate(draw, after, baseline)).exitCode).toBe(0);
});

test('a hang is new in a test whose preparation had only been refused', async () => {
  const [refusal, hang] = ['rejects:EndTxn:UNKNOWN_SERVER_ERROR', 'hang:EndTxn'].map((wanted) =>
    switchableBugs.flat().find(({ name }) => name === wanted),
  );
  const { run } = await recordedGate([refusal], { select: ['transactions/recovery[version=3]'] });
  expect((await run([refusal])).exitCode).toBe(0);
  expect((await run([refusal, hang])).exitCode).toBe(1);
});

test('a fixed handshake is verified although its client then meets a second bug', async () => {
  const out = join(newFolder(), 'report');
  const { frame } = limitationNamed('header:FindCoordinator');
  const header = {
    limitations: [
      {
        apis: ['FindCoordinator'],
        frame: (bytes, sent) => (sent.version >= 4 ? frame(bytes, sent) : undefined),
      },
    ],
  };
  const handshake = { cutsUnknownApiVersions: true };
  const select = ['metadata', 'groups'].map((folder) => `${folder}/known-clients[client=franz-go]`);
  const { report } = await runSubject(requestFor([handshake, header], out, { select }));

  const verify = (bugs) =>
    verifyingRun(
      requestFor(bugs, `${out}-verify`, { select }),
      entriesNamed(['META-001'], sourcesIn(out)),
      Infinity,
    );
  const added = (run) =>
    presentFailures(report.cases, run.report.cases).filter(({ state }) => state === 'newly failing');
  const unchanged = await verify([handshake, header]);
  expect([unchanged.verified[0].state, added(unchanged)]).toEqual(['still failing', []]);

  const fixed = await verify([header]);
  expect([fixed.verified[0].state, added(fixed)], JSON.stringify(fixed.verified)).toEqual(['fixed', []]);
  expect(fixed.report.cases.filter(hasFailed)).toHaveLength(1);
});

test('a group whose epoch rises with each heartbeat fails CGP-003', async () => {
  const out = newFolder();
  let beats = 0;
  const changesSubscription = {
    apis: ['ConsumerGroupHeartbeat'],
    request: (sent) => ({ ...sent, body: { ...sent.body, subscribedTopicNames: [`absent-${beats++}`] } }),
  };

  const select = ['consumer-groups/shared-expression'];
  const { report } = await runSubject(requestFor([{ limitations: [changesSubscription] }], out, { select }));
  expect(symptomsIn(report.cases)).toEqual([`${select} CGP-003`]);
});

const length = Number(process.env.KTCK_CELLS ?? (isThorough ? 200 : 6));

describe(`KTCK_CELLS=${length} ${repeating('tests/guarantees/workflow.long.test.ts')}`, () => {
  for (const draw of Array.from({ length }, (_, number) => [drawn(number), drawnPair(number)]).flat()) {
    const names = (bugs) => bugs.map(({ name }) => name).join(', ');

    test(`draw ${draw.number}: ${names(draw.before)}; then ${names(draw.after)}`, async ({ annotate }) => {
      const folder = newFolder();
      const baseline = join(folder, 'baseline.yaml');
      const before = join(folder, 'before');
      const after = join(folder, 'after');

      const { report: first } = await runSubject(
        requestFor(draw.before, before, { ...draw, requests: undefined }),
      );
      await ktck('baseline', 'update', before, '--baseline', baseline);
      await ktck('baseline', 'show', '--baseline', baseline);
      const run = await gate(draw, after, baseline);
      const diff = await ktck('diff', before, after);
      await annotate(`${draw.change}: run exits with ${run.exitCode}, diff with ${diff.exitCode}`);

      const check = draw.change === 'nothing' ? checkUnchanged : checkChanged;
      await check(draw, { first, run, diff, folder, baseline });
      if (draw.newer) await annotate(await checkPair(draw, { first, run, folder }));
    });
  }

  for (let number = 0; number < Math.ceil(length / 10); number++)
    test(`many bugs ${number}: the unchanged broker exits with 0 with another seed`, limits, async () => {
      const { bugs, select } = drawnBuggyBroker(number);
      const { run } = await recordedGate(bugs, { select, briefly: true, seed });
      const { exitCode, text, cases } = await run(bugs, { seed: seed + 1 });
      expect(exitCode, `${bugs.map(({ name }) => name)}\n${text}`).toBe(0);
      expect(cases.filter(hasFailed).length).toBeGreaterThan(10);
    });
});

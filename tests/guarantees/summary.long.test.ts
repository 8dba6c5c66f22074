/**
 * Goal    the end of a run gives its answer in words that the guides explain, and the same in every format.
 *         With a baseline it shows only what has changed.
 * Method  runs in the simulator, on the reference and on faulty brokers.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { endingText } from '../../cli/run/run-ending.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import type { Baseline } from '../../conformance/judging/baseline.ts';
import { emptyBaseline } from '../../conformance/judging/baseline.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { coreFaults } from '../../conformance/judging/verdict/core-faults.ts';
import { limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { changed } from '../../conformance/reports/baseline/changed-baseline.ts';
import { comparisonText } from '../../conformance/reports/baseline/comparison-text.ts';
import { formats } from '../../conformance/reports/formats/formats.ts';
import { headlineOf } from '../../conformance/reports/headline.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { timeIsUp } from '../../conformance/runner/execution/run-stop.ts';
import { REQUEST_TIMED_OUT } from '../../spec/protocol/generated/error-codes.ts';
import { isrClaims } from '../support/equal-nodes.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const folder = folderOfFile('ktck-summary-');
const guides = ['tutorial.md', 'verdicts.md']
  .map((path) => readFileSync(join(import.meta.dirname, '../../docs', path), 'utf8'))
  .join();
let runs = 0;

/** Runs as `ktck run` does. With `until`, a budget ends as soon as a test of that case has its result. */
async function run(select, { limitations = [], until, known, ...more } = {}) {
  const screen = { columns: 400, isTTY: false, colour: false, write() {} };
  const progress = new Progress(screen);
  const limit = new AbortController();
  const { judged } = Progress.prototype;
  progress.judged = (result) => {
    judged.call(progress, result);
    if (result.caseId === until) limit.abort(timeIsUp);
  };

  const open = async () => withLimitations(await openSimulated(isrClaims), limitations, 1);
  const outcome = await runSubject({
    ...(!more.address && { address: 'builtin:limited/changed', adapter: { open } }),
    ...(until && { budget: 3_600_000, signal: limit.signal }),
    ...(known && { known }),
    profiles: isrClaims.profiles,
    out: join(folder, `${++runs}`),
    selection: { select, skip: [], reqs: [], levels: [] },
    jobs: 1,
    progress,
    argv: ['run', 'SUBJECT'],
    ...more,
  });
  const comparison = comparisonText(outcome.report);
  const textWith = (options) => endingText(outcome, screen, { comparison, ...options });
  const page = readFileSync(join(outcome.folder, 'report.html'), 'utf8');
  const [overview] = page.split('<noscript');
  return { ...outcome, text: textWith({}).trim(), textWith, page, overview };
}

const baselineOf = ({ cases }): Baseline =>
  changed(emptyBaseline, { results: cases, exists: () => true, reason: 'a bug' });

/** Checks that every format begins with the same headline, and that the guides explain each row. */
function expectReadable({ text, report, overview }, answer) {
  const headline = headlineOf(report);
  expect(headline.answer).toMatch(answer);
  expect(text).toContain(`${headline.answer}\n\n`);
  expect(overview).toContain(`${headline.answer} <span>${headline.scope}</span>`);
  for (const format of [formats.markdown, formats.statement])
    expect(
      format(report)
        .split('\n')[2]
        .replace(/\\|&#8203;|\*\*/g, ''),
    ).toBe(`${headline.answer} ${headline.scope}`.trim());

  const score = JSON.parse(formats.badge(report)).message.replace(', partial run', '');
  for (const shown of [text, overview, formats.markdown(report), formats.statement(report)])
    expect(shown.replaceAll('\\', '')).toMatch(new RegExp(`Score.{1,20}\\b${score} for Kafka`));

  const summary = text.slice(text.indexOf(headline.answer));
  for (const [, label] of summary.matchAll(/^ {2}([A-Z]\w+(?: out)?) {2}/gm))
    expect(guides).toContain(`\`${label}\``);
  expect(summary).not.toMatch(/covered|core fault|stage|Next.*\n {12}/);
}

describe('a correct cluster whose time ends after its first fault', () => {
  const faults = coreFaults.map(({ caseId, situation }) => caseName(caseId, situation ? { situation } : {}));
  let cut: Awaited<ReturnType<typeof run>>;
  beforeAll(async () => {
    const select = [...faults, 'leader-and-isr/stale-epochs', 'log/killed'];
    cut = await run(select, { until: coreFaults[0].caseId });
  }, 120_000);

  test('gets the answer in the first line, and the same headline in every format', () => {
    expectReadable(cut, /^Passed: no test failed\.$/);
    expect(cut.overview).toMatch(/This run was limited by .*--budget 3600s\./);
    expect(cut.text.split('\n').length).toBeLessThan(15);
    expect(cut.overview).toContain('headline unsure');
  });

  test('names in its report the core faults that have passed or were left out', () => {
    expect(cut.overview).toMatch(/passed: isolated leader.*no time for: /s);
    for (const { name } of coreFaults) expect(guides).toContain(name);
  });

  test('counts a fault for its mechanism, and has the table of features only with --verbose', () => {
    expect(cut.text).not.toContain('Epoch fencing');
    expect(cut.textWith({ verbose: true })).toMatch(/~ Epoch fencing +1 of 3 core faults passed/);
    expect(cut.overview).toMatch(/Epoch fencing<.*?1 of 3 core faults passed/);
  });

  test('does not count a test as skipped if it does not apply, and counts cases apart from tests', () => {
    const { inapplicable, untestable } = cut.summary.counts;
    expect(Math.min(inapplicable, untestable)).toBeGreaterThan(0);
    expect(cut.text).toMatch(
      new RegExp(`Tests +\\d+ passed, ${untestable} skipped, ${inapplicable} not applicable\n`),
    );
    expect(cut.text).toMatch(new RegExp(`Left out +${cut.summary.leftOut.cases.length} test cases`));
  });

  test('has one count for each word in its report, which lists the cases that were left out', () => {
    const countOf = (word) =>
      Number(new RegExp(`>${word} <span class="count">(\\d+)`).exec(cut.page)?.[1] ?? 0);
    const { cases } = cut.summary.leftOut;
    expect(cut.page).toContain(`Requirements met: ${countOf('met')}.`);
    expect(cut.overview).not.toMatch(/requirements? not (checked|run)/);
    expect(countOf('left out')).toBe(cases.length);
    for (const id of cases) expect(cut.page).toContain(`data-choice="left-out" data-search="${id} `);
  });

  test('proposes the command that runs the rest', () =>
    expect(cut.text).toMatch(/Next +npm run ktck -- run SUBJECT --continue \S+ {2}# runs the rest\n/));
});

test('a run that has lost a record says so in its answer, and its overview draws that loss', async () => {
  const lost = await run(['guarantees/killed-leader'], { address: 'builtin:mutant/GUA-014-a' });
  expectReadable(lost, /^Failed \(exit code 1\): 1 test failed\. Acknowledged records were LOST/);
  expect(lost.text).toMatch(/^1\) GUA-014 .*\nFailed.*Next +npm run ktck -- verify GUA-014 /s);

  const drawings = lost.overview.match(/<details class="timeline" open>.*?<\/svg>/g);
  expect(drawings).toEqual([expect.stringMatching(/What happened to .*?\(GUA-014\)/)]);
  expect(lost.overview).toMatch(/offset \d+: key .*?, value &quot;r7/);
  expect(lost.overview).toContain('the times in timelines are simulated');
  for (const text of [lost.page, formats.markdown(lost.report)]) expect(text).not.toContain(folder);
  expect(lost.page.match(/href="[^#].*?"/g)).toBeNull();
});

test('a run names the known bugs that its tests have avoided', async () => {
  const { text } = await run(['situations/links[situation=isolated]'], { derivedFrom: '4.3.1' });
  expect(text).toMatch(/Known +bugs of Apache Kafka that tests avoided by leaving out steps: FAULT-\d+/);
});

test('an undecided run gives its reason, and the command that repeats its tests', async () => {
  const refusesTopics = {
    apis: ['CreateTopics'],
    answer: ({ body }) => ({
      topics: body.topics.map(({ name }) => ({ name, errorCode: REQUEST_TIMED_OUT })),
    }),
    config: { 'auto.create.topics.enable': 'false' },
  };
  const open = await run(['offsets/both-ends'], { limitations: [refusesTopics] });
  expectReadable(open, /^Undecided \(exit code 2\): offsets\/both-ends/);
  expect(open.text).toMatch(/--continue \S+ {2}# repeats the undecided tests\n/);
});

test('a wrong answer that no selected test checks is the reason of an undecided run', async () => {
  const response = (body) =>
    withRows(body, 'responses.partitions', (row) => ({ ...row, lastStableOffset: -1n }));
  const open = await run(['produce/read-your-write'], { limitations: [{ apis: ['Fetch'], response }] });
  expectReadable(open, /^Undecided \(exit code 2\): .*FET-009/);
  expect(open.text).toMatch(
    /Next +.* run SUBJECT --req FET-009 --out \S+ {2}# decides the open requirement\n/,
  );
});

test('a run that --strict leaves undecided does not say that it has passed', async () => {
  const limitations = [{ lacks: ['kill'] }];
  const strict = await run(['produce/read-your-write', 'log/killed'], { limitations, strict: true });
  expectReadable(strict, /^Undecided \(exit code 2\)/);
});

test.each([
  [{}, /SUBJECT --quick {2}# runs the quick tests\n/s],
  [{ quick: true, argv: ['run', '--quick'] }, / run --quick {2}# runs/s],
])('a selection that has passed with %o proposes a larger run', async (flags, text) =>
  expect((await run(['produce/read-your-write'], flags)).text).toMatch(text),
);

describe('with a baseline', () => {
  const select = ['fetch/outside-the-log', 'produce/invalid-acks', 'produce/known-clients'];
  const fetchingFrom = (offsetOf) => ({
    apis: ['Fetch'],
    request: (sent) => ({
      ...sent,
      body: withRows(sent.body, 'topics.partitions', (row) => ({
        ...row,
        fetchOffset: offsetOf(row.fetchOffset),
      })),
    }),
  });
  const anyAcks = {
    apis: ['Produce'],
    request: (sent) => ({ ...sent, body: { ...sent.body, acks: sent.body.acks === 0 ? 0 : -1 } }),
  };
  const old = [
    fetchingFrom((offset) => (offset === 7n ? 6n : offset)),
    anyAcks,
    limitationNamed('hides:InitProducerId'),
  ];
  let known: { path: string; baseline: Baseline };
  beforeAll(async () => {
    const { report, text } = await run(select, { limitations: old });
    expect(text).toMatch(/InitProducerId.*FET-001.*PRD-002/s);
    known = { path: 'baseline.yaml', baseline: baselineOf(report) };
  }, 120_000);

  test('an unchanged broker gets no entry, and a comparison before the summary', async () => {
    const same = await run(select, { limitations: old, known });
    expectReadable(same, /^Passed: every failure is in the baseline\.$/);
    expect(same.text).toMatch(
      /^Compared with baseline\.yaml: 0 fixed, \d+ still failing, 0 newly failing, 0 not tested\n\nPassed/,
    );
    expect(same.text).not.toMatch(/FET-001|PRD-002|\d\) /);
  });

  test('a fixed failure is a pass that proposes to prune the baseline', async () => {
    const fixed = await run(['produce/invalid-acks'], { known });
    expectReadable(fixed, /^Passed \(exit code 3\): no failure is new, but the baseline lists one/);
    expect(fixed.text).toMatch(/fixed +PRD-002.*Next +.* baseline prune /s);
  });

  test('the end has the new failure in full, and no old one', async () => {
    const response = (body) =>
      withRows(body, 'topics.partitions', (row) => ({ ...row, offset: row.offset + 1n }));
    const limitations = [...old, { apis: ['ListOffsets'], response }];
    const { text, exitCode } = await run([...select, 'offsets/both-ends'], { limitations, known });

    expect(exitCode).toBe(1);
    expect(text).toMatch(/^\d\) LOF-00\d .*\n +Found .*Sent +ListOffsets .*newly failing +LOF-/s);
    expect(text).not.toMatch(/PRD-002|InitProducerId is not advertised/);
  });
});

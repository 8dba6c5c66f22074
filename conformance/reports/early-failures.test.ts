/** Tests what a run prints before its end, and that it is undecided if its time ends during a late wait. */
import { expect, test } from 'vitest';
import { requirementIds, requirements } from '../../spec/requirements/index.ts';
import { promised } from '../driver/waits.ts';
import { assess } from '../judging/verdict/assessment.ts';
import { endedInTime } from '../runner/scheduling/left-out.ts';
import { timeIsUp } from '../runner/scheduling/run-record.ts';
import { checked } from '../runner/testing/made-results.ts';
import { make, runOutcomeOf, withSkippedSleeps } from '../runner/testing/scheduled-cases.ts';
import { withoutKnownWaits } from './baseline/known-waits.ts';
import { EarlyFailures } from './early-failures.ts';
import { findingsOf } from './findings.ts';
import { Progress } from './terminal.ts';
import { findingsText, nameOfFinding } from './terminal-failures.ts';

function printing(stamp = () => '') {
  const printed = [];
  const screen = { columns: 120, write: (text) => printed.push(`${stamp()}${text}`) };
  return { printed, screen, early: new EarlyFailures(screen, new Progress(screen)) };
}

/** The second case gets its state after `dueS`, and then sleeps until `budgetS`. */
async function waiting({ dueS = Infinity, budgetS = Infinity, id = 'META-001', waits, baseline }) {
  const { subject, clock } = withSkippedSleeps();
  const { printed, early } = printing(() => `${Math.round(clock.nowMs / 1000)} s: `);
  const budget = new AbortController();
  const read = async () => {
    if (clock.nowMs >= 1000 * budgetS) await new Promise(() => budget.abort(timeIsUp));
    return clock.nowMs >= 1000 * dueS ? 2 : -1;
  };
  const body = async ({ client }) => {
    await client.waitFor(promised(id, 'a leader'), read, (leader) => leader > 0);
    await client.within(1000 * budgetS, read, () => false);
  };
  const cases = [make('a', async () => 'right'), make('b', body)];
  const listener = {
    late: (wait) => early.late(wait),
    failedOnce: (attempt) => early.failedOnce(attempt),
    judged: (result) => early.failed(result),
  };
  const options = { jobs: 1, listener, signal: budget.signal, skipsRestarts: true };
  const { results, leftOut } = endedInTime(
    await runOutcomeOf({ ...subject, waits }, cases, options),
    cases,
    1,
  );
  return {
    printed,
    ...assess({ cases: results, summary: { leftOut: withoutKnownWaits(leftOut, baseline) } }),
  };
}

test('a late wait and its failure are each printed when they occur', async () => {
  expect((await waiting({})).printed).toEqual([
    '15 s: Still waiting: metadata/b (META-001) has waited 15 s for a leader; the last value was -1\n',
    expect.stringMatching(/^90 s: +✗ META-001 .*Found/s),
  ]);
});

test('a failed attempt gets a line, with the name that the summary has for its core fault', () => {
  const { printed, early } = printing();
  const failed = checked((check) => check('GUA-013', 1, 'the leader').equals(2));
  early.failedOnce({ ...failed, attempt: 1, caseId: 'situations/links', axes: { situation: 'isolated' } });
  expect(printed).toEqual([expect.stringMatching(/^Attempt 1 failed: isolated leader: GUA-013/)]);
});

const listing = (name, diagnosis = 'timed-out value') => ({
  failures: [{ requirement: 'META-001', diagnosis, cases: [name] }],
});

test.each([
  ['during a late wait', { budgetS: 20 }, 2],
  ['after the stall has been decided', { budgetS: 95 }, 1],
  ['during a wait that is not late', { budgetS: 10 }, 0],
  ['within the stated time of a failover', { budgetS: 20, waits: { failoverMs: 30_000 } }, 0],
  ['after a late state has come', { budgetS: 30, dueS: 20 }, 0],
  ['during the wait for a SHOULD', { budgetS: 20, id: 'FET-020' }, 0],
  ['during a wait that is known to fail', { budgetS: 20, baseline: listing('metadata/b') }, 0],
  [
    'during a wait whose row is about the value at its end',
    { budgetS: 20, baseline: listing('metadata/b', 'wrong value') },
    0,
  ],
  ['during a wait whose row is about a crash', { budgetS: 20, baseline: listing('metadata/b', 'crash') }, 2],
  ['during a wait that is known to fail elsewhere', { budgetS: 20, baseline: listing('metadata/c') }, 2],
])('the time ends %s', async (_, run, exitCode) => expect((await waiting(run)).exitCode).toBe(exitCode));

test('five failures are printed in detail, each once, and the end does not repeat them', () => {
  const { printed, screen, early } = printing();
  const ids = requirementIds.filter(
    (id) =>
      id.startsWith('CFG-') && requirements[id].level === 'MUST' && requirements[id].profile === 'protocol',
  );
  const cases = ids
    .slice(0, 7)
    .map((id) => ({ ...checked((check) => check(id, 1, id).equals(2)), caseId: `a/${id}` }));
  for (const result of [...cases, ...cases]) early.failed(result);
  expect(printed.map((text) => /Found|^Failed/.exec(text)[0])).toEqual([
    ...Array(5).fill('Found'),
    'Failed',
    'Failed',
  ]);
  const isUnseen = (finding) => !early.shown.has(nameOfFinding(finding));
  const endOf = (some) => findingsText(findingsOf({ cases: some }), screen, 'first', isUnseen);
  expect(endOf(cases.slice(0, 5))).toBe('');
  expect(endOf(cases.slice(4, 6)).match(/Found/g)).toHaveLength(1);
});

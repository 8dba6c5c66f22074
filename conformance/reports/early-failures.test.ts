/** Tests what a run prints before its end, and that it is undecided if its time ends during a late wait. */
import { expect, test } from 'vitest';
import { promised } from '../driver/waits.ts';
import { assess } from '../judging/verdict/assessment.ts';
import { timeIsUp } from '../runner/execution/run-stop.ts';
import { endedInTime } from '../runner/scheduling/run-outcome.ts';
import { checked, ended } from '../runner/testing/made-results.ts';
import { make, runOutcomeOf, withSkippedSleeps } from '../runner/testing/scheduled-cases.ts';
import { EarlyFailures } from './early-failures.ts';
import { Progress } from './progress.ts';

function printing(stamp = () => '', verbose = true) {
  const printed = [];
  const screen = { columns: 120, write: (text) => printed.push(`${stamp()}${text}`) };
  return { printed, early: new EarlyFailures(screen, new Progress(screen, { verbose })) };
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
    ...assess({
      header: {
        subject: { claims: { release: '4.3.1', profiles: ['protocol'] } },
        ...(baseline && { baseline: { content: baseline } }),
      },
      cases: results,
      summary: { leftOut },
    }),
  };
}

test('with --verbose, a late wait and its failure are each printed when they occur', async () => {
  expect((await waiting({})).printed).toEqual([
    '15 s: Still waiting: metadata/b (META-001) has waited 15 s for a leader; the last value was -1\n',
    expect.stringMatching(/^90 s: +✗ META-001 .*Found/s),
  ]);
});

test('with --verbose, a failed attempt gets a line', () => {
  const { printed, early } = printing();
  const failed = checked((check) => check('GUA-013', 1, 'the leader').equals(2));
  early.failedOnce({ ...failed, attempt: 1 });
  expect(printed).toEqual([expect.stringMatching(/^Attempt 1 failed: a\/b: GUA-013/)]);
});

const listing = (name, head = { requirement: 'META-001' }) => ({ failures: [{ ...head, cases: [name] }] });

test.each([
  ['during a late wait', { budgetS: 20 }, 2],
  ['after the stall has been decided', { budgetS: 95 }, 1],
  ['during a wait that is not late', { budgetS: 10 }, 0],
  ['within the stated time of a failover', { budgetS: 20, waits: { failoverMs: 30_000 } }, 0],
  ['after a late state has come', { budgetS: 30, dueS: 20 }, 0],
  ['during the wait for a SHOULD', { budgetS: 20, id: 'FET-020' }, 0],
  ['during a wait that is known to fail', { budgetS: 20, baseline: listing('metadata/b') }, 0],
  [
    'during a wait whose row is about a crash',
    { budgetS: 20, baseline: listing('metadata/b', { outcome: 'crash' }) },
    2,
  ],
  ['during a wait that is known to fail elsewhere', { budgetS: 20, baseline: listing('metadata/c') }, 2],
])('the time ends %s', async (_, run, exitCode) => expect((await waiting(run)).exitCode).toBe(exitCode));

test('without --verbose, only the first loss and the first crash get a line', () => {
  const { printed, early } = printing(() => '', false);
  const wrong = checked((check) => check('FET-004', 1, 'x').equals(2));
  const lost = (id) => checked((check) => check('GUA-014', [], 'x', 'lost-records').equals([1]), { id });
  const crashed = (id) => ended({ kind: 'gone', how: 'crash', message: id }, { id });

  early.failedOnce(wrong);
  early.late({ test: 'a/b', requirements: ['FET-004'], text: 'waits' });
  for (const result of [wrong, lost('a/c'), crashed('a/d'), lost('a/e'), crashed('a/f')])
    early.failed(result);
  expect(printed).toEqual(['Lost data in a/c: GUA-014\n', 'A crash or hang in a/d\n']);
});

/** Goal: a run says by time how far it is, and counts only failures as failed. Method: a fake clock. */
import { afterEach, expect, test, vi } from 'vitest';
import { checked } from '../runner/testing/made-results.ts';
import { Progress } from './progress.ts';
import { Tally } from './tally.ts';

afterEach(() => void vi.useRealTimers());

function shown(isTTY: boolean, options = {}, forMs = 31_000): string[] {
  vi.useFakeTimers();
  const written: string[] = [];
  const progress = new Progress(
    { write: (text) => written.push(text), isTTY, colour: false, columns: 200 },
    options,
  );
  progress.tally.plan('a/quick', 2, 1_000);
  progress.tally.plan('a/slow', 1, 3_000);
  progress.started('a/slow');
  for (const verdict of ['fail', 'inconclusive']) {
    progress.started(`a/quick[as=${verdict}]`);
    progress.judged({
      caseId: 'a/quick',
      axes: { as: verdict },
      verdict,
      checks: [{ checkId: 'a/b#PRD-002', req: 'PRD-002', verdict }],
      reqs: [],
      evidence: [],
      repro: { command: '' },
    });
  }
  vi.advanceTimersByTime(forMs);
  progress.end();
  vi.advanceTimersByTime(60_000);
  return written.filter((text) => text.includes(' done'));
}

test('a log gets a line every minute, or every 15 seconds with --verbose, also while no case ends', () => {
  expect(shown(false, {}, 130_000)).toHaveLength(2);
  expect(shown(false, { verbose: true })).toEqual([
    '2 tests done (25 %), 1 failed (PRD-002), 15 s; running a/slow\n',
    '2 tests done (25 %), 1 failed (PRD-002), 30 s; running a/slow\n',
  ]);
});

test('a terminal gets one line that is written again every second', () => {
  expect(shown(true).at(-1)).toBe('2 tests done (25 %), 1 failed (PRD-002), 31 s; running a/slow');
});

test('a known total takes the place of the percentage, and a test that runs again counts once', () => {
  const tally = new Tally();
  tally.plan('a/two', 2, 1_000);
  tally.showTotal();
  for (const name of ['a/two[size=1]', 'a/two[size=1]']) {
    tally.started(name);
    tally.ended(name);
  }
  expect(tally.line(0)).toBe('1 of 2 tests done, 0 failed, 0 s');
});

test('a test that waits for its retry is not done', () => {
  const tally = new Tally();
  tally.plan('a/one', 1, 1_000);
  tally.showTotal();
  tally.started('a/one');
  tally.ended('a/one');
  tally.awaitsRetry('a/one');
  expect(tally.line(0)).toBe('0 of 1 test done, 0 failed, 0 s');

  tally.judged({ caseId: 'a/one', axes: {} });
  expect(tally.line(0)).toBe('1 of 1 test done, 0 failed, 0 s');
});

test('progress that is only live leaves a log alone', () => {
  expect(shown(false, { isOnlyLive: true }, 130_000)).toEqual([]);
  expect(shown(true, { isOnlyLive: true })).toEqual(shown(true));
});

test.each([
  [false, []],
  [true, [expect.stringMatching(/^failed a\/b: GUA-014: /), '  Skipped a power loss\n']],
])('with verbose=%s a result prints %j', (verbose, lines) => {
  const written: string[] = [];
  const failed = checked((check) => check('GUA-014', 0, 'x').equals(1));
  const progress = new Progress({ write: (text) => written.push(text) }, { verbose });
  progress.failing(failed);
  progress.judged({ ...failed, gaps: [{ cause: 'not-offered', text: 'a power loss', requirements: [] }] });
  expect(written).toEqual(lines);
  expect(progress.tally.line(0)).toBe('1 test done, 1 failed (GUA-014), 0 s');
});

/** Goal: a run says by time how far it is, and counts only failures as failed. Method: a fake clock. */
import { afterEach, expect, test, vi } from 'vitest';
import { Progress } from '../reports/terminal.ts';
import { checked } from '../self/made-results.ts';

afterEach(() => void vi.useRealTimers());

function shown(isTTY: boolean, limitMs?: number): string[] {
  vi.useFakeTimers();
  const written: string[] = [];
  const progress = new Progress({ write: (text) => written.push(text), isTTY, colour: false, columns: 200 });
  progress.tally.plan('a/quick', 2, 1_000);
  progress.tally.plan('a/slow', 1, 3_000, limitMs);
  progress.started('a/slow');
  for (const verdict of ['fail', 'inconclusive']) {
    progress.started(`a/quick[as=${verdict}]`);
    progress.judged({
      caseId: 'a/quick',
      axes: { as: verdict },
      verdict,
      checks: [],
      reqs: [],
      evidence: [],
      repro: { command: '' },
    });
  }
  vi.advanceTimersByTime(31_000);
  progress.end();
  vi.advanceTimersByTime(60_000);
  return written.filter((text) => text.includes(' done'));
}

test('a log gets a line every 15 seconds, also while no case ends', () => {
  expect(shown(false)).toEqual([
    '2 of 3 done, 1 failed, 15 s, about 45 s left; running a/slow\n',
    '2 of 3 done, 1 failed, 30 s, about 90 s left; running a/slow\n',
  ]);
});

test('a terminal gets one line that is written again every second', () => {
  expect(shown(true).at(-1)).toBe('2 of 3 done, 1 failed, 31 s, about 93 s left; running a/slow');
});

test('the estimate is at most the time limit of the remaining case', () => {
  expect(shown(true, 60_000).at(-1)).toContain('about 60 s left');
});

test('a loss gets its details once, also after many small failures', () => {
  const written: string[] = [];
  const progress = new Progress({
    write: (text) => written.push(text),
    isTTY: false,
    colour: false,
    columns: 200,
  });
  for (let at = 0; at < 14; at++)
    progress.judged(
      checked((check) => check('GUA-014', 0, 'x', at < 12 ? 'detail' : 'lost-records').equals(1), {
        id: `a/${at}`,
      }),
    );
  expect(written.filter((text) => text.includes('Serious'))).toEqual([
    expect.stringMatching(/^fail a\/12\n.*acknowledged records are lost.*--select/s),
  ]);
});

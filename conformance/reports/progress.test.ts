/** Goal: a run says by time how far it is, and counts only failures as failed. Method: a fake clock. */
import { afterEach, expect, test, vi } from 'vitest';
import { checked } from '../faulty-brokers/made-results.ts';
import { Tally } from './tally.ts';
import { Progress } from './terminal.ts';

afterEach(() => void vi.useRealTimers());

function shown(isTTY: boolean): string[] {
  vi.useFakeTimers();
  const written: string[] = [];
  const progress = new Progress({ write: (text) => written.push(text), isTTY, colour: false, columns: 200 });
  progress.tally.plan('a/quick', 2, 1_000);
  progress.tally.plan('a/slow', 1, 3_000);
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
    '2 of 3 done, 1 failed, 15 s; running a/slow\n',
    '2 of 3 done, 1 failed, 30 s; running a/slow\n',
  ]);
});

test('a terminal gets one line that is written again every second', () => {
  expect(shown(true).at(-1)).toBe('2 of 3 done, 1 failed, 31 s; running a/slow');
});

test.each([
  ['steady progress', (done) => done, 0, 'about 50 s left'],
  ['progress that slows down', (done) => done ** 2, 0, undefined],
  ['a failure', (done) => done, 1, undefined],
])('the time left after %s', (_, secondsAt, failed, text) => {
  const tally = Object.assign(new Tally(), { failed });
  tally.plan('a/one', 100, 1);
  const lines = Array.from({ length: 50 }, (_, at) => {
    tally.judged({ caseId: 'a/one', axes: {} });
    return tally.line(1000 * secondsAt(at + 1));
  });
  expect(lines[10]).not.toContain('left');
  expect(/about .* left/.exec(lines.at(-1))?.[0]).toBe(text);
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

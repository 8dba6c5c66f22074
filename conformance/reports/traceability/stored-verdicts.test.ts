import { expect, test } from 'vitest';
import { jsonLines } from '../../wire/json-lines.ts';
import { fromStored, toStored } from './stored-verdicts.ts';

const measured = {
  failures: [],
  cases: {
    'a/one': '- 2027-01-02 aae7e099 fail=1; PRD-002=covered-fail; partial codes',
    'a/two': '575c37221168 2026-12-26 0123abcd pass=7 warn=1; PRD-001 PRD-003=covered-warn',
    'a/three': '2755e99691cd 2026-12-26 0123abcd pass=1; PRD-004',
  },
};

test('a file keeps the cases, and the states of the requirements follow from them', () => {
  const stored = toStored({ ...measured, requirements: { 'PRD-002': 'covered-pass' } });
  expect(stored).not.toHaveProperty('requirements');
  const { requirements, ...rest } = fromStored(stored);
  expect([rest, requirements['PRD-002']]).toEqual([measured, 'covered-fail']);
});

test('verdicts without cases are stored as they are', () => {
  expect(toStored({ failures: [] })).toEqual({ failures: [] });
});

test('a renewal changes the line of its run and those of the changed verdicts', () => {
  const linesOf = (verdicts) =>
    jsonLines(toStored(verdicts), 2)
      .split('\n')
      .map((line) => line.trim());
  const renewed = JSON.stringify(measured)
    .replaceAll('2026-12-26 0123abcd', '2027-02-01 99999999')
    .replace('pass=1; PRD-004', 'fail=1; PRD-004=covered-fail');
  expect(linesOf(JSON.parse(renewed)).filter((line) => !linesOf(measured).includes(line))).toEqual([
    '"a/three": "fail=1; PRD-004=covered-fail"',
    '{"date":"2027-02-01","commit":"99999999"},',
  ]);
});

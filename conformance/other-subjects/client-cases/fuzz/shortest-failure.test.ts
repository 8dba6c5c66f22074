import { expect, test } from 'vitest';
import { shortestFailures } from './shortest-failure.ts';

const steps = Array.from({ length: 8 }, (_, partition) => ({ do: 'write', partition }));
const result = (effective, consequence) => ({
  effective,
  violations: [{ requirement: consequence === 'stall' ? 'CLT-092' : 'CLT-091', consequence }],
});

test.each([
  ['lost', 'lost', 'lost', ['lost after 1']],
  ['lost', 'stall', 'stall', ['lost after 8']],
  ['stall', 'lost', 'stall', ['lost after 4']],
  ['stall', 'offset', 'stall', ['stall after 1', 'offset after 4']],
  ['records', 'lost', 'lost', ['lost after 1', 'records after 8']],
  ['lost', 'crash', 'lost', ['lost after 1', 'crash after 4']],
])('shrinking %s, then %s once, then %s keeps %j', async (first, second, later, wanted) => {
  let replays = 0;
  const kept = await shortestFailures(result(steps, first), async (shorter) =>
    result(shorter, replays++ === 0 ? second : later),
  );
  expect(
    kept.map(({ violations, effective }) => `${violations[0].consequence} after ${effective.length}`),
  ).toEqual(wanted);
});

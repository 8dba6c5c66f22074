import { expect, test } from 'vitest';
import { BoundaryActions } from './boundary-actions.ts';

/** Waits for a silent connection that its node closes after `closedAtMs`, and returns what is reported. */
async function reportOf(closedAtMs: number, leftMs: number) {
  const reported = [];
  let nowMs = 0;
  const within = async (timeoutMs, read, isDone) => {
    nowMs = isDone(await read()) ? 0 : Math.min(timeoutMs, closedAtMs);
    return await read();
  };
  const context = {
    client: { within },
    cluster: { hasStruck: async () => nowMs >= closedAtMs },
    advise: (requirement) => reported.push(requirement),
    noteGap: () => reported.push('left out'),
  };
  const actions = new BoundaryActions({ context }, undefined, undefined, { leftMs: () => leftMs });
  await actions.untilGivenUp([{ kind: 'silent-connections', node: 1, service: 'store' }]);
  return reported;
}

test.each([
  ['closes it within a minute passes', 50_000, Infinity, []],
  ['never closes it gets a warning', Infinity, Infinity, ['GUA-100']],
  ['keeps it for longer than the budget allows is not judged', Infinity, 100_000, ['left out']],
])('a node with a silent connection that %s', async (_, closedAtMs, leftMs, reported) => {
  expect(await reportOf(closedAtMs, leftMs)).toEqual(reported);
});

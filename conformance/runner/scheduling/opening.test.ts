/**
 * Tests the beginning of a run, and its end with --fail-fast, on a subject that only notes its operations.
 */
import { expect, test } from 'vitest';
import { coreFaults, coreMechanisms } from '../../judging/verdict/core-faults.ts';
import { outlineSuite } from '../suite.ts';
import { make, noting, runOutcomeOf } from '../testing/scheduled-cases.ts';
import { openingOrder } from './opening.ts';
import { faultRounds } from './order.ts';

test('each fault of the table is a test, and the first three test every core mechanism', async () => {
  const suite = await outlineSuite();
  for (const { caseId, situation } of coreFaults) {
    const { axes = {} } = suite.find(({ id }) => id === caseId);
    expect(axes).toEqual(situation ? { situation: expect.arrayContaining([situation]) } : {});
  }
  expect(coreFaults.slice(0, 3).flatMap(({ tests }) => tests)).toEqual(
    expect.arrayContaining(coreMechanisms),
  );
});

/** Returns the starts of clusters and the tests of a run in their order. */
async function logOf(failing?: string, more = {}) {
  const log = [];
  const body = async ({ axis: { situation = 'short' } }) => {
    log.push(situation);
    return situation === failing ? 'wrong' : 'right';
  };
  const situations = (id, ...situation) => make('', body, { id, axes: { situation }, destructive: true });
  const cases = [
    make('short', body),
    situations('situations/stop', 'all-stopped', 'stopped'),
    situations('situations/links', 'isolated'),
  ];
  await runOutcomeOf(noting(log), cases, { jobs: 1, ...more });
  return log.join(' ');
}

test('a run begins with the sequence, which stays on its cluster until a fault fails', async () => {
  expect(await logOf()).toMatch(/^cluster isolated stopped cluster /);
  expect(await logOf('isolated')).toMatch(/^cluster isolated cluster stopped /);
});

test('on the only cluster the short tests come first, and leave their cluster to the sequence', async () => {
  const plan = (cases) => [
    { cases: cases.slice(0, 1), isBrief: true, isOpening: true },
    { cases, isBrief: false },
  ];
  expect(await logOf(undefined, { plan, endMs: performance.now() })).toMatch(
    /^cluster short isolated stopped /,
  );
});

test.each([
  [{ isParallel: true, hasIsr: true }, 'first light short second rounds'],
  [{ isParallel: true, hasIsr: false }, 'first rounds short second light'],
  [{ isParallel: true, provesClaim: (id) => id === 'light' }, 'first rounds short light second'],
  [{ isParallel: false, isReadyForFault: true }, 'first short rounds second light'],
  [{ isParallel: false, isReadyForFault: false }, 'short first rounds second light'],
])('with %j the opening is: %s', (facts, expected) => {
  const group = (name, more, id = name) => ({ name, config: {}, cases: [{ id }], ...more });
  const groups = [
    group('rounds', {}, faultRounds),
    group('short', { shared: true }),
    group('first', { fault: coreFaults[0] }),
    group('second', { fault: coreFaults[1] }),
    group('light', { fault: coreFaults.find(({ isLight }) => isLight) }),
  ];
  const order = openingOrder(groups, { provesClaim: () => false, ...facts });
  expect(order.map(({ name }) => name).join(' ')).toBe(expected);
});

test('a feature selects only its own faults', async () => {
  expect(await logOf(undefined, { select: ['fencing'] })).toMatch(/^cluster isolated( cluster)*$/);
});

test('--fail-fast does not wait for a case under way', async () => {
  const cases = [make('endless', () => new Promise(() => undefined)), make('failing', async () => 'wrong')];
  const { results, stoppedEarly } = await runOutcomeOf(noting([]), cases, { failFast: true });
  expect(results.map(({ verdict }) => verdict)).toEqual(['fail']);
  expect(stoppedEarly).toContain('--fail-fast');
});

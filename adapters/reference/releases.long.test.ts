/**
 * Tests the reference broker as release 3.9 with all cases of KRaft mode that apply only before release 4.0,
 * in every version and with the first and last values of the other axes.
 */
import { expect, test } from 'vitest';
import type { Axis, CaseDefinition } from '../../conformance/case.ts';
import { runCases } from '../../conformance/runner/scheduling/run.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { referenceAdapter } from './reference-adapter.ts';

const release = '3.9.2';

/** Keeps all versions, and the first and last values of other axes. */
function ends(axis: Axis): Axis {
  if ('api' in axis) return axis;
  return axis.length > 2 ? [axis[0]!, axis.at(-1)!] : axis;
}

const shortened = (definition: CaseDefinition): CaseDefinition => ({
  ...definition,
  axes: Object.fromEntries(Object.entries(definition.axes ?? {}).map(([name, axis]) => [name, ends(axis)])),
});

test('--release 3.9 serves the API versions that release 4.0 removed', { timeout: 120_000 }, async () => {
  const cases = (await loadSuite())
    .filter(({ until, needs = [] }) => until === '4.0' && !needs.includes('zookeeper'))
    .map(shortened);
  const options = { seed: 1, release, allowRemote: [], workDirectory: '', progress: () => undefined };
  const subject = await referenceAdapter.open(referenceAdapter.scheme, options);
  const quiet = {
    opened: () => undefined,
    started: () => undefined,
    judged: () => undefined,
    note: () => undefined,
  };
  const { results } = await runCases({
    subject,
    cases,
    select: [],
    claims: { profiles: ['protocol', 'disk', 'apache'], release },
    allowCrash: false,
    jobs: 1,
    seed: 1,
    timeoutScale: 1,
    failFast: false,
    listener: { ...quiet, keepEvidence: () => [] },
  });
  await subject.stop();
  expect(results.length).toBeGreaterThan(60);
  expect(
    results.filter(({ verdict }) => verdict !== 'pass').map(({ caseId, verdict }) => [caseId, verdict]),
  ).toEqual([]);
});

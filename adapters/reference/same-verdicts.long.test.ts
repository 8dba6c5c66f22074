/**
 * Tests that the reference broker with real sockets and files passes the cases, on the first value of each
 * axis: those with TLS and a part of the others, or with `KTCK_ALL_CASES=1` nearly all.
 * `tests/subjects/reference.long.test.ts` runs all on the simulated one.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { CaseDefinition } from '../../conformance/case.ts';
import type { Adapter } from '../../conformance/driver/subject/subject.ts';
import { firstOfEachAxis } from '../../conformance/runner/parameters.ts';
import { runCases } from '../../conformance/runner/scheduling/run.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { everyNth, isCheap, isInSample, limits, repeating, seed } from '../../tests/support/sim-run.ts';
import { referenceProcessAdapter } from './reference-process-adapter.ts';

const claims = { profiles: ['protocol', 'disk', 'apache'] as const, release: newestRelease };

const isChosen = (definition: CaseDefinition): boolean =>
  definition.needs?.includes('tls') || isInSample(definition, 'sockets', isCheap(definition) ? 6 : 48);

/**
 * Cases for one broker that do not stop it, and a few others, because each of these needs its own processes.
 * Cases that let minutes pass are left out: the real broker takes them.
 */
async function someCases(): Promise<CaseDefinition[]> {
  const suite = (await loadSuite()).filter(
    ({ id, needs = [] }) => !needs.includes('time') && id !== 'committed-offsets/expiry',
  );
  const [alone, several] = [true, false].map((one) => suite.filter(({ nodes = 1 }) => (nodes === 1) === one));
  const stopping = alone!.filter(({ destructive }) => destructive);
  return [
    ...alone!.filter(({ destructive }) => !destructive).filter(isChosen),
    ...everyNth(3, stopping.slice(0, 6)),
    ...everyNth(3, several!.slice(0, 3)),
  ];
}

/** Verdict and reason by case. */
async function verdictsOf(adapter: Adapter, jobs: number): Promise<Map<string, string>> {
  const workDirectory = mkdtempSync(join(tmpdir(), 'ktck-verdicts-'));
  const options = { seed, allowRemote: [], workDirectory, progress: () => undefined };
  const subject = await adapter.open(adapter.scheme, options);
  const verdicts = new Map<string, string>();
  const quiet = {
    opened: () => undefined,
    started: () => undefined,
    judged: () => undefined,
    note: () => undefined,
  };
  try {
    const { results } = await runCases({
      subject,
      cases: (await someCases()).map((definition) => firstOfEachAxis(definition, claims.release)),
      select: [],
      claims,
      allowCrash: false,
      jobs,
      seed,

      timeoutScale: 1,
      failFast: false,
      listener: { ...quiet, keepEvidence: () => [] },
    });
    for (const { caseId, verdict } of results) verdicts.set(caseId, verdict);
  } finally {
    await subject.stop();
    rmSync(workDirectory, { recursive: true, force: true });
  }
  return verdicts;
}

test('the broker on sockets passes the cases, as the simulated one does', limits, async () => {
  const verdicts = [...(await verdictsOf(referenceProcessAdapter, 6))];
  const given = verdicts.filter(([, verdict]) => verdict !== 'untestable' && verdict !== 'inapplicable');
  expect(given.length).toBeGreaterThan(30);
  const others = given.filter(([, verdict]) => verdict !== 'pass');
  expect(others, repeating('adapters/reference/same-verdicts.long.test.ts')).toEqual([]);
});

/**
 * Runs every case, with all its versions, on the simulated reference in both modes. Without `KTCK_ALL_CASES=1` some cases that have no
 * versions run only with their first values: situations, random histories, and all in ZooKeeper mode. So do the short forms of `npm start`.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { runSubject } from '../../cli/run/run-subject.ts';
import { Progress } from '../../conformance/reports/terminal.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { isThorough, limits, seed } from '../support/sim-run.ts';

const out = mkdtempSync(join(tmpdir(), 'ktck-reference-'));
afterAll(() => rmSync(out, { recursive: true, force: true }));
const silent = { columns: 80, isTTY: false, colour: false, write() {} };
const suite = await loadSuite();
const withoutVersions = suite.filter(
  ({ axes = {} }) => !axes.version && !axes.request && Object.values(axes).every(Array.isArray),
);
const withShortForms = suite.filter(({ optionalAxes }) => optionalAxes?.form);

describe.each([
  // The simulator has no TLS; `same-verdicts.test.ts` runs these cases on sockets.
  ['KRaft', 'builtin:reference', /^the subject lacks the capability tls$/],
  ['ZooKeeper', 'builtin:reference?mode=zk', /./],
])('in %s mode', (mode, address, mayBeUntestable) => {
  /** Returns the number of passes. A failure names the command that repeats the case. */
  async function expectPasses(select, options) {
    const { report } = await runSubject({
      address,
      out,
      seed,
      allowCrash: true,
      selection: { select, skip: [], reqs: [], levels: [] },
      progress: new Progress(silent),
      argv: ['run', address],
      ...options,
    });
    const others = report.cases
      .filter(({ verdict }) => verdict !== 'pass' && verdict !== 'inapplicable')
      .filter(({ verdict, reason }) => verdict !== 'untestable' || !mayBeUntestable.test(reason))
      .map(({ verdict, reason, checks, repro }) => [
        verdict,
        reason ?? checks.find((check) => check.verdict !== 'pass')?.message,
        repro.command,
      ]);
    expect(others).toEqual([]);
    return report.cases.filter(({ verdict }) => verdict === 'pass').length;
  }

  test('every case passes with all its versions', limits, async () => {
    const brief = withoutVersions.filter(
      ({ id, isDrawn }) => mode === 'ZooKeeper' || isDrawn || id.startsWith('situations/'),
    );
    const briefly = (id) => !isThorough && brief.some((each) => each.id === id);
    expect(await expectPasses([], { briefly })).toBeGreaterThan(mode === 'ZooKeeper' ? 1_800 : 2_000);
  });

  // `npm start` runs them in this mode only.
  if (address !== 'builtin:reference') return;
  test('the short forms pass', limits, async () => {
    const select = withShortForms.map(({ id }) => id);
    expect(await expectPasses(select, { briefly: true, hasShortForms: true })).toBeGreaterThan(0);
  });
});

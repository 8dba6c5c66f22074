/**
 * Runs every case, with all its versions and the other values of its axes, on the simulated reference in both modes. Each case of
 * `situations/` runs only its first situation, or all with `KTCK_ALL_CASES=1`. The short forms of `npm start` run with the first values.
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
const withShortForms = (await loadSuite()).filter(({ optionalAxes }) => optionalAxes?.form);

describe.each([
  // The simulator has no TLS; `same-verdicts.test.ts` runs these cases on sockets.
  ['KRaft', 'builtin:reference', /^the subject lacks the capability tls$/],
  ['ZooKeeper', 'builtin:reference?mode=zk', /./],
])('in %s mode', (_, address, mayBeUntestable) => {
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
    const briefly = (id) => !isThorough && id.startsWith('situations/');
    expect(await expectPasses([], { briefly })).toBeGreaterThan(2_000);
  });

  // `npm start` runs them in this mode only.
  if (address !== 'builtin:reference') return;
  test('the short forms pass', limits, async () => {
    const select = withShortForms.map(({ id }) => id);
    expect(await expectPasses(select, { briefly: true, hasShortForms: true })).toBeGreaterThan(0);
  });
});

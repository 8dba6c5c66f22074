/**
 * Runs every case, with all its versions, on the simulated reference in both modes. Without
 * `KTCK_ALL_CASES=1`, ZooKeeper mode repeats only an eighth of the cases that KRaft mode can run, and a sixth
 * of the situations and random histories run, with their first values.
 */

import { describe, expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { refusalOf } from '../../conformance/runner/case-needs.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { allProfiles, everyNth, isInSample, isThorough, limits, seed } from '../support/sim-run.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const out = folderOfFile('ktck-reference-');
const silent = { columns: 80, isTTY: false, colour: false, write() {} };
const suite = await loadSuite();
const withShortForms = suite.filter(({ optionalAxes }) => optionalAxes?.form);
const kraft = await openSimulated(allProfiles);
const isLong = ({ id, isDrawn }) => isDrawn || id.startsWith('situations/');
const inKraftMode = suite.filter((each) => !isLong(each) || isInSample(each, 'long', 6));
const inZooKeeperMode = inKraftMode.filter(
  (each) => refusalOf(each, kraft, { ...allProfiles, allowCrash: true }) || isInSample(each, 'ZooKeeper', 8),
);

describe.each([
  // The simulator has no TLS; `same-verdicts.long.test.ts` runs these cases on sockets.
  ['KRaft', 'builtin:reference', /^the subject does not support tls$/, inKraftMode],
  ['ZooKeeper', 'builtin:reference?mode=zk', /./, inZooKeeperMode],
])('in %s mode', (_, address, mayBeUntestable, cases) => {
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
    expect(report.summary.exitReason).toBeUndefined();
    return report.cases.filter(({ verdict }) => verdict === 'pass').length;
  }

  test('the chosen cases pass with all their versions', limits, async () => {
    const brief = cases.filter(isLong);
    const briefly = (id) => !isThorough && brief.some((each) => each.id === id);
    const select = cases.map(({ id }) => id);
    // With their versions and parameters, cases have over two tests each. In ZooKeeper mode many do not
    // apply.
    expect(await expectPasses(select, { briefly })).toBeGreaterThan(
      cases.length * (cases === inKraftMode ? 2 : 0.5),
    );
  });

  // `npm start` runs them in this mode only.
  if (address !== 'builtin:reference') return;
  test('the short forms pass', limits, async () => {
    const select = everyNth(3, withShortForms).map(({ id }) => id);
    expect(await expectPasses(select, { briefly: true, hasShortForms: true })).toBeGreaterThan(0);
  });
});

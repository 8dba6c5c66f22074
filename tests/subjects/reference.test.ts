/**
 * Runs every case on the reference: one that fails in the simulator alone is found here, before somebody starts the project. In ZooKeeper
 * mode a third of the cases for both modes run. Long cases have their short forms. With `KTCK_ALL_CASES=1` nothing is left out.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runSubject } from '../../cli/run/run-subject.ts';
import { Progress } from '../../conformance/reports/terminal.ts';
import { requirements } from '../../spec/requirements/index.ts';
import { briefSuite, isThorough, lotOf } from '../support/sim-run.ts';

const out = mkdtempSync(join(tmpdir(), 'ktck-reference-'));
afterAll(() => rmSync(out, { recursive: true, force: true }));
const limits = { timeout: 400_000 };
const silent = { columns: 80, isTTY: false, colour: false, write() {} };

/** The verdicts other than `pass` and `inapplicable`, with the command that repeats the case. */
async function verdictsOf(address, select = []) {
  const { report } = await runSubject({
    address,
    out,
    briefly: true,
    hasShortForms: !isThorough,
    selection: { select, skip: [], reqs: [], levels: [] },
    progress: new Progress(silent),
    argv: ['run', address],
  });
  return report.cases
    .filter(({ verdict }) => verdict !== 'pass' && verdict !== 'inapplicable')
    .map(({ verdict, reason, checks, repro }) => [
      verdict,
      reason ?? checks.find((check) => check.verdict !== 'pass')?.message,
      repro.command,
    ]);
}

test('in KRaft mode every case passes on the reference', limits, async () => {
  const found = await verdictsOf('builtin:reference');
  // The simulator has no TLS; `same-verdicts.test.ts` runs these cases on sockets.
  const others = found.filter(([, reason]) => reason !== 'the subject offers no tls');
  expect(others.map(([verdict, reason]) => [verdict, reason])).toEqual([
    ['untestable', 'the case may crash the broker; it needs --allow-crash'],
  ]);
});

const isOfOlderReleases = ({ until, needs, checks }) =>
  until || needs?.includes('zookeeper') || checks.some((id) => requirements[id].applies.until);

test('in ZooKeeper mode no case fails on the reference', limits, async () => {
  const select = (await briefSuite())
    .filter((each) => isThorough || isOfOlderReleases(each) || lotOf(each, 'mode', 3) === 0)
    .map(({ id }) => id);
  const found = await verdictsOf('builtin:reference?mode=zk', select);
  expect(found.filter(([verdict]) => verdict !== 'untestable')).toEqual([]);
});

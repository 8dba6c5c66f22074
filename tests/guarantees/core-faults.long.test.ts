/**
 * Tests that the first fault of a run finds textbook bugs, and that a feature gets no tick without its
 * faults.
 */
import { expect, onTestFinished, test } from 'vitest';
import { openMutant } from '../../adapters/reference/mutant-adapter.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { failedChecks } from '../../conformance/judging/attempts.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { readMutants } from '../../conformance/mutants/source/catalogue.ts';
import { featureTable } from '../../conformance/reports/feature-table.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import lostControllers from '../../conformance/suites/guarantees/lost-controllers.case.ts';
import links from '../../conformance/suites/situations/links.case.ts';
import { NONE, TOPIC_ALREADY_EXISTS } from '../../spec/protocol/generated/error-codes.ts';
import { bugsOfList } from '../../tools/mutants/score/bug-lists.ts';
import { isrClaims, openEqualNodes } from '../support/equal-nodes.ts';
import { simRun } from '../support/sim-run.ts';
import { folderOfTest } from '../support/temporary-folder.ts';

const screen = { columns: 200, isTTY: false, colour: false, write() {} };

test.each([
  ['isr-hw-on-proposed-shrink', 'one-of-three', 'ISR-004'],
  ['public-fixes-02', 'old-and-preallocated', 'CMP-001'],
  ['REP-001-a', 'plain', 'GUA-064'],
])('an isolated leader shows %s in the state %s, without a retry', async (id, state, requirement) => {
  const bug = [...readMutants(), ...bugsOfList('known')].find((each) => each.id === id);
  const subject = await openMutant(bug, `builtin:mutant/${id}`, 1);
  onTestFinished(() => subject.stop());

  const select = [`situations/links[situation=isolated,state=${state},question=ends]`];
  const { results } = await simRun(subject, [links], {}, { claims: isrClaims, select, seed: 1 });
  const certain = results[0].checks.filter(({ verdict, isTransient }) => verdict === 'fail' && !isTransient);
  expect(certain.map(({ req }) => req)).toContain(requirement);
});

test.each([
  ['only after the election has lost it, and fails without a retry', 1, [['GUA-080', undefined]]],
  ['at any time has another bug', 0, []],
])('a cluster that creates an existing topic %s', async (_, leastStops, failed) => {
  const inner = await openEqualNodes(1);
  let stops = 0;
  const call = (name, args) => {
    if (name === 'node.stop') stops++;
    return inner.call(name, args);
  };
  const accept = (row) => (row.errorCode === TOPIC_ALREADY_EXISTS ? { ...row, errorCode: NONE } : row);
  const response = (body) => (stops >= leastStops ? withRows(body, 'topics', accept) : body);
  const subject = withLimitations({ ...inner, call }, [{ apis: ['CreateTopics'], response }], 3);

  const { results } = await simRun(subject, [lostControllers], {}, { claims: isrClaims });
  expect(failedChecks(results[0]).map(({ req, isTransient }) => [req, isTransient])).toEqual(failed);
  expect(results[0].verdict).toBe(failed.length > 0 ? 'fail' : 'pass');
});

test('a feature runs its faults, and has a tick only if they have passed', async () => {
  const out = folderOfTest('ktck-core-faults-');
  const { report } = await runSubject({
    address: 'builtin:reference',
    release: isrClaims.release,
    out,
    selection: { select: ['fencing'], skip: [], reqs: [], levels: [] },
    progress: new Progress(screen),
    argv: [],
  });
  const tableWith = (change) => {
    const cases = report.cases.flatMap((each) => (each.caseId === links.id ? change(each) : each));
    return featureTable({ ...report, cases }, screen);
  };

  expect(tableWith((same) => same)).toMatch(
    /✓ Epoch fencing.*\n +faults: isolated leader, diverged log, moved leader\n/,
  );
  expect(tableWith(() => [])).toMatch(/~ Epoch fencing.*the fault "isolated leader" has not run/);
  expect(tableWith((each) => ({ ...each, verdict: 'inconclusive' }))).toMatch(
    /~ Epoch fencing.*was not shown/,
  );
  expect(tableWith((each) => ({ ...each, verdict: 'untestable' }))).toMatch(/✓ Epoch fencing/);
});

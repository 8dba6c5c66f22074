/** Tests what the journal finds in rounds of faults, and that a report can be judged again from it. */
import { expect, test } from 'vitest';
import { simplestRound } from '../../conformance/faults/rounds/round.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { faultRounds } from '../../conformance/properties/models/fault-rounds.ts';
import { savedCase } from '../../conformance/properties/scenarios/model-case.ts';
import { recordingEvidence } from '../../conformance/reports/evidence-recording.ts';
import { recheck } from '../../conformance/runner/execution/recording/recheck.ts';
import { isrClaims, openEqualNodes } from '../support/equal-nodes.ts';
import { simRun } from '../support/sim-run.ts';

const failedIn = ({ checks }) => checks.filter(({ verdict }) => verdict === 'fail').map(({ req }) => req);

/** Runs the rounds. From the first stop on, `change` gets each partition of a response of this API. */
async function runRounds(rounds, api, change) {
  const steps = rounds.map((round) => ({ do: 'round', ...simplestRound, until: 'clients', ...round }));
  const definition = savedCase('own/rounds', faultRounds[0], steps);
  const inner = await openEqualNodes(1);
  let hasStopped = false;
  const call = (name, args) => {
    hasStopped ||= name === 'node.stop';
    return inner.call(name, args);
  };
  const response = (body, sent) =>
    hasStopped ? withRows(body, 'topics.partitions', (row) => change(row, sent.body)) : body;
  const subject = withLimitations({ ...inner, call }, [{ apis: [api], response }], 3);

  const frames = new Map();
  const folder = { store: (bytes) => ({ path: `${frames.set(`${frames.size + 1}`, bytes).size}` }) };
  const keepEvidence = (run) => recordingEvidence(run, folder, true);
  const { results, faults } = await simRun(subject, [definition], { keepEvidence }, { claims: isrClaims });

  const header = { subject: { claims: isrClaims } };
  const again = (more) => recheck({ result: { ...results[0], ...more }, header, frames }, definition, folder);
  return { result: results[0], faults, again };
}

test('commits that were dropped under load are found although a disk was wiped', async () => {
  const drop = (row, { groupId }) =>
    /-rounds-\d+-group$/.test(groupId) ? { ...row, committedOffset: -1n } : row;
  const { result, faults, again } = await runRounds([{ busy: 10 }, { how: 'wipe' }], 'OffsetFetch', drop);
  expect([faults.wipe, failedIn(result), failedIn(await again())]).toEqual([1, ['ACK-004'], ['ACK-004']]);
});

test('one wrong answer fails, and recheck decides by the stored journal in both directions', async () => {
  let left = 1;
  const lower = (row) => (row.errorCode === 0 && left-- > 0 ? { ...row, offset: 0n } : row);
  const wrong = await runRounds([{ out: 'last' }], 'ListOffsets', lower);
  expect(failedIn(wrong.result)).toEqual(['GUA-022']);
  expect(failedIn(await wrong.again({ verdict: 'pass', checks: [] }))).toEqual(['GUA-022']);

  const right = await runRounds([{ out: 'last' }], 'ListOffsets', (row) => row);
  expect(right.result.checks).toContainEqual(expect.objectContaining({ req: 'GUA-022', verdict: 'pass' }));
  expect((await right.again({ verdict: 'fail', checks: wrong.result.checks })).verdict).toBe('pass');
});

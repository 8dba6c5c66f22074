/**
 * Tests the rounds at the boundaries of a node: how they are drawn and judged, and that they run on
 * processes.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ownCommand } from '../../adapters/common/own-command.ts';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { boundaryFaults } from '../../conformance/driver/subject/boundary-faults.ts';
import { boundaryNames } from '../../conformance/faults/rounds/boundary-table.ts';
import { drawSequence } from '../../conformance/faults/rounds/sequence.ts';
import { failedChecks } from '../../conformance/judging/attempts.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { faultRounds } from '../../conformance/properties/models/fault-rounds.ts';
import { scenarioOf } from '../../conformance/properties/scenarios/model.ts';
import { savedCase } from '../../conformance/properties/scenarios/model-case.ts';
import { REQUEST_TIMED_OUT } from '../../spec/protocol/generated/error-codes.ts';
import operationSchema from '../../spec/schemas/operation.schema.json' with { type: 'json' };
import { isrClaims } from '../support/equal-nodes.ts';
import { seed, simRun } from '../support/sim-run.ts';
import { folderOfTest } from '../support/temporary-folder.ts';

const stepsOf = (...faults) => faults.map((fault) => ({ do: 'boundary', fault, at: 'next', choice: 0 }));

/** Runs one round on simulated brokers, on which a fault does only what `onFault` does. */
async function runRound(fault, offered, onFault, limitations = [], hasStruck = true) {
  const inner = await openSimulated(isrClaims, '?brokers=3', seed);
  const call = async (name, args) => {
    if (name === 'fault.begin') await onFault(inner, args.node);
    return name.startsWith('fault.') ? { ok: { hasStruck } } : await inner.call(name, args);
  };
  const subject = {
    ...withLimitations({ ...inner, call }, limitations, 3),
    offeredFaults: [{ kind: fault, ...offered }],
  };
  const definition = savedCase('own/boundary', faultRounds[0], stepsOf(fault));
  return (await simRun(subject, [definition], {}, { claims: isrClaims })).results[0];
}

const exit = (inner, node) => inner.call('node.stop', { node, how: 'kill' });

test('each entry is drawn once before any is repeated', () => {
  const offeredFaults = Object.keys(boundaryFaults).map((kind) => ({ kind, service: 'store' }));
  const cluster = {
    nodes: [1, 2, 3],
    design: { offeredFaults, survivesWipedVoter: true },
    avoidsKnownBug: () => false,
  };
  const drawn = drawSequence({ cluster, offers: () => true }, true, chanceOf(seed, 'rounds')).flatMap(
    ({ fault }) => fault ?? [],
  );
  expect(drawn.slice(0, boundaryNames.length).sort()).toEqual(boundaryNames.toSorted());
});

test('the schema of the operations has each kind of fault', () => {
  const lists = JSON.stringify(operationSchema).match(/\["held-connection".*?]/g);
  expect(new Set(lists)).toEqual(new Set([JSON.stringify(Object.keys(boundaryFaults))]));
});

test('a node may exit when it loses a service, and a fault without effect is named', async () =>
  expect(await runRound('held-bytes', { service: 'store' }, exit)).toMatchObject({
    verdict: 'pass',
    readBack: { withoutEffect: ['held service link'] },
    gaps: [{ text: expect.stringContaining('exits of nodes (1)') }],
  }));

test.each([
  ['closes', true, 'pass'],
  ['keeps', false, 'warn'],
])('a node that %s a silent connection', async (_, hasStruck, verdict) => {
  const result = await runRound('silent-connections', { service: 'store' }, () => undefined, [], hasStruck);
  expect(result.verdict).toBe(verdict);
});

test.each([
  ['takes writes', Infinity, []],
  ['takes no writes', 2, ['GUA-062']],
])('after an interrupted catch-up, a leader that %s without its other follower', async (_, stops, failed) => {
  let count = 0;
  const countStops = (inner) => {
    const { call } = inner;
    inner.call = (name, args) => {
      if (name === 'node.stop') count++;
      return call(name, args);
    };
  };
  const timeOut = (row) => ({ ...row, errorCode: REQUEST_TIMED_OUT });
  const response = (body) =>
    count >= stops ? withRows(body, 'responses.partitionResponses', timeOut) : body;

  const result = await runRound('kill-in-catch-up', { kind: 'file-event' }, countStops, [
    { apis: ['Produce'], response },
  ]);
  expect(failedChecks(result).map(({ req }) => req)).toEqual(failed);
});

/** Imitates a busy machine: after `from` writes of a burst, so many get REQUEST_TIMED_OUT. */
function stallingBurst(from: number, timeouts: number) {
  const writes = { seen: 0, acknowledged: 0 };
  const timeOut = (row) => ({ ...row, errorCode: REQUEST_TIMED_OUT });
  const response = (body, sent) => {
    const [{ records }] = sent.body.topicData[0].partitionData;
    if (records.length < 10_000) return body;
    if (++writes.seen > from && writes.seen <= from + timeouts)
      return withRows(body, 'responses.partitionResponses', timeOut);
    writes.acknowledged++;
    return body;
  };
  return { writes, limitation: { apis: ['Produce'], response } };
}

const requiredGapsOf = ({ gaps = [] }) => gaps.filter(({ isRequired }) => isRequired);

test('a burst before a catch-up goes on after its writes have timed out', async () => {
  const { writes, limitation } = stallingBurst(16, 40);
  let acknowledgedAtFault = 0;
  const noteWrites = () => {
    acknowledgedAtFault ||= writes.acknowledged;
  };
  const result = await runRound('kill-in-catch-up', { kind: 'file-event' }, noteWrites, [limitation]);
  expect([result.verdict, requiredGapsOf(result)]).toEqual(['pass', []]);
  expect(acknowledgedAtFault).toBeGreaterThanOrEqual(64);
});

test('a catch-up without its burst is repeated, and then leaves the run undecided', async () => {
  let faults = 0;
  const { limitation } = stallingBurst(16, Infinity);
  const result = await runRound('kill-in-catch-up', { kind: 'file-event' }, () => faults++, [limitation]);
  expect([faults, requiredGapsOf(result)]).toMatchObject([2, [{ cause: 'not-occurred' }]]);
  expect(assess({ cases: [result] }).exitCode).toBe(2);
});

test('a kill that has met no file of a catch-up is repeated, and named', async () => {
  let faults = 0;
  const { gaps } = await runRound('kill-in-catch-up', { kind: 'file-event' }, () => faults++, [], false);
  expect(faults).toBe(2);
  expect(gaps).toContainEqual(
    expect.objectContaining({
      cause: 'not-occurred',
      text: expect.stringContaining('a kill during a catch-up'),
    }),
  );
});

test('the kill behind one address hits three nodes in turn, each after new consumers have started', async () => {
  const inner = await openSimulated(isrClaims, '', seed);
  const startsAtKills = [];
  let starts = 0;
  const call = async (name, args) => {
    if (name === 'fault.begin') startsAtKills.push(starts);
    if (name === 'fault.end') starts = 0;
    return name.startsWith('fault.') ? { ok: {} } : await inner.call(name, args);
  };
  const request = (sent) => {
    if (sent.body.topics[0].partitions[0].timestamp === -2n) starts++;
    return sent;
  };
  const subject = {
    ...withLimitations({ ...inner, call }, [{ apis: ['ListOffsets'], request }]),
    offeredFaults: [{ kind: 'hidden-kill' }],
  };

  const definition = savedCase('own/boundary', faultRounds.at(-1), stepsOf('hidden-kill'));
  const { results } = await simRun(subject, [definition], {}, { claims: isrClaims });
  expect(results[0].verdict).toBe('pass');
  expect(startsAtKills.map((count) => count >= 6)).toEqual([true, true, true]);
});

test('a node that exits because of a held connection has crashed', async () =>
  expect((await runRound('held-connection', {}, exit)).verdict).toBe('crash'));

test('a node that is not listed again after the loss of a service fails GUA-008', async () => {
  let dropped: number | undefined;
  const drop = (_, node) => {
    dropped = node;
  };
  const response = (body) => ({ ...body, brokers: body.brokers.filter(({ nodeId }) => nodeId !== dropped) });
  const { checks } = await runRound('held-bytes', { service: 'store' }, drop, [
    { apis: ['Metadata'], response },
  ]);
  expect(checks).toContainEqual(expect.objectContaining({ req: 'GUA-008', verdict: 'fail' }));
});

test('the nodes of ktck init shared-storage get faults behind their address', { timeout: 300_000 }, () => {
  const cwd = folderOfTest('ktck-shared-');
  const ktck = (words) =>
    spawnSync(process.execPath, [ownCommand, ...words.split(' ')], { cwd, encoding: 'utf8' });
  const scenario = scenarioOf(faultRounds.at(-1), stepsOf('hidden-kill', 'hidden-pause', 'lost-responses'));
  writeFileSync(join(cwd, 'faults.json'), JSON.stringify(scenario));

  ktck('init shared-storage');
  const { status, stdout, stderr } = ktck('run --cases faults.json --select own/faults --out out');
  const output = (stdout + stderr).replace(/\s+/g, ' ');
  expect(status, output).toBe(0);
  const [{ readBack }] = JSON.parse(readFileSync(join(cwd, 'out/report.json'), 'utf8')).cases;
  expect(readBack.faults.toSorted()).toEqual([
    'kill',
    'kill behind the address',
    'lost response',
    'pause behind the address',
  ]);
});

/** Tests the sequence of the rounds of faults on simulated brokers: what is drawn, run and selected. */
import { expect, test } from 'vitest';
import { loadMutants, openMutant } from '../../adapters/reference/mutant-adapter.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { drawRoundGroups, outdatedVoter } from '../../conformance/faults/rounds/draw-rounds.ts';
import { roundValues } from '../../conformance/faults/rounds/round.ts';
import { faultsText } from '../../conformance/judging/timeline/fault-counts.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { faultRounds, majorities } from '../../conformance/properties/models/fault-rounds.ts';
import { savedCase } from '../../conformance/properties/scenarios/model-case.ts';
import { roundsCase } from '../../conformance/properties/scenarios/rounds-case.ts';
import { selectCases } from '../../conformance/runner/selection.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { NOT_LEADER_OR_FOLLOWER } from '../../spec/protocol/generated/error-codes.ts';
import { isrClaims, openEqualNodes } from '../support/equal-nodes.ts';
import { seed, simRun } from '../support/sim-run.ts';
import { caseOfRounds, onThree, run, simplest } from './saved-rounds.ts';

test('the first rounds have every kind of fault', () => {
  const first = drawRoundGroups(chanceOf(seed, 'rounds'))
    .flat()
    .slice(0, 2 * roundValues.how.length);
  expect(new Set(first.map(({ how }) => how))).toEqual(new Set(roundValues.how));
});

test('the first rounds on equal nodes let an outdated node campaign while the other voter restarts', async () => {
  expect(await run(caseOfRounds(...outdatedVoter))).toMatchObject({
    verdict: 'pass',
    faults: { kill: 2, partition: 1 },
  });
});

test('a correct cluster passes, with a burst of the stated size, and the run counts its faults', async () => {
  const rounds = caseOfRounds(
    { how: 'cut', writes: 5, hasBurst: true },
    { how: 'wipe' },
    { how: 'pause', restart: 'all' },
  );
  const { verdict, faults, readBack, scenarios } = await run(rounds, undefined, {
    limits: { burst: { writes: 200, bytes: 1 } },
  });
  expect([verdict, scenarios]).toEqual(['pass', []]);
  expect(readBack.found).toBeGreaterThan(200);
  expect(faultsText(faults)).toMatch(
    /^2 × kill, 1 × pause, 1 × partition, 1 × wipe. Offered, but not used: restart.$/,
  );
});

test.each([
  ['any broker', {}, 'fail'],
  ['a release that is known for it', { knownAs: 'apache-kafka@4.3.1' }, 'pass'],
])('with the bug of FAULT-9, the rounds on %s (%j) %s', async (_, facts, verdict) => {
  const mutant = (await loadMutants()).find(({ id }) => id === 'MARK-007-c');
  const subject = await openMutant(mutant, `builtin:mutant/${mutant.id}`, 1);
  const running = simRun({ ...subject, ...facts }, [roundsCase(faultRounds.at(-1))], {}, { seed: 1 });
  expect((await running.finally(() => subject.stop())).results[0].verdict).toBe(verdict);
});

test('a situation is run on the cluster of the rounds, and looks up old records', async () => {
  const steps = [
    { do: 'round', ...simplest, until: 'clients' },
    { do: 'situation', situation: 'isolated' },
  ];
  const definition = savedCase('own/situation', onThree, steps);
  expect(await run(definition)).toMatchObject({ verdict: 'pass', faults: { kill: 1, partition: 1 } });

  const miss = (row) => (row.timestamp > 0n ? { ...row, offset: row.offset + 1n } : row);
  const { failed } = await run(definition, (hasStopped) => ({
    apis: ['ListOffsets'],
    response: (body) =>
      hasStopped() && body.topics[0].name.endsWith('compacted')
        ? withRows(body, 'topics.partitions', miss)
        : body,
  }));
  expect(failed).toEqual(['LOF-003']);
});

test('a situation does not take the late records of earlier rounds for new ones', async () => {
  const options = { claims: isrClaims, seed: 2 };
  const { results } = await simRun(await openEqualNodes(2), [roundsCase(onThree)], {}, options);
  expect(results[0].verdict).toBe('pass');
});

test('a partition with one replica must take writes again after its broker has returned', async () => {
  const refuse = (row) => ({ ...row, errorCode: NOT_LEADER_OR_FOLLOWER });
  const offline = (topic) =>
    topic.name.endsWith('single-replica') ? withRows(topic, 'partitionResponses', refuse) : topic;
  const { failed } = await run(caseOfRounds({}), (hasStopped) => ({
    apis: ['Produce'],
    response: (body) => (hasStopped() ? withRows(body, 'responses', offline) : body),
  }));
  expect(failed).toEqual(['GUA-003']);
});

test('a saved scenario of majorities is run as rounds', async () => {
  const steps = [
    { do: 'leave-controller', how: 'pause' },
    { do: 'leave-two', how: 'kill', without: 'last' },
  ];
  expect(await run(savedCase('own/saved', majorities, steps))).toMatchObject({
    verdict: 'pass',
    faults: { kill: 1 },
  });
});

test.each([
  ['durability', 'properties/fault-rounds-on-one-broker'],
  ['replication', 'properties/fault-rounds'],
  ['replication', 'situations/links'],
])('--select %s has %s', async (pattern, id) => {
  const cases = selectCases(await loadSuite(), { select: [pattern], skip: [], reqs: [], levels: [] });
  expect(cases.map((each) => each.id)).toContain(id);
});

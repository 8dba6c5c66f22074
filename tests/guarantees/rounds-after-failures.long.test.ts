/** Tests how the rounds of faults report a loss, a stall or a crash, and how they go on after it. */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { CaseEnded } from '../../conformance/driver/endings.ts';
import { roundValues } from '../../conformance/faults/rounds/round.ts';
import { failedChecks, isIntermittent } from '../../conformance/judging/attempts.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { savedCase } from '../../conformance/properties/scenarios/model-case.ts';
import { roundsCase } from '../../conformance/properties/scenarios/rounds-case.ts';
import { otherAttemptLines } from '../../conformance/reports/attempts-text.ts';
import { isrClaims } from '../support/equal-nodes.ts';
import { seed, simRun } from '../support/sim-run.ts';
import { caseOfRounds, changing, onThree, run } from './saved-rounds.ts';

test('lost records are one failure, whose scenario ends with their round and fails again', async () => {
  const request = (sent) => ({ ...sent, body: { ...sent.body, acks: 1 } });
  const early = () => ({ apis: ['Produce'], request });
  const { failed, scenarios } = await run(roundsCase(onThree), early);
  expect(failed).toEqual(['ACK-002']);
  expect(scenarios[0].steps.length).toBeLessThan(roundValues.how.length);
  expect((await run(savedCase('own/saved', onThree, scenarios[0].steps), early)).failed).toEqual(['ACK-002']);
});

test('leaders that take writes and refuse Fetch are a late wait before the final read', async () => {
  const refuse = (row) => ({ ...row, errorCode: 56 });
  const { failed, lateWaits } = await run(caseOfRounds({}, {}, {}), (hasStopped) => ({
    apis: ['Fetch'],
    response: (body) => (hasStopped() ? withRows(body, 'responses.partitions', refuse) : body),
  }));
  expect(lateWaits[0].text).toMatch(/3 rounds .* Fetch at offset \d+ with KAFKA_STORAGE_ERROR/);
  expect(failed).toContain('ACK-002');
});

test.each([
  ['after a failover', 2],
  ['before any failover', 1],
])('a stall %s needs no retry, and no node is restarted for it', async (_, stops) => {
  const refusal = changing('Produce', 'responses.partitionResponses', { errorCode: 6 });
  const { checks, faults } = await run(caseOfRounds({}, {}), (hasStopped) =>
    refusal(() => hasStopped(stops)),
  );
  const check = checks.find(({ verdict }) => verdict === 'fail');
  expect([check.req, check.isTransient, faults.kill]).toEqual(['GUA-003', undefined, stops]);
  expect(check.message).toMatch(/absent for 60 s.*waits\.failoverMs/);
});

test('the rounds go on after lost records, and find a second bug', async () => {
  const request = (sent) => (sent.api === 'Produce' ? { ...sent, body: { ...sent.body, acks: 1 } } : sent);
  const forget = (body) => withRows(body, 'groups', (row) => ({ ...row, members: [] }));
  const { failed } = await run(caseOfRounds({ how: 'cut', writes: 1 }, { out: 'last' }), (hasStopped) => ({
    apis: ['Produce', 'DescribeGroups'],
    request,
    response: (body) => (hasStopped() && body.groups ? forget(body) : body),
  }));
  expect(failed.sort()).toEqual(['ACK-002', 'GRP-022']);
});

test('after lost records, the rounds do not wait again for clients that were never served', async () => {
  const request = (sent) => (sent.api === 'Produce' ? { ...sent, body: { ...sent.body, acks: 1 } } : sent);
  const groupsIn = async (...rounds) => {
    const groups = new Set();
    const response = (body, sent) => {
      if (sent.api !== 'JoinGroup') return body;
      groups.add(sent.body.groupId);
      return { ...body, errorCode: 15 };
    };
    const { failed } = await run(caseOfRounds(...rounds), () => ({
      apis: ['Produce', 'JoinGroup'],
      request,
      response,
    }));
    expect(failed).toEqual(['ACK-002']);
    return groups.size;
  };

  const loss = { how: 'cut', writes: 1 };
  expect(await groupsIn(loss, { out: 'last' })).toBe(await groupsIn(loss));
});

/** Runs four rounds. A node is found dead before the second one, and `limitationOf` can depend on that. */
async function runWithCrash(limitationOf, options = {}) {
  const inner = await openSimulated(isrClaims, '?brokers=3&combined', seed);
  let [cuts, hasCrashed] = [0, false];
  const call = async (name, args) => {
    if (name === 'link.set' && args.isCut) cuts++;
    if (name !== 'node.alive' || cuts === 0 || hasCrashed) return await inner.call(name, args);
    hasCrashed = true;
    return { ok: { alive: false } };
  };
  const subject = withLimitations({ ...inner, call }, [limitationOf(() => hasCrashed)], 3);
  const select = ['properties/fault-rounds[form=short]'];
  const { results } = await simRun(
    subject,
    [roundsCase(onThree)],
    {},
    { claims: isrClaims, select, ...options },
  );
  return results[0];
}

test('the rounds go on after a crash, on a new cluster, and find a second bug', async () => {
  const request = (sent, hasCrashed) => (hasCrashed() ? { ...sent, body: { ...sent.body, acks: 1 } } : sent);
  const result = await runWithCrash((hasCrashed) => ({
    apis: ['Produce'],
    request: (sent) => request(sent, hasCrashed),
  }));
  expect(result.verdict).toBe('crash');
  expect(failedChecks(result).map(({ req }) => req)).toContain('ACK-002');
});

test('rounds that pass after a crash neither clear it nor make it intermittent', async () => {
  const result = await runWithCrash(() => ({ apis: [] }));
  expect([result.verdict, isIntermittent(result)]).toEqual(['crash', false]);
  expect(otherAttemptLines(result)).toEqual(['Attempt 2, from round 3 on a new cluster: passed']);
});

test('the rounds go on with a new cluster if the old one does not recover, and find a second bug', async () => {
  const inner = await openSimulated(isrClaims, '?brokers=3&combined', seed);
  let [clusters, faults] = [0, 0];
  const call = (name, args) => {
    if (name === 'cluster.start') [clusters, faults] = [clusters + 1, 0];
    if (['node.stop', 'node.pause', 'link.set'].includes(name)) faults++;
    return inner.call(name, args);
  };
  const bugs = [
    changing('Produce', 'responses.partitionResponses', { errorCode: 6 })(() => clusters === 1 && faults > 8),
    changing('OffsetFetch', 'topics.partitions', { metadata: '' })(() => clusters > 1 && faults > 0),
  ];
  const subject = withLimitations({ ...inner, call }, bugs, 3);
  const { results } = await simRun(subject, [roundsCase(onThree)], {}, { claims: isrClaims });

  const failed = failedChecks(results[0]).map(({ req }) => req);
  expect(failed).toEqual(expect.arrayContaining(['GUA-003', 'GOF-004']));
});

test('the rounds also go on after a crash before their first fault', async () => {
  let starts = 0;
  const begin = async (context) => {
    if (starts++ === 0) throw new CaseEnded({ kind: 'gone', how: 'crash', message: 'x' });
    return await onThree.begin(context);
  };
  const { results } = await simRun(
    await openSimulated(isrClaims, '?brokers=3&combined', seed),
    [roundsCase({ ...onThree, begin })],
    {},
    { claims: isrClaims, select: ['properties/fault-rounds[form=short]'] },
  );
  expect(otherAttemptLines(results[0])).toEqual(['Attempt 2, from round 2 on a new cluster: passed']);
});

test('with --fail-fast a crash ends the rounds', async () => {
  const { verdict, otherAttempts } = await runWithCrash(() => ({ apis: [] }), { failFast: true });
  expect([verdict, otherAttempts]).toEqual(['crash', undefined]);
});

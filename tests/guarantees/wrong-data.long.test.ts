/**
 * The verdicts of ordinary cases beside stalls, moves and lasting errors, on the simulated reference, which
 * the runner takes for real processes.
 */

import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { passesNeeded } from '../../conformance/judging/verdict/comparison.ts';
import { limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { asReal } from '../../conformance/mutants/messages/disturbed-subject.ts';
import { withNumbers, withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import {
  acknowledgedFencedWrite,
  emptiedLog,
  lostCommit,
  skippedFirstBatch,
  storedRetry,
} from '../../conformance/mutants/messages/wrong-data.ts';
import { GROUP_ID_NOT_FOUND, INVALID_REPLICATION_FACTOR } from '../../spec/protocol/generated/error-codes.ts';
import { isrClaims, openEqualNodes } from '../support/equal-nodes.ts';
import { runCase } from '../support/one-case.ts';
import { briefSuite, seed, simRun } from '../support/sim-run.ts';

const suite = await briefSuite();

test.each([
  ['Produce', 5],
  ['Fetch', 1],
])('an election that empties the log before %s number %s is a loss', async (api, number) => {
  const inner = await openEqualNodes(seed);
  let isEmptied = false;
  const before = async (name, count) => {
    if (name !== api || count !== number) return;
    await inner.call('node.pause', { node: 1 });
    await inner.call('time.advance', { ms: 9_000 });
    await inner.call('node.resume', { node: 1 });
    await inner.call('time.advance', { ms: 3_000 });
    isEmptied = true;
  };
  const bug = emptiedLog(() => isEmptied);
  expect(
    await runCase('produce/offsets-in-order', inner, bug, before, { skipsRestarts: true }),
  ).toMatchObject({
    exitCode: 1,
    failed: expect.arrayContaining(['ACK-002']),
    state: 'lost',
  });
});

test('data that the first cluster never serves again stays unread, although a second cluster works', async () => {
  let hasNoLeader = false;
  const before = (name, count) => {
    if (name === 'node.stop' && count === 1) hasNoLeader = true;
    if (name === 'cluster.start') hasNoLeader = false;
  };
  const response = (body) =>
    hasNoLeader
      ? withRows(body, 'topics.partitions', (row) => ({ ...row, leaderId: -1, errorCode: 5 }))
      : body;
  expect(
    await runCase(
      'guarantees/whole-restart',
      await openEqualNodes(seed),
      [{ apis: ['Metadata'], response }],
      before,
    ),
  ).toMatchObject({ exitCode: expect.toBeOneOf([1, 2]), state: 'unclear' });
});

test('a late response does not excuse the write of a fenced producer', async () => {
  const inner = await openSimulated(isrClaims);
  let writes = 0;
  const before = async (name) => name === 'CreateTopics' && (await inner.call('time.advance', { ms: 2_100 }));
  const bug = acknowledgedFencedWrite(() => ++writes === 1);
  expect(await runCase('idempotence/epochs', inner, bug, before)).toMatchObject({
    exitCode: 1,
    failed: expect.arrayContaining(['IDM-003']),
  });
});

const onOneBroker = async (caseId, ...rest) => await runCase(caseId, await openSimulated(isrClaims), ...rest);

/** A bug is on from this request or operation on. */
function from(name, number) {
  let isOn = false;
  const before = (called, count) => {
    isOn ||= called === name && count === number;
  };
  return { isOn: () => isOn, before };
}

test('records that were served, and are skipped after the case without a fault, are lost', async () => {
  const bug = skippedFirstBatch(({ version }) => version === 11);
  expect(await onOneBroker('produce/offsets-in-order', bug)).toMatchObject({
    failed: ['ACK-002'],
    state: 'lost',
  });
});

test('a retry that is stored twice needs three passes, and hides no loss at the restart', async () => {
  const { isOn, before } = from('node.stop', 1);
  const result = await onOneBroker(
    'idempotence/retry-of-the-last-five',
    [...storedRetry(() => true), ...emptiedLog(isOn)],
    before,
  );
  expect(result.text).toMatch(/LOST: ACK-002.*After restart/);
  expect(passesNeeded('IDM-001', result)).toBe(3);
});

test.each([
  [true, 1],
  [false, 0],
])('with a first coordinator after 8 s, commits are tested (lost: %s)', async (isLost, exitCode) => {
  const inner = await openEqualNodes(seed);
  const { isOn, before } = from('node.stop', 1);
  let askedMs = 0;
  const response = (body) => {
    askedMs ||= inner.virtualMs();
    return inner.virtualMs() < askedMs + 8_000
      ? { ...body, errorCode: 15, nodeId: -1, host: '', port: -1 }
      : body;
  };
  const limitations = [{ apis: ['FindCoordinator'], response }, ...lostCommit(() => isLost && isOn())];
  expect(await runCase('guarantees/whole-restart', inner, limitations, before)).toMatchObject({
    exitCode,
    checks: expect.arrayContaining([
      expect.objectContaining({ req: 'ACK-004', verdict: isLost ? 'fail' : 'pass' }),
    ]),
  });
});

test.each([
  ['the group', (body) => ({ ...body, errorCode: GROUP_ID_NOT_FOUND, topics: [] })],
  [
    'each partition',
    (body) => withRows(body, 'topics.partitions', (row) => ({ ...row, errorCode: GROUP_ID_NOT_FOUND })),
  ],
])('GROUP_ID_NOT_FOUND for %s after a restart is a loss of its commits', async (_, unknown) => {
  const { isOn, before } = from('node.stop', 1);
  const limitations = [{ apis: ['OffsetFetch'], response: (body) => (isOn() ? unknown(body) : body) }];
  expect(
    await runCase('guarantees/whole-restart', await openEqualNodes(seed), limitations, before),
  ).toMatchObject({ exitCode: 1, failed: expect.arrayContaining(['ACK-004']) });
});

test('a move does not excuse a Fetch that skips records once', async () => {
  let fetches = 0;
  const moving = {
    apis: ['Metadata'],
    response: (body) => withNumbers(body, /^leaderEpoch$/, () => Math.min(fetches, 1)),
  };
  const limitations = [moving, ...skippedFirstBatch(() => ++fetches === 1)];
  expect((await runCase('produce/offsets-in-order', await openEqualNodes(seed), limitations)).exitCode).toBe(
    1,
  );
});

test('a topic of the broker whose leader keeps moving is no election of the case', async () => {
  let [epoch, writes] = [0, 0];
  const own = ({ topics: [first] }) =>
    first ? [withNumbers({ ...first, name: '__own' }, /^leaderEpoch$/, () => ++epoch)] : [];
  const limitations = [
    { apis: ['Metadata'], response: (body) => ({ ...body, topics: [...body.topics, ...own(body)] }) },
    {
      apis: ['Produce'],
      response: (body) => withNumbers(body, /^errorCode$/, () => (++writes === 1 ? 6 : 0)),
    },
  ];
  const { otherAttempts } = await runCase(
    'produce/offsets-in-order',
    await openEqualNodes(seed),
    limitations,
  );
  expect(otherAttempts.map(({ verdict, disturbance }) => [verdict, disturbance])).toEqual([
    ['fail', undefined],
  ]);
});

test('a leader that depends on the version of Metadata excuses nothing', async () => {
  const response = (body, { version }) =>
    withRows(body, 'topics.partitions', (row) => ({
      ...row,
      replicaNodes: [1, 2, 3],
      isrNodes: [1, 2, 3],
      leaderId: version < 10 ? row.leaderId : (row.leaderId % 3) + 1,
    }));
  const result = await runCase('controller/what-was-created', await openEqualNodes(seed), [
    { apis: ['Metadata'], response },
  ]);
  expect(result).toMatchObject({ exitCode: 1, failed: ['TOP-060'] });
});

test.each([
  ['rejects:EndTxn:COORDINATOR_LOAD_IN_PROGRESS', 'compaction/transactions'],
  ['rejects:InitProducerId:COORDINATOR_LOAD_IN_PROGRESS', 'idempotence/epochs'],
  ['rejects:FindCoordinator:COORDINATOR_NOT_AVAILABLE', 'groups/heartbeats'],
  ['rejects:OffsetCommit:COORDINATOR_LOAD_IN_PROGRESS', 'properties/committed-offsets'],
])('%s in both attempts fails %s, and in one does not', async (name, caseId) => {
  const lasting = limitationNamed(name);
  expect(await onOneBroker(caseId, [lasting])).toMatchObject({ verdict: 'fail', attempt: 2 });
  let attempts = 0;
  const once = { ...lasting, answer: (sent) => (attempts === 1 ? lasting.answer(sent) : undefined) };
  const subject = asReal(withLimitations(await openSimulated(isrClaims), [once]));
  const { results } = await simRun(
    subject,
    suite.filter(({ id }) => id === caseId),
    { started: () => attempts++ },
  );
  expect(results[0].verdict).toBe('pass');
});

/** Refuses so many creations of several replicas. The Metadata after each refusal has `listed` brokers. */
function refusedReplicas(times, listed) {
  let refusals = 0;
  let isFenced = false;
  return {
    apis: ['CreateTopics', 'Metadata'],
    answer: (sent) => {
      const topic = sent.body.topics?.[0];
      const replicas = topic?.assignments?.[0]?.brokerIds.length ?? topic?.replicationFactor;
      if (!(replicas > 1) || sent.body.validateOnly || refusals++ >= times) return;
      isFenced = true;
      return { topics: [{ name: topic.name, errorCode: INVALID_REPLICATION_FACTOR }] };
    },
    response: (body) => {
      if (!isFenced || !body.brokers) return body;
      isFenced = false;
      return { ...body, brokers: body.brokers.slice(0, listed) };
    },
  };
}

// The second case chooses its brokers, and then repeats a refused creation without that choice.
test.each([
  ['guarantees/killed-leader', 1, 2, 'pass', 2],
  ['guarantees/killed-leader', 1, 3, 'pass', 1],
  ['guarantees/killed-leader', Infinity, 3, 'untestable', 1],
  ['replication/empty-epoch', 2, 1, 'pass', 2],
  ['replication/empty-epoch', 2, 3, 'pass', 1],
  ['replication/empty-epoch', Infinity, 3, 'untestable', 1],
])(
  '%s, whose replicas are refused %d times while Metadata lists %i brokers: %s',
  async (caseId, times, listed, verdict, attempt) => {
    const result = await runCase(caseId, await openEqualNodes(seed), [refusedReplicas(times, listed)]);
    expect(result).toMatchObject({ verdict, attempt });
  },
);

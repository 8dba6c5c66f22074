import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { requirementIds } from '../../../spec/requirements/index.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import { ScriptedCluster } from '../../judging/acknowledged/scripted-cluster.ts';
import type { Suspicion } from '../../judging/timeline/focus.ts';
import { factsOfWait, timelineOf } from '../../judging/timeline/timeline.ts';
import { parts } from './parts.ts';
import { lastRules, rules } from './rules.ts';
import { diagnose } from './suggestion.ts';

const loss = { requirement: 'ACK-002', consequence: 'lost' } as const;
const stall = { requirement: 'GUA-064', consequence: 'stall', exchanges: [[]] } as const;

function entryOf(cluster: ScriptedCluster, suspicion: Suspicion) {
  const { facts } = timelineOf(cluster, [suspicion], true).accounts[0]!.account;
  return { facts, ...diagnose({ ...suspicion, facts }, [], { profiles: ['isr'] }).suggestion };
}

/** Node 1 leads, is cut off with a write, and returns after node 2 has acknowledged offset 0. */
async function afterFailover(subject: Partial<Subject> = {}): Promise<ScriptedCluster> {
  const cluster = new ScriptedCluster(subject);
  cluster.leads(1, 't', 0, [1, 2, 3]);
  await cluster.call('node.isolate', { node: 1, isCut: true });
  cluster.receives(1, 't', 'unreplicated');
  cluster.leads(2, 't', 1, [2, 3]);
  cluster.acknowledges(2, 't', 0, 'a');
  await cluster.call('node.isolate', { node: 1, isCut: false });
  return cluster;
}

test('a leader that acknowledges while it is cut off suggests its ISR', async () => {
  const cluster = new ScriptedCluster();
  cluster.leads(1, 't', 0, [1, 2, 3]);
  await cluster.call('node.isolate', { node: 1, isCut: true });
  cluster.acknowledges(1, 't', 0, 'a');
  cluster.acknowledges(2, 't', 0, 'b');
  expect(entryOf(cluster, loss).chapter).toBe('spec/text/24-isr.md');
});

test.each([
  ['fencing', 'its successor still runs', false],
  ['controllers', 'its successor was killed', true],
])(
  'a former leader that is elected from outside the ISR suggests %s if %s',
  async (mechanism, _, isKilled) => {
    const cluster = await afterFailover();
    if (isKilled) await cluster.call('node.stop', { node: 2, how: 'kill' });
    cluster.leads(1, 't', 2, [1]);
    cluster.acknowledges(1, 't', 0, 'b');
    expect(entryOf(cluster, loss)).toMatchObject({
      mechanism,
      facts: { leaderOutsideIsr: expect.stringContaining('[2, 3]') },
    });
  },
);

test('a former leader that serves its unreplicated record suggests truncation', async () => {
  const cluster = await afterFailover();
  cluster.serves(1, 't', 0, 'unreplicated');
  expect(entryOf(cluster, loss).check).toContain('truncation');
});

test.each([
  [1, 'idempotence'],
  [0, undefined],
])('a write of producer epoch %i at the offset of one of epoch 0 suggests %s', (epoch, mechanism) => {
  const cluster = new ScriptedCluster();
  cluster.isIdempotent = true;
  cluster.leads(1, 't');
  cluster.acknowledges(1, 't', 0, 'a');
  cluster.producerEpoch = epoch;
  cluster.acknowledges(1, 't', 0, 'b');
  expect(entryOf(cluster, loss).mechanism).toBe(mechanism);
});

test.each([
  ['paused', 'node.pause', 'node.resume', 'fencing'],
  ['killed', 'node.stop', 'node.start', 'replication'],
] as const)('a stall after the return of a %s controller', async (_, fault, repair, mechanism) => {
  const cluster = new ScriptedCluster();
  Object.assign(cluster.session, { zookeeper: 4 });
  const brokers = [1, 2, 3].map((nodeId) => ({ nodeId }));
  cluster.acknowledges(1, 't', 0, 'a');
  cluster.exchange(1, 'Metadata', {}, { brokers, controllerId: 1 });
  await cluster.call(fault, { node: 1, how: 'kill' });
  cluster.exchange(2, 'Metadata', {}, { brokers, controllerId: 2 });
  await cluster.call(repair, { node: 1 });
  const partitions = [{ leaderId: 2, leaderEpoch: 1, isrNodes: [2, 3], replicaNodes: [1, 2, 3] }];
  cluster.exchange(1, 'Metadata', {}, { brokers, controllerId: 1, topics: [{ name: 't', partitions }] });

  const { facts } = entryOf(cluster, stall);
  const { suggestion } = diagnose({ ...stall, facts }, [], { profiles: ['isr'], mode: 'zk' });
  expect(suggestion?.mechanism).toBe(mechanism);
});

test('a record that a returned node has missed points to the election, also without leader epochs', () => {
  const facts = { missedRecord: 'x', restarted: 'x' };
  expect(diagnose({ ...loss, facts }, []).suggestion).toMatchObject({
    mechanism: 'replication',
    check: expect.stringContaining('election'),
  });
});

test('a stall takes its facts from the partition that lacks a replica', async () => {
  const cluster = await afterFailover();
  cluster.leads(2, 't', 1, [2, 3]);
  cluster.leads(2, 'busy', 1, [1, 2, 3]);
  for (let offset = 0; offset < 9; offset++) cluster.acknowledges(2, 'busy', offset, 'a');
  expect(entryOf(cluster, stall).check).toContain('truncation');
});

test('a stall after an exit names the exit, and suggests nothing', async () => {
  const lines = [];
  const cluster = await afterFailover({ clock: 'real', outputs: () => [{ node: 1, lines }] });
  lines.push({ atMs: performance.now(), text: 'ended with code 1', isExit: true });
  cluster.leads(2, 't', 1, [2, 3]);

  const { facts, mechanism } = entryOf(cluster, stall);
  expect(facts.exited).toBe('The process of node 1 has exited by itself: it ended with code 1.');
  expect(factsOfWait(cluster).exited).toBe(facts.exited);
  expect([facts.notRejoined, mechanism]).toEqual([undefined, undefined]);
});

test('a loss without telling facts suggests nothing', () => {
  const cluster = new ScriptedCluster();
  cluster.acknowledges(1, 't', 0, 'a');
  cluster.acknowledges(2, 't', 0, 'b');
  expect(entryOf(cluster, loss).mechanism).toBeUndefined();
});

test.each([
  ['right after the cut', 'requests', 0, undefined],
  ['late, and then no first attempt', 'requests', 8_000, 'receives'],
  ['late, and then a first attempt too', 'replication', 8_000, 'acknowledges'],
  ['late, and gets no further write', undefined, 8_000, undefined],
])('a leader that acknowledges a retry %s suggests %s', async (_, mechanism, ms, next) => {
  const cluster = new ScriptedCluster();
  cluster.isIdempotent = true;
  cluster.leads(1, 't', 0, [1, 2, 3]);
  await cluster.call('node.isolate', { node: 1, isCut: true });
  cluster.receives(1, 't', 'a');
  await cluster.call('time.advance', { ms });
  cluster.acknowledges(1, 't', 0, 'a');
  if (next === 'receives') cluster.receives(1, 't', 'next');
  if (next === 'acknowledges') cluster.acknowledges(1, 't', 1, 'next');
  cluster.acknowledges(2, 't', 0, 'b');

  const entry = entryOf(cluster, loss);
  expect([entry.mechanism, entry.facts.retried]).toEqual([mechanism, expect.stringContaining('a retry')]);
  const { lines } = timelineOf(cluster, [loss], true).accounts[0]!.account;
  expect(lines.find(({ mark }) => mark === 'contradicted').text).toContain('sent again');
});

test('the same value without a producer id is no retry', async () => {
  const cluster = new ScriptedCluster();
  cluster.leads(1, 't', 0, [1, 2, 3]);
  await cluster.call('node.isolate', { node: 1, isCut: true });
  cluster.receives(1, 't', 'a');
  cluster.acknowledges(1, 't', 0, 'a');
  cluster.acknowledges(2, 't', 0, 'b');
  const { mechanism, facts } = entryOf(cluster, loss);
  expect([mechanism, facts.retried]).toEqual(['replication', undefined]);
});

test('a former leader that does not rejoin after DeleteRecords suggests the start of the log', async () => {
  const cluster = await afterFailover();
  cluster.send(2, 'DeleteRecords', { topics: [{ name: 't', partitions: [{ offset: 1n }] }] });
  cluster.leads(2, 't', 1, [2, 3]);
  expect(entryOf(cluster, stall).check).toContain('has deleted records');
});

test('a loss in a topic that was created again says so, and suggests nothing', () => {
  const cluster = new ScriptedCluster();
  cluster.exchange(1, 'DeleteTopics', { topics: [{ name: 't' }] }, { responses: [{ name: 't' }] });
  cluster.exchange(
    1,
    'CreateTopics',
    { topics: [{ name: 't', numPartitions: 1 }] },
    { topics: [{ name: 't' }] },
  );
  cluster.leads(1, 't', 0, [1, 2, 3]);
  cluster.acknowledges(1, 't', 0, 'a');
  cluster.leads(2, 't', 1, [2, 3]);
  cluster.acknowledges(2, 't', 0, 'b');
  const { mechanism, facts } = entryOf(cluster, loss);
  expect([mechanism, Object.keys(facts)]).toEqual([
    undefined,
    expect.arrayContaining(['recreated', 'lostAtSuccessor']),
  ]);
});

test.each([
  ['controllers', 'the controller was killed', 3],
  ['replication', 'another node was killed', 2],
])('a node that has missed a record and serves another one suggests %s if %s', async (mechanism, _, node) => {
  const cluster = new ScriptedCluster();
  cluster.leads(2, 't', 0, [2, 3]);
  await cluster.call('node.isolate', { node: 1, isCut: true });
  cluster.journal.scopes().controllers.push({ atMs: cluster.journal.nowMs(), node: 3 });
  cluster.acknowledges(2, 't', 0, 'a');
  await cluster.call('node.isolate', { node: 1, isCut: false });
  await cluster.call('node.stop', { node, how: 'kill' });
  cluster.serves(1, 't', 0, 'b');
  expect(entryOf(cluster, loss).mechanism).toBe(mechanism);
});

test.each([
  ['two nodes describe a new state in an old epoch', 'controllers', [1], [1, 3]],
  ['only the replaced leader does', undefined, [1], [1]],
  ['two nodes repeat an old state', undefined, [1, 2, 3], [1, 3]],
])('a denied topic after which %s suggests %s', async (_, mechanism, isr, askedNodes) => {
  const cluster = await afterFailover();
  for (const node of askedNodes) cluster.leads(1, 't', 0, isr, node);
  expect(entryOf(cluster, { ...stall, requirement: 'GUA-097' }).mechanism).toBe(mechanism);
});

const histories = {
  'no fault': async () => undefined,
  'a restart': async (cluster) => {
    await cluster.call('node.stop', { node: 1, how: 'kill' });
    await cluster.call('node.start', { node: 1 });
  },
  'the restart of another node': async (cluster) => {
    await cluster.call('node.stop', { node: 2, how: 'kill' });
    await cluster.call('node.start', { node: 2 });
  },
  'unreplicated writes': async (cluster) => {
    await cluster.call('node.isolate', { node: 1, isCut: true });
    cluster.receives(1, 't', 'unreplicated');
    cluster.leads(2, 't', 1, [2, 3]);
    await cluster.call('node.isolate', { node: 1, isCut: false });
    cluster.leads(1, 't', 2, [1, 2, 3]);
  },
  'a time as a follower': async (cluster) => {
    cluster.leads(2, 't', 1, [1, 2, 3]);
    cluster.leads(1, 't', 2, [1, 2, 3]);
  },
} satisfies Record<string, (cluster: ScriptedCluster) => Promise<void>>;

test.each([
  ['MARK-007', 'no fault', 'aborted-in-region.ts'],
  ['MARK-007', 'the restart of another node', 'aborted-in-region.ts'],
  ['MARK-007', 'a restart', 'load-producers.ts'],
  ['MARK-007', 'unreplicated writes', 'truncate.ts'],
  ['GUA-020', 'a time as a follower', 'append-fetched.ts'],
  ['GUA-020', 'no fault', undefined],
  ['DRC-001', 'a restart', 'checkpoints.ts'],
  ['DRC-001', 'no fault', undefined],
  ['GUA-014', 'a time as a follower', 'leader.ts'],
  ['GUA-014', 'a restart', undefined],
] as const)('%s at a leader after %s suggests %s', async (requirement, history, file) => {
  const cluster = new ScriptedCluster();
  cluster.leads(1, 't', 0, [1, 2, 3]);
  cluster.acknowledges(1, 't', 0, 'a');
  await histories[history](cluster);
  const exchanges = [cluster.serves(1, 't', 0, 'a')];
  expect(entryOf(cluster, { requirement, consequence: 'records', exchanges }).file?.split('/').at(-1)).toBe(
    file,
  );
});

test.each([
  [['ISR-004'], 'replication', 'The same test has also violated ISR-004.'],
  [['ACK-004', 'CMP-001', 'CMP-002'], 'compaction', 'The same test has also violated CMP-001.'],
  [['ISR-004', 'CMP-001'], undefined, undefined],
])('an unexplained loss in a test that also violates %j suggests %s', (ids, mechanism, sameTest) => {
  const { suggestion, facts } = diagnose(loss, [
    { requirement: 'LOF-003', isAfterFault: false },
    ...ids.map((requirement) => ({ requirement, isAfterFault: true })),
  ]);
  expect([suggestion?.mechanism, facts?.sameTest]).toEqual([mechanism, sameTest]);
});

test('the other failures of a test do not replace the suggestion of a loss that has its own', () => {
  const { suggestion } = diagnose({ ...loss, requirement: 'CMP-001' }, [
    { requirement: 'ISR-004', isAfterFault: true },
  ]);
  expect(suggestion?.mechanism).toBe('compaction');
});

test('no rule suggests an ISR to a design without one', () => {
  for (const { facts = [], violates = [''] } of [...rules, ...lastRules]) {
    const suspect = {
      ...loss,
      requirement: violates[0],
      facts: Object.fromEntries(facts.map((name) => [name, name])),
    };
    const { check, chapter } = diagnose(suspect, [], { profiles: ['protocol'] }).suggestion ?? {};
    expect(`${check} ${chapter}`).not.toMatch(/\bISR\b|24-isr/);
  }
});

test('the chapters, files and requirements of the tables exist', () => {
  const paths = Object.values(parts).flatMap(([, , chapter, code]) => [
    `spec/text/${chapter}`,
    `reference/${code}`,
  ]);
  expect(paths.filter((path) => !existsSync(new URL(`../../../${path}`, import.meta.url)))).toEqual([]);

  const named = [...rules, ...lastRules].flatMap(({ violates = [], except = [] }) => [
    ...violates,
    ...except,
  ]);
  expect(named.filter((name) => !requirementIds.some((id) => id.startsWith(name)))).toEqual([]);
});

test('an exit just after the checked response is named, although the node was started again', async () => {
  const lines = [];
  const cluster = await afterFailover({ clock: 'real', outputs: () => [{ node: 1, lines }] });
  cluster.leads(2, 't', 1, [2, 3]);
  const exchanges = [cluster.lists(1, 't', -1, 6)];
  lines.push({ atMs: performance.now(), text: 'ended with code 1', isExit: true });
  await cluster.call('node.start', { node: 1 });

  const { facts } = entryOf(cluster, { ...stall, exchanges });
  expect([facts.exited, facts.notRejoined]).toEqual([expect.stringContaining('node 1'), undefined]);
});

test.each([
  ['a lookup in a partition without a leader', { requirement: 'LOF-005', consequence: 'error' }, undefined],
  [
    'a lookup at a former leader that stays out of sync',
    { requirement: 'LOF-005', consequence: 'offset', facts: { wasReplaced: 'x', notRejoined: 'x' } },
    undefined,
  ],
  [
    'a record that the next leader lacks',
    { ...loss, requirement: 'FET-016', facts: { lostAtSuccessor: 'x' } },
    'replication',
  ],
  [
    'a running node that is not listed',
    { ...stall, facts: { notMember: 'x', notRejoined: 'x' } },
    'membership',
  ],
  [
    'a stall after the loss of the controller',
    { ...stall, facts: { notRejoined: 'x', hadUnreplicated: 'x', controllerLost: 'x' } },
    undefined,
  ],
])('in ZooKeeper mode, %s points to what the facts support', (_, suspect, mechanism) =>
  expect(diagnose(suspect, [], { profiles: ['isr'], mode: 'zk' }).suggestion?.mechanism).toBe(mechanism),
);

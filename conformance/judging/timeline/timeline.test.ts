import { expect, test } from 'vitest';
import { keepSecret } from '../../driver/security/secrets.ts';
import { ScriptedCluster } from '../acknowledged/scripted-cluster.ts';
import { accountText } from './account.ts';
import { faultEvents } from './fault-events.ts';
import type { Suspicion } from './focus.ts';
import { exitEvents, outputText } from './node-output.ts';
import { timelineOf } from './timeline.ts';

class Script extends ScriptedCluster {
  account(suspicion: Suspicion = {}): string[] {
    const { accounts } = timelineOf(this, [{ consequence: 'lost', ...suspicion }], true);
    return accountText(accounts[0]!.account).map((line) => line.replace(/^0\.0\d s {2}/, ''));
  }
}

test('tells of the checked partition among twelve, after its frames were dropped', async () => {
  const script = new Script();
  const topics = Array.from({ length: 12 }, (_, at) => `t${at}`);
  for (const topic of topics) script.acknowledges(1, topic, 0, `old ${topic}`);
  await script.call('node.stop', { node: 1, how: 'kill' });
  for (const topic of topics) script.acknowledges(2, topic, 0, 'new');
  const reads = topics.map((topic) => script.serves(2, topic, 0, 'new'));
  for (let at = 0; at < 5; at++) script.acknowledges(2, 'large', at, 'x'.repeat(1024 * 1024));
  expect(script.account({ exchanges: [reads[7]!] })).toEqual([
    'What happened to partition t7-0:',
    'node 1  acknowledges offset 0  <- contradicted later',
    'node 1  is killed',
    'node 2  acknowledges offset 0 again: "new" replaces "old t7"  <- first contradiction',
    'node 2  serves offset 0, high watermark 1  <- the test fails after this',
  ]);
  const difference = { kind: 'log', actual: 'undefined', expected: '{offset: 0, value: "old t4"}' } as const;
  expect(script.account({ difference, exchanges: [reads[11]!] })[0]).toContain('t4-0');
});

test('marks a second leader in one epoch only for the rule about leader epochs', () => {
  const script = new Script();
  script.leads(1, 't');
  const exchanges = [script.leads(2, 't')];
  const accountOf = (requirement: string): string => script.account({ requirement, exchanges }).join();
  expect(accountOf('GUA-023')).toContain('is the second leader in epoch 0  <- first contradiction');
  expect(accountOf('GUA-064')).not.toMatch(/second leader|contradict/);
});

test('names the fault between the two responses among forty, thousands of events later', async () => {
  const script = new Script();
  for (let offset = 0; offset < 6_000; offset++) {
    script.acknowledges(1, 't', offset, 'old');
    if (offset % 150 > 0) continue;
    const node = offset === 1_500 ? 1 : 3;
    await script.call('node.stop', { node, how: 'kill' });
    if (node === 1) script.acknowledges(2, 't', offset, 'new');
    await script.call('node.start', { node });
  }
  const lines = script.account();
  expect(lines.length).toBeLessThanOrEqual(15);
  expect(lines.join('\n')).toMatch(
    /offset 1500 .*\nnode 1 {2}is killed\n.*first contradiction\n\d+ other faults/,
  );
});

test('joins the cuts of one node, and names a leader that stays after a restart', async () => {
  const script = new Script();
  script.leads(1, 't');
  for (const [from, to] of [
    [1, 2],
    [2, 1],
    [1, 3],
    [3, 1],
  ] as const)
    await script.call('link.set', { from, to, isCut: true });
  await script.call('node.start', { node: 1 });
  script.leads(1, 't');
  expect(script.account().slice(2)).toEqual([
    'node 1  is cut off from nodes 2, 3',
    'node 1  is started',
    'node 1  is still the leader, epoch 0, ISR [1, 2]',
  ]);
});

test('a start names the settings that it changes, without secrets', async () => {
  const script = new Script();
  script.leads(1, 't');
  await script.call('node.start', { node: 1, config: { 'log.dirs': 'data', 'ssl.key.password': 'hidden' } });
  script.leads(1, 't');
  expect(script.account()).toContain('node 1  is started with log.dirs=data, ssl.key.password');
});

test('a stale read on which a check fails is a contradiction, although the replica catches up', () => {
  const script = new Script();
  script.acknowledges(1, 't', 0, 'a');
  const exchanges = [script.serves(2, 't', 0)];
  script.serves(2, 't', 0, 'a');
  expect(script.account({ exchanges }).at(-1)).toContain('offset 0 is missing  <- first contradiction');
});

test('follows the replaced record, and not the earlier read of a lagging follower', () => {
  const script = new Script();
  script.acknowledges(1, 't', 0, 'a');
  script.acknowledges(1, 't', 1, 'b');
  script.serves(3, 't', 1);
  const exchanges = [script.acknowledges(2, 't', 0, 'c')];
  expect(script.account({ exchanges }).at(-1)).toContain('"c" replaces "a"  <- first contradiction');
});

test('a permitted loss is not the first contradiction', async () => {
  const script = new Script();
  script.acknowledges(1, 't', 0, 'unflushed');
  await script.call('node.stop', { node: 1, how: 'kill', powerLoss: 'cut' });
  await script.call('node.start', { node: 1 });
  script.acknowledges(1, 't', 0, 'a');
  expect(script.account().join()).not.toContain('contradiction');

  script.acknowledges(1, 't', 0, 'b');
  expect(script.account().at(-1)).toContain('"b" replaces "a"  <- first contradiction');
});

test('names the settings of the topic on which the failure depends', () => {
  const script = new Script();
  const configs = ['flush.messages', 'segment.ms'].map((name) => ({ name, value: '1' }));
  script.exchange(1, 'CreateTopics', { topics: [{ name: 't', configs }] }, {});
  script.acknowledges(1, 't', 0, 'a');
  expect(script.account({ requirement: 'RCV-001' }).at(-1)).toBe(
    'The topic was created with flush.messages=1.',
  );
});

test('a process that the runner has stopped with a node has not crashed', () => {
  const output = { node: 'proxy-1', lines: [{ atMs: 2, text: 'ended by SIGKILL', isExit: true }] };
  const kill = { node: 1, atMs: 1, untilMs: 9, endsProcess: true };
  expect([1, 2].map((node) => exitEvents({ ...output, stoppedWith: [node] }, [kill]).length)).toEqual([0, 1]);
});

test.each([
  ['hidden-kill', 0],
  ['hidden-pause', 1],
])('during a %s, the exit of a node behind the address counts as %i crashes', (kind, crashes) => {
  const output = { node: 2, stoppedWith: [0], lines: [{ atMs: 2, text: 'ended by SIGKILL', isExit: true }] };
  const faults = faultEvents([{ operation: 'fault.begin', args: { kind, node: 0 }, atMs: 1 }]);
  expect(exitEvents(output, faults)).toHaveLength(crashes);
});

const compaction = { topics: [{ name: 't', configs: [{ name: 'cleanup.policy', value: 'compact' }] }] };

test.each<[string, boolean, (script: Script) => unknown]>([
  ['an empty log at a replica', false, (s) => s.serves(2, 't', 0)],
  ['a lower latest offset at a new leader', true, (s) => [s.leads(2, 't'), s.lists(2, 't', 0)]],
  ['a lower latest offset at a former leader', false, (s) => [s.leads(1, 't'), s.lists(2, 't', 0)]],
  ['a gap', true, (s) => s.serves(2, 't', 1, 'b')],
  ['another record', true, (s) => s.serves(2, 't', 0, 'b')],
  ['a replica that catches up', false, (s) => [s.serves(2, 't', 0), s.serves(2, 't', 0, 'a')]],
  ['a loss with acks=1', false, (s) => [s.acknowledges(1, 't', 1, 'b', 1), s.acknowledges(2, 't', 1, 'c')]],
  ['compaction', false, (s) => [s.exchange(1, 'CreateTopics', compaction, {}), s.serves(2, 't', 1, 'b')]],
  [
    'a deleted topic',
    false,
    (s) => [s.exchange(1, 'DeleteTopics', { topics: [{ name: 't' }] }, {}), s.serves(2, 't', 0)],
  ],
  ['a huge high watermark', false, (s) => s.serves(2, 't', 2 ** 53)],
])('%s contradicts an acknowledgement: %s', (_, isContradiction, run) => {
  const script = new Script();
  script.acknowledges(1, 't', 0, 'a');
  run(script);
  expect(script.account().join().includes('first contradiction')).toBe(isContradiction);
});

test('hides a secret in a record before it shortens the value', () => {
  const secret = 'a-password-that-is-longer-than-a-shown-value';
  keepSecret(secret);
  const script = new Script();
  script.acknowledges(1, 't', 0, 'a');
  script.serves(2, 't', 0, secret);
  expect(script.account().join()).toContain('serves "****');
});

test('keeps the output next to an event and at the end, as text', () => {
  const lines = Array.from({ length: 5_000 }, (_, atMs) => ({ atMs, text: 'a\u0000' }));
  const text = outputText(lines, [{ atMs: 2_000 }], 1_000);
  expect(text.length).toBeLessThan(1_200);
  expect(text).toMatch(/2\.000 s {2}a\\u0000.*lines left out.*4\.999 s/s);
});

test('quotes the error that a node has printed between two contradicting responses', () => {
  const lines = [];
  const script = new Script({ clock: 'real', outputs: () => [{ node: 1, lines }] });
  const print = (text) => lines.push({ atMs: performance.now(), text });
  lines.push({ atMs: 0, text: 'ERROR long before' });
  script.acknowledges(1, 't', 0, 'a');
  print('INFO replay complete');
  print('level=ERROR msg="handler panic"');
  script.acknowledges(1, 't', 0, 'b');
  expect(script.account().filter((line) => line.includes('prints'))).toEqual([
    'node 1  prints: level=ERROR msg="handler panic"',
  ]);
});

test('has the deletion of the topic before a contradiction', () => {
  const script = new Script();
  const topics = [{ name: 't' }];
  script.acknowledges(1, 't', 0, 'a');
  script.exchange(1, 'DeleteTopics', { topics }, { responses: topics });
  script.exchange(1, 'CreateTopics', { topics }, { topics });
  script.acknowledges(1, 't', 0, 'b');
  script.acknowledges(1, 't', 0, 'c');
  expect(script.account()).toContain('node 1  acknowledges the deletion of the topic');
});

test('a wrong offset does not take the contradiction of another response for its own', () => {
  const script = new Script();
  script.acknowledges(1, 't', 0, 'a');
  script.acknowledges(1, 't', 0, 'b');
  const exchanges = [script.lists(1, 't', 7)];
  const difference = { kind: 'offset', actual: '7', expected: '1' };
  const lines = script.account({ exchanges, difference, consequence: 'offset' });
  expect(lines.join()).not.toContain('first contradiction');
  expect(lines.at(-1)).toMatch(/returns 7 .*the test fails after this/);
});

test('calls ZooKeeper by its name among the ends of a cut', () => {
  const calls = [2, 3, 4].map((to) => ({
    operation: 'link.set',
    args: { from: 1, to, isCut: true },
    atMs: to,
  }));
  expect(faultEvents(calls, 4)[0].text).toBe('is cut off from sending to nodes 2, 3 and ZooKeeper');
});

test('gives each partition its own account, if one response is wrong about both', () => {
  const script = new Script();
  const responses = ['a', 'b'].map((topic) => ({ topic, partitions: [{ errorCode: 1 }] }));
  const topics = ['a', 'b'].map((topic) => ({ topic, partitions: [{ fetchOffset: 0n }] }));
  const exchanges = [script.exchange(1, 'Fetch', { replicaId: -1, topics }, { responses })];
  const suspicions = [
    { requirement: 'FET-001', partition: 'a-0', consequence: 'error', exchanges },
    { requirement: 'FET-047', partition: 'b-0', consequence: 'stall', exchanges },
  ] as const;

  expect(timelineOf(script, suspicions, true).accounts.map(({ account }) => account)).toMatchObject([
    { about: 'partition a-0', harms: ['FET-001 error'] },
    { about: 'partition b-0', harms: ['FET-047 stall'] },
  ]);
});

test.each([
  ['the other brokers', [2, 3], undefined],
  ['the controller', [4], 'Node 1 is lost, and is still named as the leader.'],
])('a leader that is cut off from %s is lost only if it cannot keep its session', async (_, others, fact) => {
  const script = new Script();
  for (const to of others) await script.call('link.set', { from: 1, to, isCut: true });
  const exchanges = [script.leads(1, 't', 0, [1])];
  const observed = { journal: script.journal, session: { ...script.session, controllers: [4] } };

  const { facts } = timelineOf(observed, [{ consequence: 'stall', exchanges }], true).accounts[0]!.account;
  expect([facts!.lostLeaderStays, facts!.notRejoined]).toEqual([fact, undefined]);
});

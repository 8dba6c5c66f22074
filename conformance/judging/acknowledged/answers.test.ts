import { describe, expect, test } from 'vitest';
import { NOT_COORDINATOR, NOT_LEADER_OR_FOLLOWER } from '../../../spec/protocol/generated/error-codes.ts';
import { acknowledgedData } from './acknowledged-data.ts';
import { ScriptedCluster } from './scripted-cluster.ts';
import { FrameArchive } from './state/frame-archive.ts';
import { journalFromBytes, journalToBytes } from './stored-journal.ts';

const demands = { isJudged: () => true, runsRounds: true };
const dataOf = ({ journal, session }) => acknowledgedData(journal, session, demands);
const violatedIn = (cluster) =>
  dataOf(cluster)
    .answers()
    .flatMap(({ passed, requirement }) => (passed ? [] : requirement));
const inTopic = (row) => ({ topics: [{ name: 't', partitions: [row] }] });

class Script extends ScriptedCluster {
  commits(node, offset, errorCode = 0) {
    const request = { groupId: 'g', ...inTopic({ committedOffset: BigInt(offset) }) };
    this.exchange(node, 'OffsetCommit', request, inTopic({ errorCode }));
  }

  returns(node, offset, { errorCode = 0, requireStable = true } = {}) {
    const response = { errorCode, ...inTopic({ committedOffset: BigInt(offset) }) };
    this.exchange(node, 'OffsetFetch', { groupId: 'g', requireStable }, response);
  }

  kills(node, more = {}) {
    return this.call('node.stop', { node, how: 'kill', ...more });
  }
}

/**
 * Node 1 has the record "a" and the commits 6 and 7. Node 2 has refused both roles, and node 3 was not asked.
 */
function begun() {
  const script = new Script();
  script.journal.archive = new FrameArchive();
  script.acknowledges(1, 't', 0, 'a');
  script.lists(1, 't', 1);
  script.commits(1, 6);
  script.commits(1, 7);
  script.lists(2, 't', -1, NOT_LEADER_OR_FOLLOWER);
  script.returns(2, -1, { errorCode: NOT_COORDINATOR });
  return script;
}

describe.each([
  {
    requirement: 'GUA-022',
    right: (s, node) => s.lists(node, 't', 1),
    old: (s, node) => s.lists(node, 't', 0),
    refusal: (s, node) => s.lists(node, 't', -1, NOT_LEADER_OR_FOLLOWER),
    refusedWrite: (s, node) =>
      s.receives(
        node,
        't',
        'c',
      )({ responses: [{ name: 't', partitionResponses: [{ errorCode: NOT_LEADER_OR_FOLLOWER }] }] }),
    write: (s, node) => s.acknowledges(node, 't', 1, 'b'),
  },
  {
    requirement: 'GUA-030',
    right: (s, node) => s.returns(node, 7),
    old: (s, node) => s.returns(node, 6),
    refusal: (s, node) => s.returns(node, -1, { errorCode: NOT_COORDINATOR }),
    refusedWrite: (s, node) => s.commits(node, 9, NOT_COORDINATOR),
    write: (s, node) => s.commits(node, 8),
  },
])('$requirement', ({ requirement, right, old, refusal, refusedWrite, write }) => {
  const restart = (s, node) => s.call('node.start', { node });
  const hidden = (s) => s.call('fault.begin', { kind: 'hidden-pause', node: 1, choice: 0 });

  test.each([
    ['an old answer and a write', true, 2, [old, write]],
    ['an old answer that is corrected before the write', true, 2, [old, right, write]],
    ['an answer that lacks what the node itself has stated', true, 1, [restart, old, write]],
    ['a right answer', false, 2, [right, write]],
    ['an old answer without a write', false, 2, [old]],
    ['a write at another node', false, 2, [old, (s) => write(s, 3)]],
    ['a refusal before the write', false, 2, [old, refusal, write]],
    ['a refused write before the write', false, 2, [old, refusedWrite, write]],
    ['a restart before the write', false, 2, [old, restart, write]],
    ['a node that has not noticed its replacement', false, 3, [old, write]],
    ['a replaced node that refuses only writes', false, 3, [refusedWrite, old, write]],
    ['nodes behind one address', false, 2, [hidden, old, write]],
  ])('%s is a violation: %s', async (_, isViolation, node, steps) => {
    const script = begun();
    await script.kills(1);
    for (const step of steps) await step(script, node);

    const stored = journalFromBytes(journalToBytes({ ...script, ...demands }));
    for (const each of [script, stored]) expect(violatedIn(each)).toEqual(isViolation ? [requirement] : []);
  });
});

test.each([
  ['a commit with an error that takes effect', [], (s) => [s.commits(2, 3, 7), s.returns(2, 3)]],
  ['an old offset without RequireStable', [], (s) => s.returns(2, 6, { requireStable: false })],
  [
    'the offset of a deleted topic',
    [],
    (s) => [s.send(2, 'DeleteTopics', { topics: [{ name: 't' }] }), s.returns(2, -1)],
  ],
  [
    'a record that changes',
    ['GUA-015'],
    (s) => [s.serves(2, 't', 0, 'a'), s.serves(2, 'u', 0, 'x'), s.serves(3, 'u', 0, 'y')],
  ],
  [
    'a change after acks=1',
    [],
    (s) => [s.receives(2, 'u', 'x', 1), s.serves(2, 'u', 0, 'x'), s.serves(3, 'u', 0, 'y')],
  ],
  ['a skipped record', ['GUA-014'], (s) => s.serves(2, 't', 1, 'b')],
  ['a high watermark that lags', [], (s) => [s.serves(2, 't', 0), s.acknowledges(2, 't', 1, 'b')]],
  ['an offset that a lost record explains', [], (s) => [s.lists(2, 't', 0), s.acknowledges(2, 't', 0, 'b')]],
])('%s violates %j', async (_, violated, run) => {
  const script = begun();
  await script.kills(1);
  run(script);
  script.commits(2, 8);
  expect(violatedIn(script)).toEqual(violated);
});

test.each([
  ['the last record', 'lagging-high-watermark', [2], 3],
  ['a record that was acknowledged before the last one was sent', 'latest-offset', [1], 3],
  ['the last record, twice', 'latest-offset', [2, 2], 3],
  ['the last record, whose offset is then used again', 'latest-offset', [3], 3, 4],
])('a latest offset without %s has the key %s', async (_, key, answers, next, stated = 3) => {
  const script = begun();
  script.acknowledges(1, 't', 1, 'b');
  script.acknowledges(1, 't', 2, 'c');
  script.lists(1, 't', stated);
  script.lists(2, 't', -1, NOT_LEADER_OR_FOLLOWER);
  await script.kills(1);
  for (const offset of answers) script.lists(2, 't', offset);
  script.acknowledges(2, 't', next, 'd');
  expect(dataOf(script).answers()).toMatchObject([{ requirement: 'GUA-022', passed: false, key }]);
});

test('a commit that overtakes a question does not bind its answer', async () => {
  const script = begun();
  await script.kills(1);
  const answer = script.send(2, 'OffsetFetch', { groupId: 'g', requireStable: true });
  script.commits(2, 8);
  answer(inTopic({ committedOffset: 7n }));
  script.commits(2, 9);
  expect(dataOf(script).answers()).toMatchObject([{ requirement: 'GUA-030', passed: true }]);
});

test.each([
  ['others lead the offsets topic', true, (s) => s.leads(2, '__consumer_offsets', 1, [2, 3])],
  ['another node returns the commit', true, (s) => s.returns(2, 7)],
  ['the node stays in the ISR', false, (s) => s.leads(2, '__consumer_offsets', 0, [1, 2, 3])],
  ['the offsets topic has no leader', false, (s) => s.leads(-1, '__consumer_offsets', 1, [], 2)],
  ['no node takes over', false, () => undefined],
])('if %s, a commit must survive a power loss: %s', async (_, isRequired, run) => {
  const script = begun();
  await script.kills(1, { powerLoss: 'cut' });
  run(script);
  await script.call('node.start', { node: 1 });
  expect([dataOf(script).groups.length > 0, dataOf(script).hasExcusedCommits()]).toEqual([
    isRequired,
    !isRequired,
  ]);

  script.commits(1, 8);
  expect(dataOf(script).groups).toHaveLength(1);
});

test('damaged bytes are no journal', () => {
  expect(journalFromBytes(journalToBytes({ ...begun(), ...demands }).subarray(0, -9))).toBeUndefined();
});

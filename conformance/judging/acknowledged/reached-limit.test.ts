/**
 * Tests that a limit of the journal leaves the data undecided, and that real amounts stay below the limits.
 */
import { expect, test, vi } from 'vitest';
import { REQUEST_TIMED_OUT } from '../../../spec/protocol/generated/error-codes.ts';
import { limits } from '../../driver/limits.ts';
import { acknowledgedData } from './acknowledged-data.ts';
import { dataVerdict } from './data-verdict.ts';
import { ScriptedCluster } from './scripted-cluster.ts';

const lower = (name, most) => vi.spyOn(limits[name], 'most', 'get').mockReturnValue(most);
const inTopic = (row) => ({ topics: [{ name: 't', partitions: [row] }] });

function verdictOf({ journal, session }, demands = {}) {
  const acknowledged = acknowledgedData(journal, session, { isJudged: () => true, ...demands });
  return dataVerdict({ acknowledged, journal });
}

function commit(cluster, offset, errorCode = 0) {
  const request = { groupId: 'g', ...inTopic({ committedOffset: BigInt(offset) }) };
  cluster.exchange(1, 'OffsetCommit', request, inTopic({ errorCode }));
}

function expectUndecidedBy(name, verdict) {
  expect(verdict).toMatchObject({
    outcome: 'unread',
    reachedLimit: expect.stringContaining(limits[name].unchecked),
  });
}

test.each([
  ['acknowledged', (cluster, at) => cluster.acknowledges(1, 't', at, `v${at}`)],
  ['sent without an answer', (cluster, at) => cluster.receives(1, 't', `v${at}`)],
  ['served', (cluster, at) => cluster.serves(1, 't', at, `v${at}`)],
])('more records than the limit were %s', (_, step) => {
  lower('offsets', 8);
  const cluster = new ScriptedCluster();
  for (let at = 0; at < 8; at++) step(cluster, at);
  expect(verdictOf(cluster).outcome).toBe('kept');

  for (let at = 8; at < 12; at++) step(cluster, at);
  expectUndecidedBy('offsets', verdictOf(cluster));
  expect(verdictOf(cluster, { statedLoss: 'it deletes its records' }).outcome).toBe('kept');
});

test('a commit stays required after many that were not acknowledged, up to the limit', () => {
  lower('unacknowledgedCommits', 300);
  const cluster = new ScriptedCluster();
  cluster.acknowledges(1, 't', 0, 'a');
  commit(cluster, 7);
  for (let at = 0; at < 300; at++) commit(cluster, 8, REQUEST_TIMED_OUT);
  expect(cluster.journal.scopes().coordinated[0].offsets[0].offset).toBe(7);
  expect(verdictOf(cluster).outcome).toBe('kept');

  commit(cluster, 8, REQUEST_TIMED_OUT);
  expectUndecidedBy('unacknowledgedCommits', verdictOf(cluster));
});

test('more faults than the limit', async () => {
  lower('faults', 3);
  const cluster = new ScriptedCluster();
  cluster.acknowledges(1, 't', 0, 'a');
  for (let at = 0; at < 4; at++) await cluster.call('node.pause', { node: 2 });
  expectUndecidedBy('faults', verdictOf(cluster));
});

test('more wrong answers than the limit, of which the first ones are explained', () => {
  lower('explainedAnswers', 2);
  const cluster = new ScriptedCluster();
  cluster.acknowledges(1, 't', 0, 'a');
  const { topics } = cluster.journal.scopes();
  topics.defaults.byRetention = true;
  const contradiction = { isSkipped: true, earlier: { atMs: 0 }, event: { atMs: 1 } };
  const skip = () => topics.partition('t', 0).keepAnswer('next-record', { sentMs: 1, contradiction });
  skip();
  skip();
  expect(verdictOf(cluster, { runsRounds: true }).outcome).toBe('kept');

  skip();
  expectUndecidedBy('explainedAnswers', verdictOf(cluster, { runsRounds: true }));
});

test('a value that has changed far behind its beginning is another record', () => {
  const cluster = new ScriptedCluster();
  cluster.acknowledges(1, 't', 0, `${'x'.repeat(5_000)}a`);
  cluster.serves(1, 't', 0, `${'x'.repeat(5_000)}b`);
  expect(verdictOf(cluster).outcome).toBe('violated');
});

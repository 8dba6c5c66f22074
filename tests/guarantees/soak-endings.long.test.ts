/**
 * Tests that a soak reads back what was acknowledged however it ends, on simulated nodes that give wrong
 * responses.
 */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { soakSummary } from '../../cli/soak-summary.ts';
import { thresholds } from '../../conformance/driver/thresholds.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { startCluster } from '../../conformance/runner/execution/cluster-host.ts';
import { soakCluster } from '../../conformance/soak/soak.ts';
import { buildBatch, readBatches, specOf } from '../../conformance/wire/batch.ts';
import { joinBytes } from '../../conformance/wire/bytes.ts';
import { errorCodes } from '../../spec/protocol/errors.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { isrClaims, openEqualNodes } from '../support/equal-nodes.ts';
import { allProfiles, repeating, seed } from '../support/sim-run.ts';

const command = repeating('tests/guarantees/soak-endings.long.test.ts');

async function soakWith(
  api,
  path,
  change,
  from = 'kill',
  { downMs = 0, brokers = 3, isSlow, ...options } = {},
) {
  let isWrong = from === 'start';
  const response = (body) => (isWrong ? withRows(body, path, change) : body);
  const nodes = await (brokers === 1 ? openSimulated(isrClaims, '', seed) : openEqualNodes(seed));
  const inner = withLimitations(nodes, [{ apis: [api], response }]);
  const call = async (name, args) => {
    isWrong ||= from === 'kill' && name === 'node.stop';
    if (name === 'node.start' && downMs > 0) await inner.call('time.advance', { ms: downMs });
    if (isSlow && name === 'wire.receive' && args.timeoutMs === thresholds.stallMs)
      return { ok: { timedOut: true } };
    // In the simulator the pauses of all clients add up.
    if (name === 'time.advance') return await inner.call(name, { ms: Math.ceil(args.ms / 5) });
    return await inner.call(name, args);
  };
  const capabilities = new Set(['wire', 'time', 'lifecycle', 'nodes', 'crash']);
  const session = await startCluster(
    { ...inner, capabilities, call, ...(isSlow && { clock: 'real' }) },
    { config: { 'group.initial.rebalance.delay.ms': '0' }, brokers, release: newestRelease },
  );
  // A limit leaves out the clients of the rounds, which are slow beside the load of three simulated nodes.
  const limited = brokers === 1 ? session : { ...session, limits: { maxTopics: 1_000 } };
  return await soakCluster(limited, {
    kills: from === 'end' ? 1 : 2,
    records: 300,
    mostInHistory: 100, // Each fault gets new topics.
    seed,
    hasOnlyRecords: true,
    ...options,
    progress(line) {
      isWrong ||= line.includes('reading everything again');
    },
  });
}

const withOnlyLeader = (row) => ({ ...row, isrNodes: [row.leaderId] });

test('it goes on after unexpected errors of Produce', async () => {
  let left = 12;
  const result = await soakWith('Produce', 'responses.partitionResponses', (row) =>
    left-- > 0 ? { ...row, errorCode: errorCodes.UNKNOWN_SERVER_ERROR } : row,
  );
  expect(result, command).toMatchObject({ durability: 'kept', counts: { kills: 2 } });
  expect(soakSummary(result), command).toMatch(
    /× kill.*UNKNOWN_SERVER_ERROR.*read back; 0 could not be read/s,
  );
});

test('an idempotent batch that is acknowledged after a gap fails GUA-020', async () => {
  const result = await soakWith('Produce', 'responses.partitionResponses', (row) =>
    row.errorCode === errorCodes.NONE ? { ...row, baseOffset: row.baseOffset + 1n } : row,
  );
  expect(result.problems, command).toContainEqual(
    expect.stringMatching(/^GUA-020: partition \d: record \d+ was acknowledged at offset/),
  );
});

test('a duplicate that is acknowledged without its offset is no gap', async () => {
  let count = 0;
  const duplicate = { errorCode: errorCodes.DUPLICATE_SEQUENCE_NUMBER, baseOffset: -1n };
  const result = await soakWith('Produce', 'responses', (row) =>
    row.name === 'soak' && row.partitionResponses[0].errorCode === errorCodes.NONE && count++ < 6
      ? { ...row, partitionResponses: [{ ...row.partitionResponses[0], ...duplicate }] }
      : row,
  );
  expect(count, command).toBeGreaterThan(6);
  expect(result, command).toMatchObject({ durability: 'kept', problems: [] });
});

test('a Produce response without its partition is a problem, and the batch is sent again', async () => {
  let left = 3;
  const result = await soakWith('Produce', 'responses', (row) =>
    row.name === 'soak' && left-- > 0 ? { ...row, partitionResponses: [] } : row,
  );
  expect(result, command).toMatchObject({
    durability: 'kept',
    counts: { kills: 2 },
    problems: [expect.stringContaining('lacks the requested partition')],
  });
});

test('the history shows the records of aborted transactions that read_committed returns', async () => {
  const operations = [];
  const record = (operation) => operations.push(operation);
  const options = { hasOnlyRecords: false, brokers: 1, kills: 1, record };
  const withoutAborted = (row) => ({ ...row, abortedTransactions: [] });
  const result = await soakWith('Fetch', 'responses.partitions', withoutAborted, 'end', options);
  expect(result.problems, command).toContainEqual(expect.stringMatching(/^MARK-007: aborted-read in line/));
  expect(operations.filter(({ op, result }) => op === 'commit' && result === 'ok')).toHaveLength(
    result.commits,
  );
  expect(result.commits, command).toBeGreaterThan(0);
}, 300_000);

test('it reads from the leaders when a replica stays out of the ISR', async () => {
  const result = await soakWith('Metadata', 'topics.partitions', withOnlyLeader);
  expect(result, command).toMatchObject({
    durability: 'kept',
    problems: [expect.stringContaining('GUA-009')],
  });
  expect(result.finalRead.read, command).toBeGreaterThanOrEqual(result.acknowledged);
});

test('a replica that stays out of the ISR violates nothing while the nodes are slow', async () => {
  const result = await soakWith('Metadata', 'topics.partitions', withOnlyLeader, 'kill', { isSlow: true });
  expect(result.counts.kills, command).toBeLessThan(2);
  expect(result.problems, command).not.toContainEqual(expect.stringContaining('GUA-009'));
});

test('an ISR that is always wrong is one problem, and prevents no fault', async () => {
  const result = await soakWith('Metadata', 'topics.partitions', withOnlyLeader, 'start');
  expect(result, command).toMatchObject({
    durability: 'kept',
    counts: { kills: 2 },
    problems: [expect.stringContaining('GUA-064')],
  });
});

test('a topic that has vanished is a loss', async () => {
  const unknown = { errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION, partitions: [] };
  const result = await soakWith('Metadata', 'topics', (row) => ({ ...row, ...unknown }), 'end');
  expect(result, command).toMatchObject({ durability: 'lost', finalRead: { read: 0 } });
});

test('records that their leader keeps refusing fail with its error', async () => {
  const result = await soakWith(
    'Fetch',
    'responses.partitions',
    (row) => (row.partitionIndex === 1 ? { ...row, errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER } : row),
    'end',
  );
  expect(result.durability, command).toBe('unknown');
  expect(result.problems[0], command).toMatch(/unreadable.*NOT_LEADER_OR_FOLLOWER/);
  expect(result.finalRead.read, command).toBeGreaterThan(result.acknowledgedIn[0]);
  expect(result.finalRead.unread, command).toBeGreaterThanOrEqual(result.acknowledgedIn[1]);
});

test('records with other keys after a kill fail ACK-002', async () => {
  const withKeys = (batch) =>
    buildBatch({ ...batch, records: batch.records.map((each) => ({ ...each, key: 'other' })) });
  const result = await soakWith(
    'Fetch',
    'responses.partitions',
    (row) =>
      row.records?.length
        ? { ...row, records: joinBytes(readBatches(row.records).batches.map(specOf).map(withKeys)) }
        : row,
    'end',
  );
  expect(result.problems, command).toContainEqual(
    expect.stringMatching(/^ACK-002: .* serves the key "other"/),
  );
});

test('a row of the baseline does not cover lost commits', async () => {
  const wholeRows = [{ requirement: 'GUA-030' }, { requirement: 'ACK-004' }];
  const options = { hasOnlyRecords: false, baseline: { failures: [], wholeRows } };
  const result = await soakWith(
    'OffsetFetch',
    'topics.partitions',
    (row) => ({ ...row, committedOffset: -1n }),
    'end',
    options,
  );
  expect(result.problems, command).toContainEqual(expect.stringMatching(/^ACK-004/));
}, 300_000);

test('the clients of the rounds find state that a kill under load has changed', async () => {
  const withoutMetadata = (row) => ({ ...row, memberMetadata: new Uint8Array() });
  const options = { hasOnlyRecords: false, brokers: 1, kills: 1 };
  const result = await soakWith('DescribeGroups', 'groups.members', withoutMetadata, 'kill', options);
  expect(result, command).toMatchObject({
    rounds: 0,
    durability: 'kept',
    problems: [expect.stringMatching(/^GRP-022: the description of a stable group \(soak-load-cycle-/)],
  });
}, 300_000);

test('a transaction that times out while a node is down is no loss', async () => {
  const options = { hasOnlyRecords: false, downMs: 620_000 };
  const result = await soakWith('Metadata', 'topics', (row) => row, 'end', options);
  expect(result, command).toMatchObject({ durability: 'kept', problems: [], counts: { kills: 1 } });
}, 300_000);

test('it does not wait for its final read when the only node no longer starts', async () => {
  const inner = await openSimulated(allProfiles);
  let waitedMs = 0;
  const call = async (name, args) => {
    if (name === 'time.advance') waitedMs += args.ms;
    if (name !== 'node.start') return await inner.call(name, args);
    waitedMs = 0;
    return { error: { code: 'START_FAILED', message: 'the state file is empty' } };
  };
  const capabilities = new Set(['wire', 'time', 'lifecycle', 'crash']);
  const session = await startCluster(
    { ...inner, capabilities, call },
    { config: {}, brokers: 1, release: newestRelease },
  );
  const result = await soakCluster(session, {
    kills: 1,
    records: 50,
    seed,
    hasOnlyRecords: true,
    progress() {},
  });
  expect(result, command).toMatchObject({ brokers: 1, durability: 'unknown', finalRead: { read: 0 } });
  expect(result.finalRead.unread, command).toBeGreaterThanOrEqual(result.acknowledged);
  expect(waitedMs, command).toBeLessThan(5_000);
});

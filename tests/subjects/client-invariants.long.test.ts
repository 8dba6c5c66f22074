/**
 * Goal    each rule on the fields of a client's requests accepts a right value and finds a wrong one.
 * Method  written exchanges, one each millisecond.
 */
import { expect, test } from 'vitest';
import { brokenInvariants } from '../../conformance/other-subjects/client-cases/invariants/invariants.ts';
import { refusal } from '../../conformance/other-subjects/client-cases/proxy/answers.ts';
import { buildBatch } from '../../conformance/wire/batch.ts';

const ofPartition = (row, list = 'topics') => ({
  [list]: [{ name: 't', partitions: [{ partitionIndex: 0, ...row }] }],
});
const stored = (baseOffset, partitionLeaderEpoch) =>
  ofPartition(
    { records: buildBatch({ baseOffset, partitionLeaderEpoch, records: [{ value: 'v' }] }) },
    'responses',
  );
const known = [
  ['Metadata', {}, ofPartition({ leaderId: 1, leaderEpoch: 2 })],
  ['FindCoordinator', {}, { nodeId: 1 }],
  ['JoinGroup', {}, { memberId: 'm', generationId: 4 }],
  ['InitProducerId', {}, { errorCode: 0, producerId: 7n, producerEpoch: 1 }],
  ['Fetch', ofPartition({ fetchOffset: 0n }), stored(0n, 1)],
  ['Fetch', { sessionEpoch: 0 }, { sessionId: 9, ...stored(1n, 2) }],
];

function broken(written, events = []) {
  const exchanges = [...known, ...written].map(([api, request, outcome = {}, node = 1], at) => ({
    ...{ api, version: 11, node, request, outcome },
    ...{ arrivedMs: at + 1, answeredMs: at + 1.5 },
  }));
  const calls = [
    ['consumer.open', { group: 'g', isolation: 'read_committed' }],
    ['producer.open', { idempotent: true, transactionalId: null }],
    ['producer.open', { idempotent: true, transactionalId: 'x' }],
    ['producer.transaction', { action: 'begin' }],
    ['producer.transaction', { action: 'abort' }],
  ].map(([operation, args]) => ({ operation, args, atMs: 0 }));
  const proxy = { exchanges, notes: [], situations: [], sent: () => [] };
  const client = { proxy, calls, events, seenMs: events.map(() => 99), maySend: () => true, named: () => [] };
  return brokenInvariants([client]).map(({ requirement }) => requirement);
}

function produce(value, spec = {}, errorCode = 0) {
  const records = buildBatch({
    producerId: 7n,
    producerEpoch: 1,
    baseSequence: 0,
    records: [{ value }],
    ...spec,
  });
  const topicData = [{ name: 't', partitionData: [{ index: 0, records }] }];
  return [
    'Produce',
    { transactionalId: spec.transactional ? 'x' : null, topicData },
    ofPartition({ errorCode }, 'responses'),
  ];
}

const fetch = (row, node) => ['Fetch', ofPartition({ fetchOffset: 2n, ...row }), {}, node];
const commit = (row) => ['OffsetCommit', ofPartition({ committedOffset: 2n, ...row })];
const heartbeat = (fields) => ['Heartbeat', { groupId: 'g', memberId: 'm', generationId: 4, ...fields }];
const add = [
  'AddPartitionsToTxn',
  { v3AndBelowProducerId: 7n, v3AndBelowProducerEpoch: 1 },
  ofPartition({ partitionErrorCode: 0 }),
];

function addInVersion5(error) {
  const api = 'AddPartitionsToTxn';
  const topics = [{ name: 't', partitions: [0] }];
  const request = { transactions: [{ transactionalId: 'x', producerId: 7n, producerEpoch: 1, topics }] };
  return [api, request, refusal({ api, version: 5, request }, error)];
}

const abort = ['EndTxn', { producerId: 7n, committed: false }, { errorCode: 0 }];
const inTransaction = produce('a', { transactional: true });

test.each([
  ['the broker', 'CLT-102', [fetch({})], [fetch({}, 2)]],
  ['the current epoch', 'CLT-102', [fetch({ currentLeaderEpoch: 1 })], [fetch({ currentLeaderEpoch: 3 })]],
  [
    'the epoch of an offset',
    'CLT-102',
    [commit({ committedLeaderEpoch: 2 })],
    [commit({ committedLeaderEpoch: 1 })],
  ],
  [
    'the session',
    'CLT-102',
    [['Fetch', { sessionId: 9, sessionEpoch: 1 }]],
    [['Fetch', { sessionId: 8, sessionEpoch: 1 }]],
  ],
  ['the generation', 'CLT-102', [heartbeat()], [heartbeat({ generationId: 3 })]],
  ['the member', 'CLT-102', [heartbeat({ memberId: '' })], [heartbeat({ memberId: 'other' })]],
  ['a committed offset', 'CLT-103', [commit()], [commit({ committedOffset: 3n })]],
  ['a checksum', 'CLT-105', [produce('a')], [produce('a', { crc: 1 })]],
  ['a producer epoch', 'CLT-105', [produce('a', { producerEpoch: 2 })], [produce('a', { producerEpoch: 0 })]],
  ['a used sequence', 'CLT-105', [produce('a', {}, 19), produce('b')], [produce('a', {}, 7), produce('b')]],
  [
    'a repeated record',
    'CLT-105',
    [produce('a', {}, 7), produce('a')],
    [produce('a', {}, 7), produce('a', { baseSequence: 1 })],
  ],
  [
    'the partitions of a transaction',
    'CLT-106',
    [add, abort, add, inTransaction],
    [add, abort, inTransaction],
  ],
  [
    'a partition that is added in version 5',
    'CLT-106',
    [addInVersion5('NONE'), inTransaction],
    [addInVersion5('NOT_COORDINATOR'), inTransaction],
  ],
  ['the end of a transaction', 'CLT-106', [abort], [['EndTxn', { committed: true }]]],
])('%s is checked by %s', (_, requirement, right, wrong) => {
  expect([broken(right), broken(wrong)]).toEqual([[], [requirement]]);
});

test('a transaction may reuse a sequence only if it is not committed', () => {
  const reuse = [add, inTransaction, produce('b', { transactional: true })];
  const committed = ['EndTxn', { producerId: 7n, committed: true }];
  expect(broken([...reuse, abort, committed])).not.toContain('CLT-105');
  expect(broken([...reuse, committed])).toContain('CLT-105');
  expect(broken([add, inTransaction, abort, add, reuse[2], committed])).toContain('CLT-105');
});

test('a reported loss is right only if a batch that was read is gone', () => {
  const loss = [{ event: 'error', message: 'lost', dataLoss: true }];
  const endOf = (leaderEpoch) => [['OffsetForLeaderEpoch', {}, ofPartition({ leaderEpoch, endOffset: 1n })]];
  expect([broken(endOf(2), loss), broken(endOf(1), loss)]).toEqual([[], ['CLT-108']]);
});

test('an error is right only after a request that has failed', () => {
  const events = [{ event: 'record' }, { event: 'error', message: 'no' }];
  expect([broken([['Heartbeat', {}, 'close']], events), broken([], events)]).toEqual([[], ['CLT-108']]);
});

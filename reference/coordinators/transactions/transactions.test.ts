/**
 * Goal    a transaction is decided once, and its markers reach every partition that still exists.
 * Method  a coordinator on a simulated disk; the test acts as the brokers that write the markers.
 */
import { beforeEach, expect, test } from 'vitest';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { TransactionRig } from '../../testing/transaction-rig.ts';
import { added, firstOf, partitionsOf } from './transaction.ts';

let rig: TransactionRig;
beforeEach(() => {
  rig = new TransactionRig();
});

const { CONCURRENT_TRANSACTIONS, NONE, NOT_COORDINATOR, PRODUCER_FENCED } = errorCodes;
const lastEpoch = 32_766;

/** A producer with an open transaction on these partitions. */
function begun(...partitions: readonly number[]) {
  const [producer] = rig.init('t');
  expect(rig.add('t', producer!, ...partitions)).toEqual([NONE]);
  return producer!;
}

test('markers are asked for again until each partition has one', () => {
  const producer = begun(0, 1, 2);
  expect(rig.end('t', producer, true)).toMatchObject([{ errorCode: NONE }]);
  rig.asked[0]!.lose();
  rig.advance(60);
  rig.asked[1]!.answer(errorCodes.NOT_LEADER_OR_FOLLOWER);
  rig.advance(60);
  expect(rig.state('t')).toBe('PrepareCommit');
  expect(rig.asked[2]!.marker).toMatchObject({
    transactionResult: true,
    topics: [{ partitionIndexes: [0, 1, 2] }],
  });
  rig.asked[2]!.answer();
  expect([rig.state('t'), rig.asked.length]).toEqual(['CompleteCommit', 3]);
});

test('TXN-020: a partition without a leader is waited for, one that was deleted is not', () => {
  const producer = begun(0);
  rig.replicas.topic('orders', 'd1'.repeat(16), { partitions: 3, leader: -1, leaderEpoch: 1 });
  rig.end('t', producer, false);
  rig.advance(500);
  expect([rig.state('t'), rig.asked.length]).toEqual(['PrepareAbort', 0]);
  rig.replicas.deleteTopic('orders');
  rig.advance(60);
  expect(rig.state('t')).toBe('CompleteAbort');
});

test.each([errorCodes.INVALID_PRODUCER_EPOCH, errorCodes.TRANSACTION_COORDINATOR_FENCED])(
  'after error %i a newer coordinator is at work, and this one writes no more markers',
  (code) => {
    rig.end('t', begun(0), true);
    rig.asked[0]!.answer(code);
    rig.advance(1_000);
    expect([rig.state('t'), rig.asked.length]).toEqual(['PrepareCommit', 1]);
  },
);

test('a coordinator that starts again writes the markers that are missing', () => {
  rig.end('t', begun(0, 1), true);
  rig.restarted();
  expect(rig.asked[1]!.marker).toEqual(rig.asked[0]!.marker);
  rig.asked[1]!.answer();
  expect(rig.state('t')).toBe('CompleteCommit');
});

// The first read locates the batches, and the second one copies them.
test.each([0, 1])('a coordinator does not serve a partition if read %i of its log fails', (after) => {
  const producer = begun(0);
  rig.replicas.disk.inject({ code: 'EIO', call: 'read', path: '__transaction_state', after });
  rig.restarted();
  expect(rig.add('t', producer, 1)).toEqual([NOT_COORDINATOR]);
});

test('while a state is not on all in-sync replicas, other requests for the id wait', () => {
  const [producer] = rig.init('t');
  const topicId = 'd0'.repeat(16);
  rig.replicas.topic('__transaction_state', topicId, { replicas: [1, 2], isr: [1, 2], leaderEpoch: 1 });
  rig.changed();
  rig.turn();
  const codes = rig.add('t', producer!, 0);
  expect(codes).toEqual([]);
  expect(rig.add('t', producer!, 1)).toEqual([CONCURRENT_TRANSACTIONS]);
  expect(rig.init('t')).toMatchObject([{ errorCode: CONCURRENT_TRANSACTIONS }]);
  rig.replicas.topic('__transaction_state', topicId, { replicas: [1, 2], leader: 2, leaderEpoch: 2 });
  rig.changed();
  expect(codes).toEqual([NOT_COORDINATOR]);
  expect(rig.add('t', producer!, 1)).toEqual([NOT_COORDINATOR]);
});

test('when the epochs of a producer id are used up, the next producer has another id', () => {
  rig.store('t', { ...firstOf(7, 60_000, 0), producerEpoch: lastEpoch });
  rig.restarted();
  const [next] = rig.init('t', { producerId: 7, producerEpoch: lastEpoch });
  expect(next).toMatchObject({ errorCode: NONE, producerEpoch: 0 });
  expect(next!.producerId).not.toBe(7);
  expect(rig.init('t', { producerId: 7, producerEpoch: lastEpoch })).toEqual([next]);
  expect(rig.init('t', { producerId: 7, producerEpoch: 5 })).toMatchObject([{ errorCode: PRODUCER_FENCED }]);
});

test('the same if the end of a transaction raises the last epoch', () => {
  rig.store('t', { ...firstOf(7, 60_000, 0), producerEpoch: lastEpoch });
  rig.restarted();
  const producer = { errorCode: 0, producerId: 7, producerEpoch: lastEpoch };
  rig.add('t', producer, 0);
  const [next] = rig.end('t', producer, true, true);
  expect(next).toMatchObject({ errorCode: NONE, producerEpoch: 0 });
  expect(rig.asked[0]!.marker).toMatchObject({ producerId: 7, producerEpoch: lastEpoch + 1 });
  rig.asked[0]!.answer();
  expect(rig.end('t', producer, true, true)).toEqual([next]);
  expect(rig.add('t', next!, 1)).toEqual([NONE]);
});

/** The partition of the coordinator has a follower that does not fetch; it is in sync or not. */
function withFollower(isr: readonly number[]) {
  rig.replicas.topic('__transaction_state', 'd0'.repeat(16), { replicas: [1, 2], isr, leaderEpoch: 1 });
  rig.changed();
  rig.turn();
}

test('a commit whose client got an error is completed when its record reaches the replicas', () => {
  const producer = begun(0);
  withFollower([1, 2]);
  const answers = rig.end('t', producer, true);
  rig.advance(12_000);
  expect(answers).toMatchObject([{ errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE }]);
  expect(rig.end('t', producer, false)).toMatchObject([{ errorCode: CONCURRENT_TRANSACTIONS }]);
  withFollower([1]);
  rig.asked[0]!.answer();
  expect(rig.state('t')).toBe('CompleteCommit');
});

test('a producer that has just got another id waits for the markers of its last transaction', () => {
  rig.store('t', { ...firstOf(7, 60_000, 0), producerEpoch: lastEpoch });
  rig.restarted();
  const producer = { errorCode: 0, producerId: 7, producerEpoch: lastEpoch };
  rig.add('t', producer, 0);
  const [next] = rig.end('t', producer, true, true);
  expect(rig.add('t', next!, 1)).toEqual([CONCURRENT_TRANSACTIONS]);
  expect(rig.end('t', next!, false, true)).toMatchObject([{ errorCode: CONCURRENT_TRANSACTIONS }]);
});

test('a transaction that was stored with the greatest epoch is aborted after its timeout', () => {
  const stored = { ...firstOf(7, 1_000, 0), producerEpoch: lastEpoch + 1 };
  rig.store('t', added(stored, partitionsOf([{ topic: 'orders', partition: 0 }]), 0));
  rig.restarted();
  rig.advance(10_001);
  expect(rig.asked[0]!.marker).toMatchObject({ producerEpoch: lastEpoch + 1, transactionResult: false });
  rig.asked[0]!.answer();
  expect(rig.init('t')[0]!.producerId).not.toBe(7);
});

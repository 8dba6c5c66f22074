/**
 * Goal    producers and tools get the answers of Apache Kafka 4.3.1.
 * Method  requests to a simulated broker.
 */
import { expect, test } from 'vitest';
import { buildBatch } from '../../core/records/build-batch.ts';
import { CoordinatorClient } from '../../testing/coordinator-client.ts';
import { compression, digest } from '../../testing/disk-log.ts';
import { added, firstOf, partitionsOf } from './transaction.ts';
import { transactionKey, transactionValue } from './transaction-records.ts';

const described = (client) =>
  client.ask('DescribeTransactions', 0, { transactionalIds: ['p'] }).transactionStates[0];
const listed = (client, filters = {}) => client.ask('ListTransactions', 2, filters);

test('after a timeout a producer cannot commit, and goes on after an abort or InitProducerId', () => {
  const client = new CoordinatorClient();
  const producer = client.init('p', { transactionTimeoutMs: 1_000 });
  client.produce(producer);
  client.cluster.advance(2_000);
  const { producerId, producerEpoch } = producer;
  const next = { errorCode: 0, producerId, producerEpoch: 1 };
  expect([client.end(producer, true).errorCode, client.end(producer, false, 4).errorCode]).toEqual([48, 90]);
  expect(client.end(producer, false)).toMatchObject(next);
  expect(client.init('p', { producerId, producerEpoch })).toMatchObject(next);
  expect(described(client)).toMatchObject({ transactionState: 'Empty', transactionStartTimeMs: -1 });
});

test.each([32_766, 32_767])(
  'a transaction that times out in epoch %i leads to a new producer id',
  (producerEpoch) => {
    const client = new CoordinatorClient();
    const stored = { ...firstOf(7_777, 1_500, 0), producerEpoch };
    const { wallMs } = client.cluster.now();
    const value = transactionValue(added(stored, partitionsOf([{ topic: 't', partition: 0 }]), wallMs), 1);
    const records = [{ timestamp: wallMs, key: transactionKey('p'), value }];
    client.append('__transaction_state', buildBatch({ records }, { compression, digest }));
    client.restart();
    expect(client.produce({ transactionalId: 'p', producerId: 7_777, producerEpoch })).toBe(0);
    client.cluster.advance(2_000);
    const first = described(client);
    expect(first).toMatchObject({ transactionState: 'CompleteAbort', producerEpoch: 0 });
    expect(client.add(first)).toBe(0);
    client.cluster.advance(2_000);
    client.restart();
    expect(described(client)).toMatchObject({ producerId: first.producerId, producerEpoch: 1 });
  },
);

test('the second batch of a producer is refused until the first, which came too early, is stored', () => {
  const client = new CoordinatorClient();
  const producer = client.init('p');
  expect(client.produce(producer, 0, 9)).toBe(48);
  client.add(producer);
  expect([1, 0, 1].map((sequence) => client.produce(producer, sequence, 9))).toEqual([45, 0, 0]);
});

test('a producer cannot add a partition of an internal topic', () => {
  const client = new CoordinatorClient();
  expect(client.add(client.init('p'), '__transaction_state')).toBe(29);
});

test('ListTransactions lists an id with a line break, and one without a transaction for any duration', () => {
  const client = new CoordinatorClient();
  client.init('a\nb');
  for (const filters of [{}, { durationFilter: 1_000 }])
    expect(listed(client, filters).transactionStates).toMatchObject([{ transactionalId: 'a\nb' }]);
});

test('ListTransactions refuses an expression that is too costly for an id', () => {
  const client = new CoordinatorClient();
  client.init('a'.repeat(32_767));
  expect(listed(client, { transactionalIdPattern: '(.*a){1000}(.*a){900}b' }).errorCode).toBe(128);
  expect(listed(client, { transactionalIdPattern: 'a+' }).transactionStates).toHaveLength(1);
});

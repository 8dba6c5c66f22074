/**
 * Tests that the lines Received and Message of an entry are those of the exchange and the entry that failed.
 */
import { expect, test } from 'vitest';
import { ScriptedCluster } from '../acknowledged/scripted-cluster.ts';
import { allFieldsOf } from './checked-field.ts';
import { exchangeOf, framesOfEnding } from './exchanges.ts';

test('the message is that of the wrong entry, or none', () => {
  const topics = [
    { name: 'a', errorCode: 17, errorMessage: 'a bad name' },
    { name: 'b', errorCode: 0, errorMessage: null },
    { name: 'c', errorCode: 37, errorMessage: 'too few partitions' },
  ];
  const frames = new ScriptedCluster().exchange(1, 'CreateTopics', {}, { topics });
  const messageAt = (wanted) =>
    exchangeOf(
      frames,
      allFieldsOf(frames[1]).find(({ path }) => path === wanted),
    ).errorMessage;

  expect(['topics[2].errorCode', 'topics[1].errorCode', 'no field'].map(messageAt)).toEqual([
    'too few partitions',
    undefined,
    undefined,
  ]);
});

test('a case that ends at an error has that response, and not a later one', () => {
  const cluster = new ScriptedCluster();
  const [refused, later] = [23, 0].map((errorCode) => cluster.exchange(1, 'JoinGroup', {}, { errorCode }));
  expect(framesOfEnding('no-leader', [later, refused])).toBe(refused);
});

test('a request to ZooKeeper is not read as a request of Kafka', () => {
  const frame = { direction: 'sent', what: 'frame', connection: 1, bytes: Uint8Array.of(0, 0, 0, 6) };
  expect(exchangeOf([frame])).toEqual({ api: 'Produce', version: 6 });
  expect(exchangeOf([{ ...frame, isOfZooKeeper: true }])).toBeUndefined();
});

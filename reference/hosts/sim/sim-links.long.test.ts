/**
 * Tests that links can be changed while a simulation runs: cut for the heartbeats of a broker, and late for
 * its metadata.
 */
import { expect, test } from 'vitest';
import { apiKeys } from '../../../spec/protocol/api-keys.ts';
import { ask, createTopic } from '../../testing/sim-client.ts';
import { startSimulated } from './start-simulated.ts';

test('a broker whose link to the controller is cut is fenced, and returns when the link is restored', () => {
  const cluster = startSimulated({ brokers: 3, controllers: 1 }, { seed: 1 });
  const [broker, controller] = [1, 4];
  const listed = () =>
    ask(cluster, 2, 'Metadata', 12, { topics: [] })
      ?.brokers.map(({ nodeId }) => nodeId)
      .sort();
  cluster.setLink(broker, controller, { isCut: true, delayMs: 0 });
  cluster.advance(12_000);
  expect(listed()).toEqual([2, 3]);
  cluster.setLink(broker, controller, { isCut: false, delayMs: 20 });
  cluster.advance(5_000);
  expect(listed()).toEqual([1, 2, 3]);
});

test('messages of a late API are overtaken by those of others', () => {
  const cluster = startSimulated({ brokers: 3, controllers: 1 }, { seed: 1 });
  const [late, controller] = [1, 4];
  const knows = (broker: number): boolean => {
    const asked = { topics: [{ name: 'orders' }], allowAutoTopicCreation: false };
    return ask(cluster, broker, 'Metadata', 12, asked)?.topics[0]?.errorCode === 0;
  };
  cluster.setLink(controller, late, {
    isCut: false,
    delayMs: 0,
    lateApis: new Map([[apiKeys.Fetch, 8_000]]),
  });
  createTopic(cluster, 2, 'orders', [1, 2, 3]);
  cluster.advance(200);
  expect([knows(2), knows(3), knows(late)]).toEqual([true, true, false]);
  cluster.advance(5_000);
  cluster.setLink(controller, late, { isCut: false, delayMs: 0 });
  cluster.advance(10_000);
  const brokers = ask(cluster, 2, 'Metadata', 12, { topics: [] })?.brokers;
  expect([knows(late), brokers?.length]).toEqual([true, 3]); // Its heartbeats were in time.
});

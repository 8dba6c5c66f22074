/**
 * Goal    an offset that was committed stays, and one that was deleted or aborted does not come back.
 * Method  requests to a simulated broker, which is killed and started again.
 */
import { expect, test } from 'vitest';
import { CoordinatorClient } from '../../testing/coordinator-client.ts';

test('an offset of an open transaction survives a restart after its group has changed the protocol', () => {
  const client = new CoordinatorClient();
  const producer = client.init('p');
  expect(client.commitInTransaction(producer, 'g', 7)).toBe(0);
  client.beat('g', 'a');
  client.end(producer, true);
  expect(client.fetch('g')).toBe(7);
  client.restart();
  expect(client.fetch('g')).toBe(7);
});

test('DeleteGroups deletes the offsets of open transactions, also for the next start', () => {
  const client = new CoordinatorClient();
  const producer = client.init('p');
  client.beat('g', 'a');
  client.beat('g', 'a', { memberEpoch: -1 });
  client.commitInTransaction(producer, 'g', 7);
  expect(client.ask('DeleteGroups', 2, { groupsNames: ['g'] }).results[0].errorCode).toBe(0);
  client.end(producer, true);
  expect(client.fetch('g')).toBe(-1);
  client.restart();
  expect(client.fetch('g')).toBe(-1);
});

import { expect, test } from 'vitest';
import { foreignChangeIn, noNode } from './foreign-changes.ts';
import { Restrictions } from './restrictions.ts';

const own = {
  isOwnName: (name: string) => name.startsWith('ktck-'),
  topicNameOf: () => undefined,
  isOwnUser: () => false,
  isBroker: () => false,
  maySetScram: () => false,
};

test.each(['BrokerRegistration', 'Envelope', 'DeleteShareGroupOffsets', 'AFutureApi'])(
  '%s is refused, because it is not listed as harmless',
  (api) => expect(foreignChangeIn(api, {}, own)).toBe(`the cluster with ${api}`),
);

test.each([
  ['AlterPartitionReassignments', (name) => ({ topics: [{ name }] })],
  ['AlterReplicaLogDirs', (name) => ({ dirs: [{ topics: [{ name }] }] })],
  ['WriteTxnMarkers', (name) => ({ markers: [{ topics: [{ name }] }] })],
  ['ElectLeaders', (topic) => ({ topicPartitions: [{ topic }] })],
])('%s is sent only for topics of the run', (api, bodyOf) => {
  expect(foreignChangeIn(api, bodyOf('ktck-a'), own)).toBeUndefined();
  expect(foreignChangeIn(api, bodyOf('orders'), own)).toBe('the topic orders');
});

test.each([
  ['ElectLeaders', { topicPartitions: [] }, { topicPartitions: null }],
  ['UnregisterBroker', { brokerId: noNode }, { brokerId: 1 }],
  ['RemoveRaftVoter', { voterId: noNode }, { voterId: 1 }],
  ['StopReplica', { controllerEpoch: -1 }, { controllerEpoch: 1 }],
])('%s is sent with %j, and not with %j', (api, harmless, harmful) => {
  expect(foreignChangeIn(api, harmless, own)).toBeUndefined();
  expect(foreignChangeIn(api, harmful, own)).toBeDefined();
});

test('a foreign topic is not deleted by its id', () => {
  const restrictions = new Restrictions({ subject: { capabilities: new Set() } });
  restrictions.noteTopics({
    topics: [
      { name: 'orders', topicId: 'foreign' },
      { name: 'ktck-a', topicId: 'own' },
    ],
  });
  const deletion = (topicId) => () =>
    restrictions.beforeSend('DeleteTopics', { topics: [{ name: null, topicId }] });

  expect(deletion('foreign')).toThrow(
    expect.objectContaining({ ending: expect.objectContaining({ cause: 'declined' }) }),
  );
  expect(deletion('own')).not.toThrow();
  expect(deletion('unused')).not.toThrow();
});

test.each(['orders', 'bestellungen-ü', 'team/orders'])('the group %s is not deleted', (id) => {
  expect(foreignChangeIn('DeleteGroups', { groupsNames: [id] }, own)).toBe(`the group ${id}`);
  expect(foreignChangeIn('DeleteGroups', { groupsNames: [`ktck-${id}`] }, own)).toBeUndefined();
});

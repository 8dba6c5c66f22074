/**
 * Goal    members with the classic protocol get the answers of Apache Kafka 4.3.1, also beside members with
 *         the consumer protocol.
 * Method  requests to a simulated broker.
 */
import { expect, test } from 'vitest';
import { CoordinatorClient, joinRequest, subscriptionTo } from '../../testing/coordinator-client.ts';
import { GroupRig } from '../../testing/group-rig.ts';

const heartbeat = (client, { memberId, generationId }, groupInstanceId = null) =>
  client.ask('Heartbeat', 4, { groupId: 'g', memberId, generationId, groupInstanceId }).errorCode;
const described = (client) => client.ask('DescribeGroups', 5, { groups: ['g'] }).groups[0];

/** A stable group of one member. */
function stable(changes = {}) {
  const client = new CoordinatorClient();
  const member = client.join('g', changes);
  client.sync('g', member);
  return [client, member];
}

test('a group of another protocol type is not taken over by a consumer', () => {
  const [client, member] = stable({ protocolType: 'connect' });
  expect([client.beat('g', 'a').errorCode, heartbeat(client, member)]).toEqual([69, 0]);
});

test('when the last member with the consumer protocol leaves, the others can commit before they join', () => {
  const [client, { memberId }] = stable();
  client.beat('g', 'a');
  const member = client.join('g', { memberId });
  client.sync('g', member);
  client.beat('g', 'a', { memberEpoch: -1 });
  const committed = client.commit('g', 1, { memberId, generationIdOrMemberEpoch: member.generationId });
  expect([member.generationId, heartbeat(client, member), committed]).toEqual([2, 27, 0]);
});

test('a static member that comes back with the classic protocol makes the group classic without a rebalance', () => {
  const client = new CoordinatorClient();
  const { memberEpoch } = client.beat('g', 'a', { instanceId: 'i' });
  const member = client.join('g', { groupInstanceId: 'i' });
  expect([member.generationId, client.sync('g', member).errorCode, heartbeat(client, member)]).toEqual([
    memberEpoch,
    0,
    0,
  ]);
  expect(described(client).groupState).toBe('Stable');
});

test('a static member that comes back with the consumer protocol keeps the generation as its epoch', () => {
  const [client] = stable({ groupInstanceId: 'i' });
  expect(client.beat('g', 'a', { instanceId: 'i' }).memberEpoch).toBe(1);
});

test('a classic member that is silent after its group was taken over is removed', () => {
  const [client, member] = stable();
  client.beat('g', 'a');
  client.cluster.advance(11_000);
  expect(heartbeat(client, member)).toBe(25);
});

test('a static member stays if the record of its successor is too large', () => {
  const [client, member] = stable({ groupInstanceId: 'i' });
  const protocols = [{ name: 'range', metadata: new Uint8Array(1_100_000) }];
  expect(client.join('g', { groupInstanceId: 'i', protocols }).errorCode).toBe(-1);
  expect(heartbeat(client, member, 'i')).toBe(0);
});

test('a static member that starts again keeps its client id', () => {
  const rig = new GroupRig();
  const first = rig.join('g', { instanceId: 'i', clientId: 'old' });
  rig.advance(3_000);
  rig.sync('g', { memberId: first.answers[0].memberId });
  rig.join('g', { instanceId: 'i', clientId: 'new' });
  expect([...rig.coordinator.existing('g').group.members.values()]).toMatchObject([{ clientId: 'old' }]);
});

test('a static member that starts twice while its record waits for the replicas gets one answer each time', () => {
  const rig = new GroupRig();
  const first = rig.join('g', { instanceId: 'i' });
  rig.advance(3_000);
  rig.sync('g', { memberId: first.answers[0].memberId });
  rig.lead(1, 1, [1, 2]);
  rig.advance(1);
  const joins = [1, 2].map(() => rig.join('g', { instanceId: 'i' }));
  rig.lead(1, 1, [1]);
  expect(joins.map(({ answers }) => answers.map(({ errorCode }) => errorCode))).toEqual([[82], [0]]);
});

test('a group that is larger than group.max.size after a restart begins a rebalance', () => {
  const [client, { memberId }] = stable();
  client.tryAsk('JoinGroup', 3, joinRequest('g'), 1);
  const leader = client.join('g', { memberId });
  client.sync('g', leader);
  client.restart({ 'group.max.size': '2' });
  expect(heartbeat(client, leader)).toBe(0);
  client.restart({ 'group.max.size': '1' });
  expect(heartbeat(client, leader)).toBe(27);
});

test('SyncGroup 5 without a protocol type is refused before the member is looked for', () => {
  const [client] = stable();
  const body = { groupId: 'g', memberId: 'nobody', protocolType: null, protocolName: 'range' };
  expect(client.ask('SyncGroup', 5, body).errorCode).toBe(23);
});

test('a first JoinGroup without protocols leaves an empty group, which a state with blanks finds', () => {
  const client = new CoordinatorClient();
  expect([client.join('g', { protocols: [] }).errorCode, described(client).groupState]).toEqual([
    23,
    'Empty',
  ]);
  expect(client.ask('ListGroups', 4, { statesFilter: [' empty '] }).groups).toMatchObject([{ groupId: 'g' }]);
});

test('in a consumer group a classic member keeps its instance id, and needs one of its former protocols', () => {
  const [client, { memberId }] = stable({ groupInstanceId: 'i' });
  client.beat('g', 'a');
  expect(client.join('g', { memberId }).errorCode).toBe(0);
  const { members } = client.ask('ConsumerGroupDescribe', 0, { groupIds: ['g'] }).groups[0];
  expect(members.find((member) => member.memberId === memberId).instanceId).toBe('i');
  const protocols = [{ name: 'other', metadata: subscriptionTo('t') }];
  expect(client.join('g', { memberId, protocols })).toMatchObject({ errorCode: 23, memberId: '' });
});

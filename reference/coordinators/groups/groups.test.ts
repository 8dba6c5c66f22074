/**
 * Goal    a group takes only the transitions of its table and takes all of them, every request is answered
 *         once, and nothing is left of members that have gone.
 * Method  the coordinator over a simulated disk; random members that join, sync, leave, restart or fall
 *         silent, in any order.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { codec } from '../../core/protocol/codec.ts';
import { buildBatch } from '../../core/records/build-batch.ts';
import { nodeCompression } from '../../hosts/node/ports/compression.ts';
import { nodeDigest } from '../../hosts/node/ports/digest.ts';
import type { Partition } from '../../partitions/replication/partition.ts';
import { type AskedGroup, GroupRig } from '../../testing/group-rig.ts';
import { partitionOfKey } from '../log/partition-of-key.ts';
import { versioned } from '../log/record-keys.ts';
import { Group } from './group.ts';
import { GROUP_TOPIC } from './group-coordinator.ts';
import { groupKey } from './group-records.ts';
import { GROUP_TRANSITIONS } from './group-states.ts';

const ports = { compression: nodeCompression(), digest: nodeDigest() };
const names = ['a', 'b', 'c', 'd'];
const step = fc.record({
  who: fc.nat(names.length - 1),
  what: fc.constantFrom(
    'join',
    'join',
    'join',
    'sync',
    'sync',
    'leave',
    'restart',
    'heartbeat',
    'wait',
    'wait long',
  ),
});

test('each request is answered once, and each transition of the table is taken', {
  timeout: 60_000,
}, async () => {
  const taken = new Set();
  const move = Group.prototype.move;
  Group.prototype.move = function (event, now) {
    taken.add(`${this.state} ${event}`);
    move.call(this, event, now);
  };
  try {
    await fc.assert(fc.property(fc.array(step, { minLength: 5, maxLength: 60 }), runSteps), {
      numRuns: 150,
      seed: 1,
    });
  } finally {
    Group.prototype.move = move;
  }
  const table = Object.entries(GROUP_TRANSITIONS).flatMap(([state, events]) =>
    Object.keys(events).map((event) => `${state} ${event}`),
  );
  expect([...taken].sort()).toEqual(table.sort());
});

/** Two static and two dynamic members do as they are told; at the end time passes until nobody waits. */
function runSteps(steps) {
  const rig = new GroupRig();
  const asked: AskedGroup<{ errorCode: number; memberId?: string; generationId?: number }>[] = [];
  const members = names.map((name, index) => ({
    instanceId: index < 2 ? name : null,
    memberId: '',
    generation: -1,
  }));
  for (const { who, what } of steps) {
    const member = members[who]!;
    const { memberId, instanceId, generation } = member;
    const named = { memberId, groupInstanceId: instanceId };
    if (what === 'restart') member.memberId = '';
    else if (what === 'wait') rig.advance(1_500);
    else if (what === 'wait long') rig.advance(11_000);
    else if (what === 'leave') rig.coordinator.leave('g', [named], rig.replicas.now);
    else if (what === 'heartbeat') rig.coordinator.heartbeat('g', named, generation, rig.replicas.now);
    else if (what === 'sync') asked.push(rig.sync('g', { memberId, instanceId, generation }));
    else {
      const joining = rig.join('g', { memberId, instanceId, idFirst: who === 3 });
      asked.push(joining);
      rig.advance(10);
    }
    for (const each of members) learn(each, asked);
  }
  rig.advance(600_000);
  expect(asked.map(({ answers }) => answers.length)).toEqual(asked.map(() => 1));
  const group = rig.coordinator.existing('g');
  if (typeof group === 'number') return;
  expect([group.group.state, group.group.members.size, group.group.pendingJoin.size]).toEqual([
    'Empty',
    0,
    0,
  ]);
}

/** A member knows what its last answered JoinGroup has told it. */
function learn(member, asked): void {
  const mine = asked
    .flatMap(({ answers }) => answers)
    .filter(({ memberId }) => memberId !== undefined && memberId !== '');
  const last = mine.at(-1);
  if (last === undefined || member.memberId !== '') return;
  member.memberId = last.memberId;
  member.generation = last.generationId;
}

test('a thousand members that join and leave disturb no other group, and leave nothing behind', () => {
  const rig = new GroupRig();
  const other = rig.join('other', { sessionTimeoutMs: 1_000_000, rebalanceTimeoutMs: 1_000_000 });
  const joining = Array.from({ length: 1_000 }, () => rig.join('large'));
  const unused = Array.from({ length: 1_000 }, () => rig.join('unused', { idFirst: true }));
  rig.advance(10_000);
  const joined = joining.map(({ answers }) => answers[0]!);
  expect(new Set(joined.map(({ generationId }) => generationId))).toEqual(new Set([1]));
  expect(
    joined
      .map(({ members }) => members.length)
      .sort((a, b) => b - a)
      .slice(0, 2),
  ).toEqual([1_000, 0]);
  expect(unused.every(({ answers }) => answers[0]?.errorCode === 79)).toBe(true);

  const members = joined.map(({ memberId }) => ({ memberId, groupInstanceId: null }));
  for (const member of members) rig.coordinator.leave('large', [member], rig.replicas.now);
  const { memberId } = other.answers[0]!;
  rig.sync('other', { memberId });
  const beat = () =>
    rig.coordinator.heartbeat('other', { memberId, groupInstanceId: null }, 1, rig.replicas.now);
  expect(beat()).toBe(0);
  rig.advance(600_000);
  expect(beat()).toBe(0);
  expect(rig.coordinator.all()).toMatchObject([{ id: 'other', state: 'Stable' }]);
});

test('GRP-017: members of a stable group are there after a restart, those that had not synced are not', () => {
  const rig = new GroupRig();
  const joined = ['stable', 'unfinished'].map((group) => rig.join(group));
  rig.advance(3_000);
  const [stable, unfinished] = joined.map(({ answers }) => ({
    memberId: answers[0]!.memberId,
    groupInstanceId: null,
  }));
  rig.sync('stable', {
    memberId: stable!.memberId,
    assignments: new Map([[stable!.memberId, Uint8Array.of(7)]]),
  });
  const again = rig.restarted();
  expect(again.existing('stable')).toBe(14);
  expect(again.heartbeat('stable', stable!, 1, rig.replicas.now)).toBe(0);
  rig.advance(1);
  expect(again.heartbeat('stable', stable!, 1, rig.replicas.now)).toBe(0);
  expect(again.heartbeat('unfinished', unfinished!, 1, rig.replicas.now)).toBe(25);
  expect(rig.sync('stable', { memberId: stable!.memberId }).answers).toMatchObject([
    { assignment: Uint8Array.of(7) },
  ]);
  rig.advance(10_001);
  expect(again.existing('stable')).toMatchObject({ group: { state: 'Empty', generation: 2 } });
});

test('GRP-002: a coordinator that moves answers those who wait, and loads what the other one has written', () => {
  const rig = new GroupRig();
  const waiting = rig.join('g');
  rig.lead(2, 1);
  expect(waiting.answers).toMatchObject([{ errorCode: 16 }]);
  expect(rig.coordinator.existing('g')).toBe(16);
  rig.lead(1, 2);
  expect(rig.coordinator.existing('g')).toBe(14);
  expect(rig.join('g').answers).toMatchObject([{ errorCode: 14 }]);
  rig.advance(1);
  expect(rig.coordinator.existing('g')).toMatchObject({ group: { state: 'Empty', generation: 0 } });
});

test('an assignment that waits for replicas when the coordinator begins anew is answered once', () => {
  const rig = new GroupRig();
  const { answers } = rig.join('g');
  rig.advance(3_001);
  rig.lead(1, 0, [1, 2]); // From now on another replica has to have what is written.
  const asked = rig.sync('g', { memberId: answers[0]!.memberId });
  expect(asked.answers).toEqual([]);
  rig.lead(1, 1, [1, 2]);
  expect(asked.answers).toMatchObject([{ errorCode: errorCodes.NOT_COORDINATOR }]);
  rig.lead(1, 1, [1]);
  expect(asked.answers).toHaveLength(1);
});

test('an assignment that a new coordinator has replayed is given to members once it is committed', () => {
  const rig = new GroupRig();
  const { answers } = rig.join('g');
  rig.advance(3_001);
  const { memberId } = answers[0]!;
  rig.lead(1, 0, [1, 2]); // From now on another replica has to have what is written.
  rig.sync('g', { memberId, assignments: new Map([[memberId, Uint8Array.of(7)]]) });
  rig.lead(1, 1, [1, 2]);
  rig.advance(1);
  const asked = rig.sync('g', { memberId });
  expect(asked.answers).toEqual([]);
  rig.lead(1, 1, [1]);
  expect(asked.answers).toMatchObject([{ errorCode: 0, assignment: Uint8Array.of(7) }]);
});

test('a stored group with impossible contents is loaded, and its next generation is one that can be sent', () => {
  const rig = new GroupRig();
  const member = {
    memberId: 'a',
    clientId: 'c',
    clientHost: '/',
    sessionTimeout: -1,
    subscription: new Uint8Array(3),
  };
  const value = {
    protocolType: 'consumer',
    protocol: 'range',
    leader: 'nobody',
    currentStateTimestamp: 2n ** 63n - 1n,
  };
  const record = { ...value, generation: 2_147_483_647, members: [member, member] };
  const partition = rig.replicas.replicas.find(GROUP_TOPIC, partitionOfKey('g', 4)) as Partition;
  const records = [
    { timestamp: 0, key: groupKey('g'), value: versioned(3, codec('GroupMetadataValue', 3).encode(record)) },
    { timestamp: 0, key: groupKey('g'), value: Uint8Array.of(0, 3, 0) },
    { timestamp: 0, key: Uint8Array.of(0), value: null },
  ];
  partition.appendRecords(buildBatch({ records }, ports), rig.replicas.now);
  rig.restarted();
  rig.advance(1);
  const joining = rig.join('g');
  rig.advance(20_000);
  expect(joining.answers).toMatchObject([{ errorCode: 0 }]);
  expect(joining.answers[0]!.generationId).toBeGreaterThanOrEqual(0);
});

/**
 * Goal    no partition ever has two members, and in the end each one has exactly one, whatever the members
 *         do.
 * Method  the coordinator over a simulated disk; random members that join, leave, restart, fall silent or are
 *         slow to give up partitions.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { codec } from '../../core/protocol/codec.ts';
import { RigMember } from '../../testing/group-member.ts';
import { GroupRig } from '../../testing/group-rig.ts';
import { versioned } from '../log/record-keys.ts';

const TOPIC_IDS = { t: 'd0'.repeat(16), u: 'd1'.repeat(16) };
const group = 'g';
/** The session timeout of the broker, and the rebalance timeout of the members. */
const [SESSION_MS, REBALANCE_MS] = [45_000, 10_000];

function rigWithTopics(partitions = { t: 4, u: 2 }) {
  const rig = new GroupRig();
  for (const [name, count] of Object.entries(partitions))
    rig.replicas.topic(name, TOPIC_IDS[name], { partitions: count });
  return rig;
}

/** All members send heartbeats and follow the answers until nothing changes any more. */
function settle(rig, members) {
  for (let round = 0; round < 12; round++) {
    for (const member of members) member.beat();
    rig.advance(1_100);
  }
}

const stateOf = (rig) => {
  const found = rig.coordinator.existing(group);
  return typeof found === 'number' ? found : found.group;
};

test('a member alone gets all partitions, and gives half of them to the next one before that gets them', () => {
  const rig = rigWithTopics({ t: 4 });
  const [a, b] = ['a', 'b'].map((id) => new RigMember(rig, group, id, ['t']));
  a.beat();
  expect(a.has()).toEqual(['t-0', 't-1', 't-2', 't-3']);
  rig.advance(1_100);
  b.beat();
  expect(b.has()).toEqual([]);
  settle(rig, [a, b]);
  expect([a.has().length, b.has().length]).toEqual([2, 2]);
  expect(stateOf(rig)).toMatchObject({ state: 'Stable', epoch: 3 });
});

test('a member that does not give up its partitions keeps them until its rebalance timeout, and is removed then', () => {
  const rig = rigWithTopics({ t: 4 });
  const [a, b] = ['a', 'b'].map((id) => new RigMember(rig, group, id, ['t']));
  a.beat();
  a.isSlow = true;
  for (let second = 0; second < 9; second++) {
    rig.advance(1_100);
    for (const member of [b, a]) member.beat();
    expect(b.has()).toEqual([]);
  }
  rig.advance(REBALANCE_MS);
  a.beat();
  expect(a.errorCode).toBe(25);
  settle(rig, [b]);
  expect(b.has()).toHaveLength(4);
});

test('partitions are assigned also when the clock was put back since the last time', () => {
  const rig = rigWithTopics({ t: 4 });
  const [a, b] = ['a', 'b'].map((id) => new RigMember(rig, group, id, ['t']));
  a.beat();
  stateOf(rig).targetAtMs += 3_600_000;
  settle(rig, [a, b]);
  expect([a.has().length, b.has().length]).toEqual([2, 2]);
});

test('a group that changes to the other protocol and back keeps its members and its partitions', () => {
  const rig = rigWithTopics({ t: 4 });
  const join = (memberId, ...owned) =>
    rig.join(group, {
      memberId,
      sessionTimeoutMs: 60_000,
      rebalanceTimeoutMs: 60_000,
      protocols: [{ name: 'range', metadata: subscriptionTo('t', owned) }],
    });
  const classic = join('');
  rig.advance(3_000);
  const [{ memberId, generationId: generation }] = classic.answers;
  const assignments = new Map([[memberId, assignmentOf('t', [0, 1, 2, 3])]]);
  rig.sync(group, { memberId, generation, assignments });
  const b = new RigMember(rig, group, 'b', ['t']);
  b.beat();
  expect([b.errorCode, b.has(), stateOf(rig).members.size]).toEqual([0, [], 2]);

  const heartbeat = (of) =>
    rig.coordinator.heartbeat(group, { memberId, groupInstanceId: null }, of, rig.replicas.now);
  expect(heartbeat(generation)).toBe(27);
  let [joined] = join(memberId, 0, 1, 2, 3).answers;
  expect(joined).toMatchObject({ errorCode: 0, memberId, protocolName: 'range' });
  const given = () => {
    const [{ assignment }] = rig.sync(group, { memberId, generation: joined.generationId }).answers;
    return codec('ConsumerProtocolAssignment', 1).decode(assignment, 2).value.assignedPartitions[0]
      .partitions;
  };
  const kept = given();
  expect(kept).toHaveLength(2);
  expect(heartbeat(joined.generationId)).toBe(27);
  [joined] = join(memberId, ...kept).answers;
  expect(given()).toEqual(kept);
  settle(rig, [b]);
  expect([heartbeat(joined.generationId), b.has().length]).toEqual([0, 2]);

  b.beat({ memberEpoch: -1 });
  expect(stateOf(rig)).toMatchObject({ state: 'PreparingRebalance', protocolType: 'consumer' });
  const again = join(memberId);
  expect(again.answers[0]).toMatchObject({ errorCode: 0, leader: memberId });
});

const subscriptionTo = (topic, owned = []) =>
  versioned(
    1,
    codec('ConsumerProtocolSubscription', 1).encode({
      topics: [topic],
      userData: null,
      ownedPartitions: owned.length > 0 ? [{ topic, partitions: owned }] : [],
    }),
  );
const assignmentOf = (topic, partitions) =>
  versioned(
    1,
    codec('ConsumerProtocolAssignment', 1).encode({
      assignedPartitions: [{ topic, partitions }],
      userData: null,
    }),
  );

const names = ['a', 'b', 'c', 'd'];
const step = fc.record({
  who: fc.nat(names.length - 1),
  what: fc.constantFrom(
    ...['beat', 'beat', 'beat', 'beat', 'wait', 'wait', 'leave', 'restart', 'slow'],
    ...['other topics', 'more partitions', 'wait long', 'other coordinator'],
  ),
});
const SUBSCRIPTIONS = [['t'], ['t', 'u'], ['u'], []];

test('no partition has two members at any time, and in the end each has one', {
  timeout: 60_000,
}, async () => {
  await fc.assert(fc.property(fc.array(step, { minLength: 5, maxLength: 60 }), runSteps), {
    numRuns: 200,
    seed: 1,
  });
});

function runSteps(steps) {
  const partitions = { t: 4, u: 2 };
  const rig = rigWithTopics(partitions);
  const members = names.map((id) => new RigMember(rig, group, id, ['t', 'u']));
  const slowSince = new Map();
  const nowMs = () => rig.replicas.now.monotonicMs;
  /** A client whose time is over knows that its partitions may have gone to others. */
  const wait = (ms) => {
    for (const member of members)
      if (ms >= SESSION_MS || nowMs() + ms >= (slowSince.get(member) ?? Infinity) + REBALANCE_MS) {
        member.begin();
        member.isSlow = false;
        slowSince.delete(member);
      }
    rig.advance(ms);
  };
  for (const { who, what } of steps) {
    const member = members[who];
    if (what === 'beat') member.beat();
    else if (what === 'wait') wait(1_100);
    else if (what === 'wait long') wait(SESSION_MS + 1_000);
    else if (what === 'restart') member.begin();
    else if (what === 'leave') {
      if (member.epoch > 0) member.beat({ memberEpoch: -1 });
      member.begin();
    } else if (what === 'slow') {
      member.isSlow = !member.isSlow;
      if (member.isSlow) slowSince.set(member, nowMs());
      else slowSince.delete(member);
    } else if (what === 'other topics') member.topics = SUBSCRIPTIONS[steps.length % SUBSCRIPTIONS.length];
    else if (what === 'more partitions') {
      partitions.t += 1;
      rig.replicas.topic('t', TOPIC_IDS.t, { partitions: partitions.t });
      rig.topicsChanged('t');
    } else rig.restarted();
    expectOneOwnerAtMost(members);
  }
  for (const member of members) member.isSlow = false;
  for (const member of members) if (member.topics.length === 0) member.topics = ['u'];
  settle(rig, members);
  const read = Object.keys(partitions).filter((topic) =>
    members.some(({ topics }) => topics.includes(topic)),
  );
  const all = read.flatMap((topic) => Array.from({ length: partitions[topic] }, (_, i) => `${topic}-${i}`));
  expect(members.flatMap((member) => member.has()).sort()).toEqual(all.sort());
  expect(stateOf(rig).state).toBe('Stable');
}

function expectOneOwnerAtMost(members) {
  const owned = members.flatMap((member) => member.has());
  expect(new Set(owned).size).toBe(owned.length);
}

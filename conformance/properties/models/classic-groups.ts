/**
 * The model `classic-groups`. In its random steps, three members of a group with the classic protocol join,
 * sync, send heartbeats, commit and leave, also in the middle of a rebalance. The third is a static member
 * where the subject has them. A *flaw* is a wrong generation or member id in a request.
 */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import { asList } from '../../driver/client/destinations.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { decodeText } from '../../testkit/groups/classic-member.ts';
import { fetchStableOffset } from '../../testkit/groups/committed-offsets.ts';
import { between, oneOf } from '../scenarios/fields.ts';
import { interrupt, interruptions } from '../scenarios/interruptions.ts';
import { type Model, type ScenarioContext, stepKind } from '../scenarios/model.ts';
import { ClassicMember, type Flaw } from './classic-member.ts';
import { ClassicGroup, rebalanceInProgress } from './classic-rebalance.ts';

const staticMember = 2;
const member = between(0, staticMember);
const joinVersion = between(0, 9);
const flaw = oneOf<Flaw>('none', 'none', 'generation', 'member');
/** The error for each flaw: ILLEGAL_GENERATION and UNKNOWN_MEMBER_ID. */
const refusals = { none: 0, generation: 22, member: 25 } as const;

interface State {
  readonly context: ScenarioContext;
  readonly group: ClassicGroup;
  readonly topic: string;
  committed: bigint;
  /** Makes metadata and offsets unique. */
  counter: number;
}

/** The member, if it is one and waits for no answer. */
function idle({ group }: State, at: number): ClassicMember | undefined {
  const one = group.members.get(at);
  return one?.waiting ? undefined : one;
}

/**
 * Lets a new member join with these protocols, and checks the responses. Without a common protocol it must be
 * refused.
 */
async function joinAsNew(
  state: State,
  at: number,
  protocols: readonly string[],
  version: number,
): Promise<void> {
  const { context, group } = state;
  const isStatic = at === staticMember && context.version('JoinGroup', 5) >= 5;
  const one = new ClassicMember(context, group.id, {
    protocols,
    topic: `t${state.counter++}`,
    instanceId: isStatic ? 'static' : undefined,
  });
  if (group.common(protocols).length > 0) return await group.admit(at, one, version);
  let answer = await context.client.request(...one.joinRequest(version));
  // The first error may be MEMBER_ID_REQUIRED (79). The final one must be INCONSISTENT_GROUP_PROTOCOL (23).
  if (answer.errorCode === 79) {
    one.id = answer.memberId as string;
    answer = await context.client.request(...one.joinRequest(version));
    // A rebalance would wait for the client that has got this id.
    await one.leave(0);
  }
  context.check.errorCode('GRP-008.2', 'JoinGroup without a common protocol', answer.errorCode, 23);
}

/**
 * Checks that a follower of a stable group that changes nothing gets its generation again. So does a new
 * process of a static member.
 */
async function joinUnchanged({ context, group }: State, one: ClassicMember, version: number): Promise<void> {
  const rule = one.id === '' ? 'GRP-013' : 'GRP-005';
  const { errorCode, generationId, memberId } = await context.client.call(...one.joinRequest(version));
  context.check.success(
    `${rule}.1`,
    'generation',
    [errorCode, generationId],
    one.generation,
    'cluster-state',
  );
  one.id ||= memberId;
  group.expectAssignment(rule, one, await context.client.request(...one.syncRequest(version)));
}

const protocols = oneOf('range', 'range sticky', 'sticky range', 'range sticky', 'sticky range', 'sticky');

const join = stepKind(
  18,
  { member, protocols, changes: oneOf(false, true), version: joinVersion },
  async (state: State, step) => {
    const { group } = state;
    const wanted = step.protocols.split(' ');
    if (!group.members.has(step.member)) return await joinAsNew(state, step.member, wanted, step.version);
    const one = idle(state, step.member);
    if (one === undefined) return;
    if (group.phase === 'PreparingRebalance') return await group.rejoin(one, step.version);
    if (step.changes) {
      one.topic = `t${state.counter++}`;
      if (group.common(wanted).length > 0) one.protocols = wanted;
    } else if (group.phase === 'CompletingRebalance') return;
    else if (one !== group.leader) return await joinUnchanged(state, one, step.version);
    await group.rejoin(one, step.version);
  },
);

/**
 * Returns the error that a request with this flaw must get. While the members are joining, a request without
 * a flaw is refused too.
 */
const errorFor = ({ phase }: ClassicGroup, used: Flaw): number =>
  phase === 'PreparingRebalance' ? rebalanceInProgress : refusals[used];

const sync = stepKind(
  12,
  { member, flaw, leavesOut: oneOf(null, null, 0, 1, 2), version: between(0, 5) },
  async (state: State, step) => {
    const { context, group } = state;
    const one = idle(state, step.member);
    if (one === undefined) return;
    const isJoining = group.phase === 'PreparingRebalance';
    if (!isJoining && step.flaw === 'none')
      return await group.sync(one, step.version, group.members.get(step.leavesOut ?? -1));
    const { errorCode } = await context.client.request(
      ...one.syncRequest(step.version, [], isJoining ? 'none' : step.flaw),
    );
    context.check.errorCode('GRP-014', 'SyncGroup', errorCode, errorFor(state.group, step.flaw));
  },
);

const heartbeat = stepKind(8, { member, flaw, version: between(0, 4) }, async (state: State, step) => {
  const one = idle(state, step.member);
  if (one === undefined) return;
  const isJoining = state.group.phase === 'PreparingRebalance';
  const errorCode = await one.heartbeat(step.version, isJoining ? 'none' : step.flaw);
  state.context.check.errorCode('GRP-006.1', 'Heartbeat', errorCode, errorFor(state.group, step.flaw));
});

/** Checks that the committed offset is that of the model. */
async function verifyOffset({ context, group, topic, committed }: State, rule: RequirementId): Promise<void> {
  const { committedOffset } = await fetchStableOffset(context.client, group.id, topic);
  context.check(rule, 'the committed offset', committedOffset, committed);
}

/** Commits an offset. While the members are joining, a broker may accept that or not. */
const commit = stepKind(8, { member, flaw, version: between(2, 9) }, async (state: State, step) => {
  const { context, group, topic } = state;
  const one = idle(state, step.member);
  if (one === undefined) return;
  const offset = BigInt(state.counter++);
  const used = group.phase === 'Stable' ? step.flaw : 'none';
  const errorCode = await one.commit(topic, offset, step.version, used);
  if (group.phase !== 'PreparingRebalance')
    context.check.errorCode(
      'GOF-005.1',
      'OffsetCommit',
      errorCode,
      group.phase === 'Stable' ? refusals[used] : rebalanceInProgress,
    );
  if (errorCode === 0) state.committed = offset;
  await verifyOffset(state, errorCode === 0 ? 'GOF-004' : 'GOF-005');
});

/**
 * Lets a member leave. The last member stays, because a broker may wait for seconds before the first
 * rebalance of an empty group.
 */
const leave = stepKind(3, { member, version: between(0, 5) }, async (state: State, step) => {
  const { context, group } = state;
  const one = idle(state, step.member);
  if (one === undefined || group.members.size === 1) return;
  context.check.errorCode('GRP-016.1', 'LeaveGroup', await one.leave(step.version));
  group.members.delete(step.member);
  await group.rebalanceBegins('GRP-016');
  context.check.errorCode(
    'GRP-006.2',
    'a Heartbeat after LeaveGroup',
    await one.heartbeat(0),
    refusals.member,
  );
});

/**
 * A new process of the static member takes its place. The others see nothing of it, and the former process
 * gets FENCED_INSTANCE_ID (82).
 */
const replace = stepKind(2, { version: joinVersion }, async (state: State, step) => {
  const { context, group } = state;
  await group.settle();
  const one = group.members.get(staticMember);
  // With several favourites the coordinator may choose another protocol, which needs a rebalance.
  if (one?.instanceId === undefined || group.favourites.length > 1) return;
  const asFormer = one.heartbeatRequest();
  one.id = '';
  await joinUnchanged(state, one, step.version);
  for (const each of group.all) context.check.errorCode('GRP-013.2', 'Heartbeat', await each.heartbeat());
  context.check.errorCode(
    'GRP-012',
    'a Heartbeat of the former process',
    (await context.client.request(...asFormer)).errorCode,
    82,
  );
});

/** Checks the state, the protocol and the members in DescribeGroups against the model. */
async function verifyDescription({ context, group }: State, step?: { version: number }): Promise<void> {
  if (group.phase === 'Empty') return;
  const { groupState, protocolData, members } = await group.describe(step?.version);
  context.check(
    'GRP-022.1',
    'the state and the number of members',
    [groupState, asList(members).length],
    [group.phase, group.members.size],
    'cluster-state',
  );
  if (group.phase !== 'Stable') return;
  const found = asList(members).map(
    (each) => `${each.memberId} ${decodeText(each.memberMetadata)} ${decodeText(each.memberAssignment)}`,
  );
  const expected = group.all.map(
    (one) => `${one.id} ${decodeText(one.metadataFor(group.protocol))} ${one.assignment}`,
  );
  context.check(
    'GRP-022.2',
    'the protocol and the members',
    [protocolData, found.sort()],
    [group.protocol, expected.sort()],
  );
}

/**
 * Kills, stops or pauses the coordinator during heartbeats. The offset, the assignments and the members must
 * survive.
 */
const duringHeartbeat = interruptions('heartbeat', {}, async (state: State, _, fault) => {
  const { context, group, topic } = state;
  await group.settle();
  const node = await context.client.coordinatorOf('group', group.id);
  await interrupt(
    context,
    fault,
    node,
    group.all.map((one) => one.heartbeatRequest()),
  );
  await context.client.leaderOf(topic);
  await verifyOffset(state, 'GOF-001');
  for (const one of group.all) {
    group.expectAssignment('GRP-017', one, await context.client.request(...one.syncRequest(5)));
    context.check.errorCode('GRP-017', 'Heartbeat', await one.heartbeat());
  }
  if (group.leader === undefined) return;
  await verifyDescription(state);
  // A coordinator may store only the chosen protocol of its members. It learns their others when they join
  // again.
  await group.rejoin(group.leader);
  await group.settle();
});

export const classicGroups: Model<State> = {
  name: 'classic-groups',
  why: 'Each request of a member gets the response that matches the phase of the rebalance, in whatever order the members send them.',
  checks: [
    'GRP-004',
    'GRP-003',
    'GRP-005',
    'GRP-006',
    'GRP-008',
    'GRP-009',
    'GRP-012',
    'GRP-013',
    'GRP-014',
    'GRP-015',
    'GRP-016',
    'GRP-022',
    'GOF-004',
    'GOF-005',
  ],
  apis: { ...groupApis, DescribeGroups: 0, OffsetCommit: 2 },
  since: '3.2', // AMB-GRP-1
  steps: {
    join,
    sync,
    heartbeat,
    commit,
    leave,
    'replace-static-member': replace,
    describe: stepKind(4, { version: between(0, 5) }, verifyDescription),
    settle: stepKind(3, {}, async ({ group }: State) => await group.settle()),
  },
  faults: { checks: ['GRP-017', 'GOF-001'], steps: duringHeartbeat },

  async begin(context) {
    const topic = context.topicName();
    await context.client.createTopic(topic);
    return {
      context,
      group: new ClassicGroup(context, (await findGroup(context)).id),
      topic,
      committed: -1n,
      counter: 0,
    };
  },

  async end(state) {
    await state.group.settle();
    await verifyDescription(state);
    for (const one of state.group.all) await one.leave(3);
  },
};

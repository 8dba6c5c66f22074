/**
 * The model `consumer-groups`. In its random steps, three members of a group with the consumer protocol join,
 * leave, change their topics and commit. As clients do, they leave out what has not changed, and give up
 * partitions later than they are told to.
 *
 * The model names a partition as `<number of its topic>-<its number>`.
 */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import { asList } from '../../driver/client/destinations.ts';
import { coordinatorErrors } from '../../driver/client/retriable-errors.ts';
import { sendCreatePartitions } from '../../testkit/admin/create-partitions.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { topicsToCommit } from '../../testkit/groups/commits.ts';
import { consumerApis, consumerProtocolRelease } from '../../testkit/groups/consumer-member.ts';
import type { Tree } from '../../wire/tree.ts';
import { askAtOnce, type Request } from '../scenarios/concurrent-requests.ts';
import { between, listOf, oneOf, recordOf } from '../scenarios/fields.ts';
import { interrupt, interruptions } from '../scenarios/interruptions.ts';
import { type Model, type ScenarioContext, stepKind } from '../scenarios/model.ts';

const member = between(0, 2);
const subscriptions = { both: [0, 1], first: [0], second: [1] } as const;
const subscription = oneOf('both', 'both', 'first', 'second');
/**
 * What a heartbeat reports: no partitions, the owned ones, or the owned ones after giving up those that were
 * revoked.
 */
const says = oneOf('nothing', 'nothing', 'its-partitions', 'gave-up');

interface Member {
  readonly id: string;
  readonly version: number;
  epoch: number;
  topics: readonly number[];
  /** The partitions that the broker has last assigned to it. */
  assigned: readonly string[];
  /** The partitions that it reads: those, and the revoked ones that it has not given up yet. */
  owned: readonly string[];
}

interface State {
  readonly context: ScenarioContext;
  readonly groupId: string;
  readonly topics: readonly { readonly name: string; readonly id: string; partitions: number }[];
  readonly members: Map<number, Member>;
  joined: number;
  /** The requirement that a partition without a member violates. */
  unassigned: RequirementId;
}

/** The field of a heartbeat that names the member's topics. */
const subscribed = ({ topics }: State, one: Member): Tree => ({
  subscribedTopicNames: one.topics.map((at) => topics[at]!.name),
});

/** Splits a text such as `0-2` into the numbers of topic and partition. */
const numbersIn = (partition: string): number[] => partition.split('-').map(Number);

/** The field of a heartbeat that lists the partitions which the member owns. */
const listed = ({ topics }: State, { owned }: Member): Tree => ({
  topicPartitions: topics
    .map(({ id }, at) => ({
      topicId: id,
      partitions: owned.map(numbersIn).flatMap(([topic, number]) => (topic === at ? number! : [])),
    }))
    .filter((each) => each.partitions.length > 0),
});

/** Converts an assignment into sorted texts such as `0-2`. */
const partitionsIn = ({ topics }: State, assignment: unknown): string[] =>
  asList((assignment as Tree | undefined)?.topicPartitions)
    .flatMap(({ topicId, partitions }) =>
      asList(partitions).map((each) => `${topics.findIndex(({ id }) => id === topicId)}-${each}`),
    )
    .sort();

/** A heartbeat with these fields; all others say "unchanged". */
const requestOf = ({ groupId }: State, one: Member, fields: Tree): Request => [
  'ConsumerGroupHeartbeat',
  one.version,
  { groupId, memberId: one.id, memberEpoch: one.epoch, ...fields },
];

/** Checks the response to a heartbeat, and applies its epoch and assignment to the member. */
function applyResponse(state: State, one: Member, answer: Tree, requirement: RequirementId): void {
  const { check } = state.context;
  check.errorCode(requirement, 'a heartbeat', answer.errorCode);
  one.epoch = answer.memberEpoch as number;
  if (!answer.assignment) return;
  one.assigned = partitionsIn(state, answer.assignment);
  const ownedByOthers = [...state.members.values()].flatMap((other) => (other === one ? [] : other.owned));
  check.none('CGP-002', 'assigned partitions that another member has', one.assigned, (each) =>
    ownedByOthers.includes(each),
  );
  one.owned = [...new Set([...one.owned, ...one.assigned])];
}

/** Sends a heartbeat with these fields, and applies its response. */
async function heartbeat(
  state: State,
  one: Member,
  fields: Tree,
  requirement: RequirementId = 'CGP-003',
): Promise<void> {
  applyResponse(
    state,
    one,
    await state.context.client.request(...requestOf(state, one, fields)),
    requirement,
  );
}

/**
 * Returns the fields with which a member reports its partitions, after giving up the revoked ones if `what`
 * says so.
 */
function fieldsFor(state: State, one: Member, what: 'nothing' | 'its-partitions' | 'gave-up'): Tree {
  if (what === 'gave-up') one.owned = one.assigned;
  return what === 'nothing' ? {} : listed(state, one);
}

async function leaveGroup(state: State, at: number): Promise<void> {
  const one = state.members.get(at);
  if (one === undefined) return;
  state.members.delete(at);
  await heartbeat(state, { ...one, epoch: -1 }, {}, 'CGP-005');
}

/** Joins, or changes the topics of a member. */
const subscribe = stepKind(
  8,
  { member, subscription, version: between(0, 1) },
  async (state: State, step) => {
    const topics = subscriptions[step.subscription];
    const known = state.members.get(step.member);
    if (known) {
      known.topics = topics;
      await heartbeat(state, known, subscribed(state, known));
      return;
    }
    const version = state.context.version('ConsumerGroupHeartbeat', step.version);
    const one: Member = {
      id: `member-${state.joined++}`,
      version,
      epoch: 0,
      topics,
      assigned: [],
      owned: [],
    };
    state.members.set(step.member, one);
    await heartbeat(
      state,
      one,
      { ...subscribed(state, one), topicPartitions: [], rebalanceTimeoutMs: 300_000 },
      'CGP-001',
    );
  },
);

const beat = stepKind(20, { beats: listOf(recordOf({ member, says }), 1, 4) }, async (state: State, step) => {
  for (const each of step.beats) {
    const one = state.members.get(each.member);
    if (one)
      await heartbeat(
        state,
        one,
        fieldsFor(state, one, each.says),
        each.says === 'nothing' ? 'CGP-021' : 'CGP-003',
      );
  }
});

/** Waits for a second, because Apache Kafka computes one assignment in a second at most. */
const wait = stepKind(8, {}, async ({ context }: State) => await context.client.sleep(1_100));

/** Sends the heartbeats of all members at once. Each member says what stands at its place in the list. */
const beatAtOnce = stepKind(6, { says: listOf(says, 3, 3) }, async (state: State, step) => {
  const { context, members, groupId } = state;
  const all = [...members.values()];
  const requests = [...members].map(([at, one]) =>
    requestOf(state, one, fieldsFor(state, one, step.says[at]!)),
  );
  const answers = await askAtOnce(context, await context.client.coordinatorOf('group', groupId), requests);
  for (const [at, answer] of answers.entries())
    if (!coordinatorErrors.has(answer.errorCode)) applyResponse(state, all[at]!, answer, 'CGP-003');
});

/**
 * Commits an offset. A request with an epoch that the member does not have yet, or of an unknown member, is
 * refused.
 */
const commit = stepKind(
  4,
  { member, flaw: oneOf('none', 'later-epoch', 'unknown-member') },
  async (state: State, step) => {
    const {
      context: { client, check },
      groupId,
      topics,
    } = state;
    const one = state.members.get(step.member);
    if (one?.assigned[0] === undefined || (client.versions('OffsetCommit')?.max ?? 0) < 9) return;
    const [topic, partition] = numbersIn(one.assigned[0]);
    const answer = await client.call('OffsetCommit', 9, {
      groupId,
      memberId: step.flaw === 'unknown-member' ? 'unknown-member' : one.id,
      generationIdOrMemberEpoch: one.epoch + (step.flaw === 'later-epoch' ? 1 : 0),
      topics: topicsToCommit(topics[topic!]!.name, partition!, 0n),
    });
    // STALE_MEMBER_EPOCH and UNKNOWN_MEMBER_ID.
    const expected = { none: 0, 'later-epoch': 113, 'unknown-member': 25 }[step.flaw];
    check.errorCode('CGP-010.1', 'OffsetCommit', onlyPartition(answer.topics)?.errorCode, expected);
  },
);

const grow = stepKind(1, { topic: between(0, 1) }, async (state: State, step) => {
  const { client } = state.context;
  const topic = state.topics[step.topic]!;
  if (client.versions('CreatePartitions') === undefined) return;
  await settleGroup(state);
  if ((await sendCreatePartitions(client, [[topic.name, topic.partitions + 1]]))[0]?.errorCode !== 0) return;
  topic.partitions += 1;
  state.unassigned = 'CGP-012';
});

/** Checks that ConsumerGroupDescribe comes to list the members as the model has them. */
async function verifyDescription(state: State, requirement: RequirementId): Promise<void> {
  const {
    context: { client, reaches },
    groupId,
    topics,
    members,
  } = state;
  if (members.size === 0 || client.versions('ConsumerGroupDescribe') === undefined) return;
  const look = async (): Promise<string[]> => {
    const answer = await client.call('ConsumerGroupDescribe', {
      groupIds: [groupId],
    });
    return asList(asList(answer.groups)[0]?.members)
      .map(
        (each) =>
          `${each.memberId} in epoch ${each.memberEpoch} has ${partitionsIn(state, each.assignment)} of ${asList(each.subscribedTopicNames).toSorted()}`,
      )
      .sort();
  };
  const expected = [...members.values()].map(
    (one) =>
      `${one.id} in epoch ${one.epoch} has ${one.assigned} of ${one.topics.map((at) => topics[at]!.name)}`,
  );
  await reaches(requirement, 'the members in ConsumerGroupDescribe', look, expected.sort());
}

/**
 * Lets all members follow their assignments, and checks that each partition gets its member. A broker may
 * compute assignments with a delay.
 */
async function settleGroup(state: State): Promise<void> {
  const { context, topics, members } = state;
  const all = [...members.values()];
  const expected = [...new Set(all.flatMap((one) => one.topics))].flatMap((at) =>
    Array.from({ length: topics[at]!.partitions }, (_, number) => `${at}-${number}`),
  );
  const round = async (): Promise<string[]> => {
    for (const one of all) await heartbeat(state, one, fieldsFor(state, one, 'gave-up'));
    const shown = (one: Member, each: string): string =>
      one.topics.includes(numbersIn(each)[0]!) && one.assigned.includes(each)
        ? each
        : `${each} at a member that must give it up`;
    return all.flatMap((one) => one.owned.map((each) => shown(one, each))).sort();
  };
  await context.reaches(state.unassigned, 'the partitions of all members', round, expected.sort());
  state.unassigned = 'CGP-003';
  await verifyDescription(state, 'CGP-013');
}

/**
 * Interrupts a heartbeat. The other members go on where they were, also in the middle of giving up
 * partitions. A member that gets no answer leaves.
 */
const duringHeartbeat = interruptions('heartbeat', { member, says }, async (state: State, step, fault) => {
  const { context, groupId, members, topics } = state;
  const one = members.get(step.member);
  const requests = one ? [requestOf(state, one, fieldsFor(state, one, step.says))] : [];
  const [answer] = await interrupt(
    context,
    fault,
    await context.client.coordinatorOf('group', groupId),
    requests,
  );
  for (const { name } of topics) await context.client.leaderOf(name);
  if (one && answer?.errorCode === 0) applyResponse(state, one, answer, 'CGP-003');
  else await leaveGroup(state, step.member);
  for (const each of members.values()) await heartbeat(state, each, {}, 'CGP-014');
});

export const consumerGroups: Model<State> = {
  name: 'consumer-groups',
  why: 'No partition has two owners and none stays unassigned, whatever heartbeats the members send and in whatever order.',
  checks: ['CGP-003', 'CGP-001', 'CGP-002', 'CGP-005', 'CGP-010', 'CGP-012', 'CGP-013', 'CGP-021'],
  apis: consumerApis,
  since: consumerProtocolRelease,
  steps: {
    subscribe,
    beat,
    'beat-at-once': beatAtOnce,
    wait,
    commit,
    grow,
    leave: stepKind(2, { member }, async (state: State, step) => await leaveGroup(state, step.member)),
    settle: stepKind(2, {}, settleGroup),
  },
  faults: { checks: ['CGP-014'], steps: duringHeartbeat },

  async begin(context) {
    const topics = [];
    for (const name of [context.topicName('a'), context.topicName('b')]) {
      await context.client.createTopic(name, { partitions: 3 });
      topics.push({ name, id: await context.client.topicId(name), partitions: 3 });
    }
    return {
      context,
      groupId: (await findGroup(context)).id,
      topics,
      members: new Map(),
      joined: 0,
      unassigned: 'CGP-003',
    };
  },

  async end(state) {
    await settleGroup(state);
    for (const at of [...state.members.keys()]) await leaveGroup(state, at);
  },
};

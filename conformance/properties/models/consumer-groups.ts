/**
 * Three members of a group with the consumer protocol join, leave and change their topics. As clients do, they leave out what has not
 * changed, and give up partitions later than they are told to.
 *
 * Shape   a partition is `<topic id> <number>`.
 */
import { consumerApis, consumersSince } from '../../suites/consumer-groups/consumers.ts';
import { findGroup } from '../../suites/groups/members.ts';
import { eventually } from '../../suites/support/replicas.ts';
import type { Tree } from '../../wire/tree.ts';
import { between, oneOf } from '../scenarios/fields.ts';
import { type Model, type Stage, stepKind } from '../scenarios/model.ts';

const partitions = [0, 1, 2];
const member = between(0, 2);
const subscriptions = { first: [0], second: [1], both: [0, 1] } as const;
const subscription = oneOf('first', 'second', 'both', 'both');

interface Member {
  readonly id: string;
  epoch: number;
  topics: readonly number[];
  /** What the broker told it last. */
  assigned: readonly string[];
  /** What it reads: that, and what it has not given up yet. */
  owned: readonly string[];
}

interface State {
  readonly stage: Stage;
  readonly groupId: string;
  readonly topics: readonly { readonly name: string; readonly id: string }[];
  readonly members: Map<number, Member>;
  joined: number;
}

const subscribed = ({ topics }: State, { topics: own }: Member): Tree => ({
  subscribedTopicNames: own.map((at) => topics[at]!.name),
});

const listed = ({ topics }: State, { owned }: Member): Tree => ({
  topicPartitions: topics
    .map(({ id }) => ({
      topicId: id,
      partitions: partitions.filter((each) => owned.includes(`${id} ${each}`)),
    }))
    .filter((each) => each.partitions.length > 0),
});

/** The partitions with the number of their topic, for a report. */
const named = ({ topics }: State, some: readonly string[]): string[] =>
  some
    .map((each) =>
      topics.reduce((text, { id }, at) => text.replace(`${id} `, `topic ${at}, partition `), each),
    )
    .sort();

/** A heartbeat with these fields; all others say "unchanged". */
async function heartbeat(state: State, one: Member, fields: Tree): Promise<void> {
  const { client, check } = state.stage;
  const body = { groupId: state.groupId, memberId: one.id, memberEpoch: one.epoch, ...fields };
  const answer = await client.request(
    'ConsumerGroupHeartbeat',
    client.version('ConsumerGroupHeartbeat'),
    body,
  );
  check(
    one.epoch === 0 ? 'CGP-001' : one.epoch < 0 ? 'CGP-005' : 'CGP-003',
    'the error code',
    answer.errorCode,
    0,
  );
  one.epoch = answer.memberEpoch as number;
  const assignment = answer.assignment as Tree | null | undefined;
  if (!assignment) return;
  one.assigned = (assignment.topicPartitions as readonly Tree[]).flatMap(({ topicId, partitions: numbers }) =>
    (numbers as readonly number[]).map((each) => `${topicId} ${each}`),
  );
  const ofOthers = [...state.members.values()].flatMap((other) => (other === one ? [] : other.owned));
  const twice = one.assigned.filter((each) => ofOthers.includes(each));
  check('CGP-002', 'assigned partitions that another member has', named(state, twice), []);
  one.owned = [...new Set([...one.owned, ...one.assigned])];
}

async function giveUp(state: State, one: Member): Promise<void> {
  one.owned = one.assigned;
  await heartbeat(state, one, listed(state, one));
}

async function leaveGroup(state: State, at: number): Promise<void> {
  const one = state.members.get(at);
  if (one === undefined) return;
  state.members.delete(at);
  await heartbeat(state, { ...one, epoch: -1 }, {});
}

/** Joins, or changes the topics of a member. */
const subscribe = stepKind(8, { member, subscription }, async (state: State, step) => {
  const topics = subscriptions[step.subscription];
  const known = state.members.get(step.member);
  if (known) {
    known.topics = topics;
    await heartbeat(state, known, subscribed(state, known));
    return;
  }
  const one: Member = { id: `member-${state.joined++}`, epoch: 0, topics, assigned: [], owned: [] };
  state.members.set(step.member, one);
  await heartbeat(state, one, {
    ...subscribed(state, one),
    topicPartitions: [],
    rebalanceTimeoutMs: 300_000,
  });
});

const beat = stepKind(
  30,
  { member, says: oneOf('nothing', 'nothing', 'its-partitions', 'gave-up') },
  async (state: State, step) => {
    const one = state.members.get(step.member);
    if (one === undefined) return;
    if (step.says === 'gave-up') await giveUp(state, one);
    else await heartbeat(state, one, step.says === 'nothing' ? {} : listed(state, one));
  },
);

/** All members do what they are told until each partition has its member. A broker may compute assignments with a delay. */
async function settleGroup(state: State): Promise<void> {
  const { stage, topics, members } = state;
  const all = [...members.values()];
  const idsOf = (one: Member): string[] => one.topics.map((at) => topics[at]!.id);
  const wanted = [...new Set(all.flatMap(idsOf))].flatMap((id) => partitions.map((each) => `${id} ${each}`));
  const round = async (): Promise<string[]> => {
    for (const one of all) await giveUp(state, one);
    const isRightful = (one: Member, each: string): boolean => idsOf(one).some((id) => each.startsWith(id));
    return named(
      state,
      all.flatMap((one) =>
        one.owned.map((each) => (isRightful(one, each) ? each : `${each} at a member without this topic`)),
      ),
    );
  };
  const expected = named(state, wanted);
  const found = await eventually(stage.client, round, (now) => now.join() === expected.join());
  stage.check('CGP-003', 'the partitions of all members', found, expected);
}

export const consumerGroups: Model<State> = {
  name: 'consumer-groups',
  why: 'No partition has two members and none stays without one, in whatever order the members send whatever heartbeats.',
  checks: ['CGP-001', 'CGP-002', 'CGP-003', 'CGP-005'],
  apis: consumerApis,
  since: consumersSince,
  hasFreeAnswers: true,
  steps: {
    subscribe,
    beat,
    leave: stepKind(2, { member }, async (state: State, step) => await leaveGroup(state, step.member)),
    settle: stepKind(2, {}, settleGroup),
  },

  async begin(stage) {
    const topics = [];
    for (const name of [stage.topicName('a'), stage.topicName('b')]) {
      await stage.client.createTopic(name, { partitions: partitions.length });
      topics.push({ name, id: await stage.client.topicId(name) });
    }
    return { stage, groupId: (await findGroup(stage)).id, topics, members: new Map(), joined: 0 };
  },

  async end(state) {
    await settleGroup(state);
    for (const at of [...state.members.keys()]) await leaveGroup(state, at);
  },
};

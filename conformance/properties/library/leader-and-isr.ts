/**
 * A model for a library under test. In its random steps, controllers in ZooKeeper mode succeed each other,
 * and their LeaderAndIsr requests reach restarting brokers late, twice or never.
 */
import { isDeepStrictEqual } from 'node:util';
import * as code from '../../../spec/protocol/generated/error-codes.ts';
import type { LibraryArgs } from '../../driver/library/operations.ts';
import { between, listOf, oneOf } from '../scenarios/fields.ts';
import { stepKind } from '../scenarios/model.ts';
import {
  expectRefusal,
  int32Boundary,
  int64Boundary,
  type LibraryModel,
  type LibraryScenarioContext,
  renumbering,
} from './library-model.ts';
import { nth } from './lists.ts';
import { delivering, type Fate, Network, riskyFate } from './network.ts';

type Args = LibraryArgs<'broker.leaderAndIsr'>;
type Assigned = Args['input']['partitions'][number];

interface Broker {
  readonly id: number;
  epoch: number;
  state: Args['state'];
}

interface State {
  readonly context: LibraryScenarioContext;
  readonly network: Network;
  readonly brokers: readonly Broker[];
  readonly partitions: Assigned[];
  controllerEpoch: number;
}

const ids = [1, 2, 3];
const [topicId, otherTopicId] = ['topicAAAAAAAAAAAAAAAAA', 'otherAAAAAAAAAAAAAAAAA'];
const first = { partition: 0, leader: 1, leaderEpoch: 1 };

/** Gives a broker a LeaderAndIsr request, and checks its response and its new state. */
async function receive({ context }: State, broker: Broker, input: Args['input']): Promise<void> {
  const before = broker.state;
  const config = { brokerId: broker.id, brokerEpoch: String(broker.epoch) };
  const answer = await context.ask('broker.leaderAndIsr', { config, state: before, input });
  if (answer === undefined) return;
  const { state, response } = answer;
  const what = `LeaderAndIsr at broker ${broker.id}`;
  const isForEarlierProcess = Number(input.brokerEpoch) < broker.epoch;
  const refused = expectRefusal(context, what, response.errorCode, [
    ['CTL-010', code.STALE_BROKER_EPOCH, isForEarlierProcess],
    [
      'CTL-011',
      code.STALE_CONTROLLER_EPOCH,
      !isForEarlierProcess && input.controllerEpoch < before.controllerEpoch,
    ],
  ]);
  context.occurred({ 'CTL-011': refused === 'CTL-011' });
  if (refused) return context.check(refused, `the state after a stale ${what}`, state, before);
  context.check.errorCode('CTL-016', what, response.errorCode);
  context.check(
    'CTL-011',
    `the controller epoch after ${what}`,
    state.controllerEpoch,
    input.controllerEpoch,
  );
  const [answered, named] = [response, input].map(({ partitions }) => partitions.map((one) => one.partition));
  context.check('CTL-016', `the partitions in the response to ${what}`, answered, named);
  for (const { partition } of [...before.partitions, ...input.partitions]) {
    const find = <Item extends { partition: number }>(of: {
      partitions: readonly Item[];
    }): Item | undefined => of.partitions.find((each) => each.partition === partition);
    const [stored, requested, now = 'none'] = [find(before), find(input), find(state)];
    const where = `partition ${partition} in ${what}`;
    const isKnownTopic = input.topicId === topicId;
    const rejected =
      requested &&
      expectRefusal(context, where, find(response)!.errorCode, [
        ['CTL-013', code.INCONSISTENT_TOPIC_ID, !isKnownTopic],
        [
          'CTL-012',
          code.STALE_CONTROLLER_EPOCH,
          isKnownTopic && requested.leaderEpoch <= (stored?.leaderEpoch ?? -1),
        ],
        ['CTL-014', code.UNKNOWN_TOPIC_OR_PARTITION, !requested.replicas.includes(broker.id)],
      ]);
    if (requested && !rejected) {
      const { leader, leaderEpoch } = requested;
      context.check.errorCode('CTL-015', where, find(response)!.errorCode);
      const isIgnored = leader < 0 && isDeepStrictEqual(now, stored);
      if (!isIgnored)
        context.check('CTL-015', `the state of ${where}`, now, { partition, leader, leaderEpoch });
    } else if (rejected !== 'CTL-014')
      context.check(rejected ?? 'CTL-016', `the state of ${where}`, now, stored ?? 'none');
  }
  broker.state = state;
}

/** Sends LeaderAndIsr to every broker over the unreliable network. */
async function broadcast(
  state: State,
  partitions: readonly Assigned[],
  fates: readonly Fate[],
  id = topicId,
): Promise<void> {
  for (const [at, broker] of state.brokers.entries()) {
    const input = {
      controllerEpoch: state.controllerEpoch,
      brokerEpoch: String(broker.epoch),
      topicId: id,
      partitions,
    };
    await state.network.send(fates[at]!, async () => await receive(state, broker, input));
  }
}

/** For each broker, whether its request is sent, delayed, repeated or dropped. */
const requests = listOf(riskyFate, ids.length, ids.length);

const elect = stepKind(
  10,
  { partition: between(0, 2), leader: between(0, 2), requests },
  async (state: State, step) => {
    const old = state.partitions[step.partition]!;
    state.partitions[step.partition] = {
      ...old,
      leader: nth(old.replicas, step.leader)!,
      leaderEpoch: old.leaderEpoch + 1,
    };
    await broadcast(state, [state.partitions[step.partition]!], step.requests);
  },
);

/** The first partition, which all brokers have, is left without a leader. */
const loseLeader = stepKind(3, { requests }, async (state: State, step) => {
  const old = state.partitions[0]!;
  state.partitions[0] = { ...old, leader: -1, leaderEpoch: old.leaderEpoch + 1 };
  await broadcast(state, [state.partitions[0]], step.requests);
});

/** A new controller sends the state of all partitions. */
const failOver = stepKind(3, { requests }, async (state: State, step) => {
  state.controllerEpoch += 1;
  await broadcast(state, [...state.partitions], step.requests);
});

const restart = stepKind(2, { broker: oneOf(...ids) }, async ({ brokers }: State, { broker }) => {
  brokers[broker - 1]!.epoch += 1;
});

/**
 * Raises the epochs, as in an old cluster, so that the next ones cross a value such as 2³¹, at which a narrow
 * type fails.
 */
const age = stepKind(3, { brokerEpoch: int64Boundary, epoch: int32Boundary }, async (state: State, step) => {
  for (const broker of state.brokers) broker.epoch = Math.max(broker.epoch, step.brokerEpoch - 1);
  state.controllerEpoch = Math.max(state.controllerEpoch, step.epoch - 1);
  for (const [at, old] of state.partitions.entries())
    state.partitions[at] = { ...old, leaderEpoch: Math.max(old.leaderEpoch, step.epoch - 2) };
});

/** Sends a request about a topic of the same name, which the brokers have not deleted. */
const otherTopic = stepKind(
  1,
  { leaderEpoch: oneOf(0, 99), requests },
  async (state: State, { leaderEpoch, requests: fates }) =>
    await broadcast(state, [{ ...first, leaderEpoch, replicas: ids }], fates, otherTopicId),
);

export const leaderAndIsr: LibraryModel<State> = {
  name: 'leader-and-isr',
  why: 'A LeaderAndIsr with a stale broker, controller or leader epoch changes nothing, in whatever order the requests arrive.',
  checks: ['CTL-015', 'CTL-010', 'CTL-011', 'CTL-012', 'CTL-013', 'CTL-014', 'CTL-016'],
  until: '4.0',
  conditional: ['CTL-011'],
  operations: ['broker.leaderAndIsr'],
  steps: {
    elect,
    'lose-leader': loseLeader,
    'fail-over': failOver,
    restart,
    age,
    renumber: renumbering(6),
    'other-topic': otherTopic,
    deliver: delivering(12),
  },
  begin: async (context) => ({
    context,
    network: new Network(),
    brokers: ids.map((id) => ({
      id,
      epoch: 9,
      state: { controllerEpoch: 1, topicId, partitions: [first] },
    })),
    partitions: [ids, ids, [1, 2]].map((replicas, partition) => ({ ...first, partition, replicas })),
    controllerEpoch: 1,
  }),
  end: async ({ network }) => await network.deliverAll(),
};

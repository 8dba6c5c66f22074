import { INELIGIBLE_REPLICA, NONE, REQUEST_TIMED_OUT } from '../../../spec/protocol/generated/error-codes.ts';
import type { AlterPartitionResponse } from '../../../spec/protocol/generated/message-types.ts';
import { defineCase } from '../../case.ts';
import type { NodeRequest } from '../../driver/client/client.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import { controllerData, withoutController } from '../../testkit/cluster/zk-controller.ts';
import { acceptingAnswer, FakeZkBroker, noAnswer } from '../../testkit/peers/fake-zk-broker.ts';
import { FakeZkController } from '../../testkit/peers/fake-zk-controller.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';
import { isApi } from '../../testkit/peers/own-requests.ts';
import type { Draft } from '../../wire/messages.ts';

const [firstFollower, secondFollower] = [901, 902];
/** A leader that has queued a proposal sends it within this time. */
const queuedMs = 500;

/** The partition epoch and the ISR of a proposal. */
function proposed(request: NodeRequest | undefined): unknown {
  const partition =
    request && isApi('AlterPartition')(request) ? request.body.topics[0]?.partitions[0] : undefined;
  return (
    partition && [
      partition.partitionEpoch,
      sortedIds((partition.newIsrWithEpochs ?? []).map(({ brokerId }) => brokerId)),
    ]
  );
}

export default defineCase({
  id: 'leader-and-isr/one-proposal-at-a-time',
  why: 'A second proposal would be based on an ISR that the controller may have replaced.',
  checks: ['ISR-006'],
  needs: ['zookeeper', 'listen'],
  apis: { AlterPartition: 3, Fetch: 15 },
  destructive: true,

  async run(context) {
    // The real broker leads a partition, and two fake followers catch up. The first one also acts as the
    // controller, and decides when and how each proposal (AlterPartition) is answered. The leader must have
    // only one proposal open, drop it after a refusal, and repeat it after a timeout.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const { topicId } = await client.createTopic(topic, { replicas: [node] });
    const [controller, other] = [
      await FakeZkBroker.register(context, firstFollower),
      await FakeZkBroker.register(context, secondFollower),
    ];
    const { zookeeper } = controller;
    await withoutController({ client, zookeeper }, [node], controllerData(firstFollower));
    const fakeController = await FakeZkController.open(context, node);
    const state = { leaderEpoch: 5, replicas: [node, firstFollower, secondFollower], isr: [node] };
    await fakeController.updateMetadata(topic, state, { controllerId: firstFollower });
    await fakeController.leaderAndIsr(
      topic,
      { ...state, partitionEpoch: 7 },
      { controllerId: firstFollower },
    );

    const { apiKeys } = await client.call('ApiVersions', 0, {});
    controller.answerTo = (request) => {
      if (request.api === 'ApiVersions') return { errorCode: NONE, apiKeys };
      return request.api === 'AlterPartition' ? noAnswer : acceptingAnswer(request);
    };
    const catchUp = async ({ id }: FakeZkBroker): Promise<unknown> =>
      await fetchAsFollower(context, { id, epoch: -1n }, { node, topic });
    const waitingProposal = async (): Promise<NodeRequest | undefined> => {
      await controller.serve();
      return controller.waiting;
    };
    /** The next proposal, while this follower shows that it is in sync. */
    const proposalFor = async (follower?: FakeZkBroker): Promise<NodeRequest | undefined> =>
      await client.eventually(
        async () => {
          if (follower) await catchUp(follower);
          return await waitingProposal();
        },
        (request) => request !== undefined,
      );
    const answer = async (
      request: NodeRequest,
      result: Draft<AlterPartitionResponse.PartitionData>,
    ): Promise<void> =>
      await controller.answer(request, {
        errorCode: NONE,
        topics: [{ topicId, partitions: [{ partitionIndex: 0, ...result }] }],
      });
    /** Accepts a proposal that adds the first follower. */
    const accept = async (request: NodeRequest, leaderEpoch: number, partitionEpoch: number): Promise<void> =>
      await answer(request, {
        errorCode: NONE,
        leaderId: node,
        leaderEpoch,
        isr: [node, firstFollower],
        leaderRecoveryState: 0,
        partitionEpoch,
      });

    const firstProposal = await proposalFor(controller);
    expect('ISR-006', proposed(firstProposal), 'partition epoch and ISR of the first proposal')
      .equals([7, [node, firstFollower]])
      .orStop();
    await catchUp(other);
    await accept(firstProposal!, 5, 8);
    const afterAcceptance = await proposalFor(other);
    expect('ISR-006', proposed(afterAcceptance), 'the proposal after the response')
      .equals([8, [node, firstFollower, secondFollower]])
      .orStop();
    await answer(afterAcceptance!, { errorCode: INELIGIBLE_REPLICA });
    const afterRefusal = await proposalFor(other);
    expect('ISR-006', proposed(afterRefusal), 'the proposal after INELIGIBLE_REPLICA')
      .equals(proposed(afterAcceptance))
      .orStop();

    // No follower fetches, so only a proposal that is still open can be sent.
    await answer(afterRefusal!, { errorCode: REQUEST_TIMED_OUT });
    const afterTimeout = await proposalFor();
    expect('ISR-006', proposed(afterTimeout), 'the proposal after REQUEST_TIMED_OUT')
      .equals(proposed(afterAcceptance))
      .orStop();

    // A new leader epoch replaces the open proposal, whose refusal arrives after the first follower's Fetch.
    const next = { ...state, leaderEpoch: 6, partitionEpoch: 9 };
    await fakeController.leaderAndIsr(topic, next, { controllerId: firstFollower });
    await catchUp(controller);
    await answer(afterTimeout!, { errorCode: INELIGIBLE_REPLICA });
    // Another Fetch would make a leader that has dropped the new proposal open it again.
    const inNewEpoch =
      (await client.within(queuedMs, waitingProposal, Boolean)) ?? (await proposalFor(controller));
    expect('ISR-006', proposed(inNewEpoch), 'the proposal after a late refusal of the one before')
      .equals([9, [node, firstFollower]])
      .orStop();
    await catchUp(other);
    await accept(inNewEpoch!, 6, 10);
    expect('ISR-006', proposed(await proposalFor(other)), 'the proposal after that one is accepted').equals([
      10,
      [node, firstFollower, secondFollower],
    ]);
  },
});

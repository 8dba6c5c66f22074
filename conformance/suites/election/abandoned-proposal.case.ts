import { INELIGIBLE_REPLICA } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  createOnBrokers,
  currentPartitionState,
  FakeBroker,
  fakeBrokerConfig,
} from '../../testkit/peers/fake-broker.ts';

/** The first version with the broker epochs of the new ISR. */
const version = 3;

export default defineCase({
  id: 'election/abandoned-proposal',
  why: 'After a refusal the leader commits records without the follower. A delayed copy of its request must not add that follower.',
  checks: ['FEN-005'],
  controllers: 1,
  config: fakeBrokerConfig,

  async run(context) {
    // A fake leader proposes an ISR with a fenced follower, and the controller refuses it. After the follower
    // is unfenced, a copy of that AlterPartition request arrives. It must not change the ISR.
    const { client, cluster, expect, topicName, untestable } = context;
    // The copy will arrive on this connection, which the leader has given up.
    const abandoned = await client.connect(cluster.controller);
    await abandoned.call('ApiVersions', 0, {});
    const leader = await FakeBroker.join(context);
    const follower = await FakeBroker.open(context);
    await follower.register('first');
    const topic = topicName();
    const { leaderEpoch } = await createOnBrokers(context, topic, [leader.id, follower.id], [leader.id]);

    const topicId = await client.topicId(topic);
    const newIsrWithEpochs = [leader, follower].map(({ id, epoch }) => ({
      brokerId: id,
      brokerEpoch: epoch,
    }));
    const proposal = { partitionIndex: 0, leaderEpoch, partitionEpoch: 0, newIsrWithEpochs };
    if ((await leader.alterPartition(topicId, proposal)) !== INELIGIBLE_REPLICA)
      untestable('the controller did not refuse the fenced follower');

    await follower.untilUnfenced();
    const topics = [{ topicId, partitions: [{ ...proposal, leaderRecoveryState: 0 }] }];
    await abandoned.tryRequest('AlterPartition', version, {
      brokerId: leader.id,
      brokerEpoch: leader.epoch,
      topics,
    });
    const { isr } = await currentPartitionState(context, topic);
    const what = 'the delayed copy of a refused proposal has added the follower to the ISR';
    expect('FEN-005', isr.includes(follower.id), what, { key: 'added' }).equals(false);
  },
});

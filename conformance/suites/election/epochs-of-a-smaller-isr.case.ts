import { defineCase } from '../../case.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';

export default defineCase({
  id: 'election/epochs-of-a-smaller-isr',
  why: 'A leader that has not learnt of the removal of a follower would put it back with its next proposal.',
  checks: ['ELE-005', 'FEN-003'],
  since: '4.0',
  controllers: 1,
  apis: { Metadata: 7 },
  config: fakeBrokerConfig,

  async run(context) {
    // The controller removes a fenced follower from the ISR, which must leave the leader epoch unchanged. It
    // must then refuse an AlterPartition request with the partition epoch from before the removal.
    const { client, expect, topicName } = context;
    const [leader, follower] = [await FakeBroker.join(context), await FakeBroker.join(context)];
    const topic = topicName();
    const before = await createOnBrokers(context, topic, [leader.id, follower.id]);
    await follower.heartbeat({ wantFence: true });
    const { leaderEpoch } = await untilInSync(client, topic, [leader.id]);
    expect('ELE-005.2', leaderEpoch, 'leader epoch after a follower has left', 'cluster-state').equals(
      before.leaderEpoch,
    );

    await follower.untilUnfenced();
    const newIsrWithEpochs = [leader, follower].map(({ id, epoch }) => ({
      brokerId: id,
      brokerEpoch: epoch,
    }));
    const asked = { leaderEpoch, partitionEpoch: 0, newIsrWithEpochs };
    const errorCode = await leader.alterPartition(await client.topicId(topic), asked);
    expect('FEN-003.3', errorCode, 'error code for the partition epoch from before').isError(
      'INVALID_UPDATE_VERSION',
    );
  },
});

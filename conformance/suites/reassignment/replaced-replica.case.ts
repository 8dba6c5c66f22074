import { defineCase } from '../../case.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { partitionState, untilInSync, untilPartition } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';

export default defineCase({
  id: 'reassignment/replaced-replica',
  why: 'A reassignment can end while the ISR is below its minimum, which is when replicas that leave it become eligible.',
  checks: ['ELE-038'],
  // Earlier releases keep no eligible replicas, and those before 4.0 end no reassignment while a replica is
  // down.
  since: '4.1',
  controllers: 1,
  apis: { AlterPartitionReassignments: 0, Metadata: 7 },
  config: fakeBrokerConfig,

  async run(context) {
    // The case acts as three brokers against a real controller. A reassignment replaces `removed` while the
    // ISR is below min.insync.replicas, and a second one adds it again. When the leader is then fenced,
    // `removed` must not be elected as an eligible leader replica.
    const { client, expect, topicName } = context;
    const join = async (): Promise<FakeBroker> => await FakeBroker.join(context);
    const [removed, absent, added] = [await join(), await join(), await join()];
    const topic = topicName();
    const configs = { 'min.insync.replicas': '2', 'unclean.leader.election.enable': 'false' };
    await createOnBrokers(context, topic, [removed.id, absent.id], undefined, configs);
    await absent.heartbeat({ wantFence: true });
    const { leaderEpoch } = await untilInSync(client, topic, [removed.id]);

    await errorOfReassignment(client, topic, [added.id, absent.id]);
    const newIsrWithEpochs = [removed, added].map(({ id, epoch }) => ({ brokerId: id, brokerEpoch: epoch }));
    // The partition has changed twice: it has lost a member of the ISR, and the reassignment has begun.
    const asked = { leaderEpoch, partitionEpoch: 2, newIsrWithEpochs };
    await removed.alterPartition(await client.topicId(topic), asked);
    const { leaderEpoch: moved } = await untilPartition(
      client,
      topic,
      ({ replicas }) => !replicas.includes(removed.id),
    );

    // The broker has deleted its log by now, and does not fetch it again.
    await errorOfReassignment(client, topic, [added.id, absent.id, removed.id]);
    await added.heartbeat({ wantFence: true });
    await untilPartition(client, topic, (state) => state.leaderEpoch > moved);
    const { leader } = await partitionState(client, topic);
    const what = 'the replica that lacks acknowledged records is elected';
    expect('ELE-038', leader === removed.id, what, { key: 'stale-leader' }).equals(false);
  },
});

import { defineCase } from '../../case.ts';
import { untilInSync, untilPartition } from '../../testkit/cluster/replicas.ts';
import {
  createOnBrokers,
  currentPartitionState,
  FakeBroker,
  fakeBrokerConfig,
} from '../../testkit/peers/fake-broker.ts';

export default defineCase({
  id: 'election/unregistered-candidate',
  why: 'An operator unregisters a lost broker, and gives its id to a machine with an empty disk.',
  checks: ['ELE-039'],
  since: '4.1',
  controllers: 1,
  config: fakeBrokerConfig,

  async run(context) {
    // Both fake brokers are fenced, which makes them eligible leader replicas. The follower is unregistered,
    // and a new broker registers with its id. That broker must not be elected.
    const { client, expect, topicName } = context;
    const [last, replaced] = [await FakeBroker.join(context), await FakeBroker.join(context)];
    const topic = topicName();
    const configs = { 'min.insync.replicas': '2', 'unclean.leader.election.enable': 'false' };
    await createOnBrokers(context, topic, [last.id, replaced.id], undefined, configs);
    await replaced.heartbeat({ wantFence: true });
    await untilInSync(client, topic, [last.id]);
    await last.heartbeat({ wantFence: true });
    await untilPartition(client, topic, ({ leader }) => leader === -1);

    await replaced.request('UnregisterBroker', { brokerId: replaced.id });
    await replaced.register('on another machine');
    await replaced.untilUnfenced();
    const { leader } = await currentPartitionState(context, topic);
    expect('ELE-039', leader, 'leader while the last leader is away', 'cluster-state').equals(-1);
  },
});

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { disableEligibleLeaders } from '../../testkit/admin/features.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';
import {
  createOnBrokers,
  currentPartitionState,
  FakeBroker,
  fakeBrokerConfig,
} from '../../testkit/peers/fake-broker.ts';

export default defineCase({
  id: 'election/eligibility-without-the-feature',
  why: 'A controller that only stops updating the eligible leader replicas goes on electing them.',
  checks: ['ELE-040'],
  since: '4.1',
  controllers: 1,
  apis: { UpdateFeatures: 1 },
  config: fakeBrokerConfig,
  // The feature stays switched off.
  destructive: true,

  async run(context) {
    // The broker `stale` leaves the ISR and becomes an eligible leader replica. Then that feature is switched
    // off, and a third replica joins the ISR. When both in-sync replicas are fenced, `stale` must not be
    // elected.
    const { client, expect, topicName, untestable } = context;
    const [last, stale] = [await FakeBroker.join(context), await FakeBroker.join(context)];
    const joining = await FakeBroker.open(context);
    await joining.register('first');
    const topic = topicName();
    const configs = { 'min.insync.replicas': '2', 'unclean.leader.election.enable': 'false' };
    await createOnBrokers(context, topic, [last.id, stale.id, joining.id], [last.id, stale.id], configs);
    await stale.heartbeat({ wantFence: true });
    const { leaderEpoch } = await untilInSync(client, topic, [last.id]);
    if ((await disableEligibleLeaders(client)) !== NONE)
      untestable('eligible leader replicas cannot be switched off');

    // With two replicas in the ISR, the leader commits records that the eligible replica lacks.
    await joining.untilUnfenced();
    const newIsrWithEpochs = [last, joining].map(({ id, epoch }) => ({ brokerId: id, brokerEpoch: epoch }));
    const proposal = { leaderEpoch, partitionEpoch: 1, newIsrWithEpochs };
    if ((await last.alterPartition(await client.topicId(topic), proposal)) !== NONE)
      untestable('the controller did not add the third replica to the ISR');

    await stale.untilUnfenced();
    for (const broker of [joining, last]) await broker.heartbeat({ wantFence: true });
    const { leader } = await currentPartitionState(context, topic);
    expect('ELE-040', leader, 'leader while only the former eligible replica runs', 'cluster-state').equals(
      -1,
    );
  },
});

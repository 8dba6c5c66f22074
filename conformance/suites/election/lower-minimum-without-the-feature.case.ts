import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { setTopicConfigs } from '../../testkit/admin/configs.ts';
import { disableEligibleLeaders } from '../../testkit/admin/features.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';
import {
  createOnBrokers,
  currentPartitionState,
  FakeBroker,
  fakeBrokerConfig,
} from '../../testkit/peers/fake-broker.ts';

export default defineCase({
  id: 'election/lower-minimum-without-the-feature',
  why: 'A lower minimum lets the leader commit alone, and no change of the partition clears its eligible replicas.',
  checks: ['ELE-040'],
  since: '4.1',
  controllers: 1,
  apis: { UpdateFeatures: 1, IncrementalAlterConfigs: 0 },
  config: fakeBrokerConfig,
  // The feature stays switched off.
  destructive: true,

  async run(context) {
    // The broker `stale` leaves the ISR and becomes an eligible leader replica. Then that feature is switched
    // off, and min.insync.replicas is lowered to 1. When the leader is fenced, `stale` must not be elected.
    const { client, expect, topicName, untestable } = context;
    const [last, stale] = [await FakeBroker.join(context), await FakeBroker.join(context)];
    const topic = topicName();
    const configs = { 'min.insync.replicas': '2', 'unclean.leader.election.enable': 'false' };
    await createOnBrokers(context, topic, [last.id, stale.id], [last.id, stale.id], configs);
    await stale.heartbeat({ wantFence: true });
    await untilInSync(client, topic, [last.id]);
    if ((await disableEligibleLeaders(client)) !== NONE)
      untestable('eligible leader replicas cannot be switched off');

    // From now on the leader commits records that the eligible replica lacks.
    await setTopicConfigs(context, topic, { 'min.insync.replicas': '1' });

    await stale.untilUnfenced();
    await last.heartbeat({ wantFence: true });
    const { leader } = await currentPartitionState(context, topic);
    const what = 'the former eligible replica is elected after the minimum was lowered';
    expect('ELE-040', leader === stale.id, what, { key: 'lower-minimum' }).equals(false);
  },
});

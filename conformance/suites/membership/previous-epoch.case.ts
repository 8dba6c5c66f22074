import { defineCase } from '../../case.ts';
import {
  eventualPartition,
  partitionState,
  untilInSync,
  untilListed,
} from '../../testkit/cluster/replicas.ts';
import { createOn, FakeBroker } from '../../testkit/peers/fake-broker.ts';

export default defineCase({
  id: 'membership/previous-epoch',
  why: 'A broker that has crashed may have lost records, and only the broker knows whether it stopped cleanly.',
  checks: ['REG-013'],
  since: '4.1',
  controllers: 1,
  needs: ['restart', 'kill'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    // The other replica stays an eligible leader, so that this one is elected only if it is one, too.
    const other = await FakeBroker.join(context);
    await createOn(context, topic, [node, other.id], undefined, {
      'min.insync.replicas': '2',
    });

    await other.heartbeat({ wantFence: true });
    await untilInSync(client, topic, [node]);

    await cluster.restart(node, 'clean');
    const { leader } = await eventualPartition(client, topic, (state) => state.leader === node);
    expect('REG-013', leader, 'leader after a clean stop', 'cluster-state').equals(node).orStop();
    await cluster.restart(node, 'kill');
    await untilListed(client, node);
    expect(
      'REG-013',
      (await partitionState(client, topic)).leader,
      'leader after a kill',
      'cluster-state',
    ).equals(-1);
  },
});

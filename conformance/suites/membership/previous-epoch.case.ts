import { defineCase } from '../../case.ts';
import {
  eventualPartition,
  partitionState,
  untilInSync,
  untilListed,
} from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker } from '../../testkit/peers/fake-broker.ts';

export default defineCase({
  id: 'membership/previous-epoch',
  why: 'A broker that has crashed may have lost records, and only the broker knows whether it stopped cleanly.',
  checks: ['REG-013'],
  since: '4.1',
  controllers: 1,
  needs: ['restart', 'kill'],
  destructive: true,

  async run(context) {
    // A broker registers with its previous broker epoch only after a clean stop. The case sees that in the
    // election: as the last member of an ISR, the broker leads again after a clean stop, but not after a
    // kill.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    // The fenced fake replica stays an eligible leader replica (ELR). So the real broker is elected only if
    // it is eligible too, and not as the last known leader.
    const other = await FakeBroker.join(context);
    await createOnBrokers(context, topic, [node, other.id], undefined, {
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

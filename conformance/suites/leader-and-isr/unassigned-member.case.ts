import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { controllerData, withoutController } from '../../testkit/cluster/zk-controller.ts';
import { FakeZkBroker } from '../../testkit/peers/fake-zk-broker.ts';
import { FakeZkController } from '../../testkit/peers/fake-zk-controller.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

const removed = 901;

export default defineCase({
  id: 'leader-and-isr/unassigned-member',
  why: 'A reassignment tells the leader its new replicas before it shrinks the ISR. Until then, another controller can elect a removed replica.',
  checks: ['ISR-004'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    // A fake controller gives the leader an ISR with a broker that is no longer among the replicas, and never
    // fetches. A write with acks=all must not succeed until that broker has left the ISR.
    const { client, cluster, expect, topicName, untestable } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: [node] });
    const { zookeeper } = await FakeZkBroker.register(context, removed);
    await withoutController({ client, zookeeper }, [node], controllerData(removed));
    const controller = await FakeZkController.open(context, node);
    const connection = await client.connect(node);
    const writeWith = async (isr: number[], epoch: number): Promise<number> => {
      const state = { leaderEpoch: epoch, partitionEpoch: epoch, replicas: [node], isr };
      await controller.leaderAndIsr(topic, state, { controllerId: removed });
      return (await client.produce(topic, 0, await oneRecordBatch(client), { connection, timeoutMs: 500 }))
        .errorCode;
    };

    const isAcknowledged = (await writeWith([node, removed], 5)) === NONE;
    if ((await writeWith([node], 6)) !== NONE)
      untestable('the leader acknowledges nothing in a smaller ISR either');
    const what = 'a record is acknowledged without a member of the ISR that has left the assignment';
    expect('ISR-004', isAcknowledged, what, { key: 'unassigned' }).equals(false);
  },
});

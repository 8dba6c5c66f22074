import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { createAssigned } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker } from '../../testkit/peers/fake-zk-broker.ts';
import { FakeZkController } from '../../testkit/peers/fake-zk-controller.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

const leader = 901;

export default defineCase({
  id: 'leader-and-isr/follows-the-leader',
  why: 'Two replicas that both lead a partition would acknowledge different records.',
  checks: ['CTL-015'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.register(context, leader);
    const { zookeeper } = fake;
    await createAssigned({ client, zookeeper }, topic, [[node, leader]]);
    await fake.untilReceived('LeaderAndIsr', 'CTL-002');
    const bytes = batch(records(1, await wallClock(client)));
    const connection = await client.connect(node);
    const produce = async (): Promise<number> =>
      (await client.produce(topic, 0, bytes, { acks: 1, connection })).errorCode;
    expect('CTL-015', await produce(), 'error code of Produce at the leader').isError('NONE');

    const controller = await FakeZkController.open(context, node);
    const { partitions } = await controller.leaderAndIsr(topic, { leader, leaderEpoch: 1, isr: [leader] });
    expect('CTL-015', partitions, 'results', 'error').equals([NONE]);
    expect('CTL-015', await produce(), 'error code of Produce at the follower').isError(
      'NOT_LEADER_OR_FOLLOWER',
    );

    await fake.waitFor(promised('CTL-015', 'a Fetch at the new leader'), () => fake.fetches.length > 0);
    expect('CTL-015', fake.fetches.length, 'Fetch requests at the leader').atLeast(1);
  },
});

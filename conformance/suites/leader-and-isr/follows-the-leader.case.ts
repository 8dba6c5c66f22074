/**
 * A broker leads a partition, and then LeaderAndIsr names another leader. The broker must refuse producers
 * from then on, and fetch from the new leader, which is a fake broker.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { partitionState } from '../../testkit/cluster/replicas.ts';
import { FakeZkBroker } from '../../testkit/peers/fake-zk-broker.ts';
import { FakeZkController } from '../../testkit/peers/fake-zk-controller.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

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

    // The topic has a replica on each of the two brokers. The real one leads it.
    const fake = await FakeZkBroker.register(context, 901);
    const assignment = JSON.stringify({ version: 1, partitions: { 0: [node, fake.id] } });
    await fake.zookeeper.change({ create: `/brokers/topics/${topic}`, data: assignment });
    await client.waitFor(
      promised('STM-010', `a leader of ${topic}-0`),
      () => partitionState(client, topic),
      ({ leader }) => leader !== -1,
    );
    await fake.untilReceived('LeaderAndIsr', 'CTL-002');

    const bytes = batch(records(1, await wallClock(client)));
    const connection = await client.connect(node);
    const produce = async (): Promise<number> =>
      (await client.produce(topic, 0, bytes, { acks: 1, connection })).errorCode;
    expect('CTL-015', await produce(), 'error code of Produce at the leader').isError('NONE');

    // The fake broker becomes the leader.
    const controller = await FakeZkController.open(context, node);
    const change = { leader: fake.id, leaderEpoch: 1, isr: [fake.id] };
    const { partitions } = await controller.leaderAndIsr(topic, change);
    expect('CTL-015', partitions, 'results', 'error').equals([errorCodes.NONE]);
    expect('CTL-015', await produce(), 'error code of Produce at the follower').isError(
      'NOT_LEADER_OR_FOLLOWER',
    );

    await fake.waitFor(promised('CTL-015', 'a Fetch at the new leader'), () => fake.fetches.length > 0);
    expect('CTL-015', fake.fetches.length, 'Fetch requests at the leader').atLeast(1);
  },
});

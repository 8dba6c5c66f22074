import type { RequirementId } from '../../../spec/requirements/index.ts';
import { defineCase } from '../../case.ts';
import type { NodeRequest } from '../../driver/client/client.ts';
import {
  createTopicByZnode,
  eventualStateZnode,
  readStateZnode,
  untilStateZnode,
} from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker, requestedPartitions } from '../../testkit/peers/fake-zk-broker.ts';
import type { Tree } from '../../wire/tree.ts';

const leader = 901;

export default defineCase({
  id: 'state-machines/altered-isr',
  why: 'A leader changes its ISR often. Clients and followers must not have to start over each time.',
  checks: ['STM-006', 'FEN-002', 'FEN-003'],
  needs: ['zookeeper', 'listen'],
  apis: { AlterPartition: 3 },
  destructive: true,

  async run(context) {
    // The case acts as a leader in ZooKeeper mode, and asks the controller to shrink its ISR. Each wrong
    // epoch is refused and leaves the state znode alone. The right epochs change only the ISR and the
    // partition epoch.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.register(context, leader);
    const { zookeeper } = fake;
    await createTopicByZnode({ client, zookeeper }, topic, [[leader, node]]);
    await fake.untilReceived('LeaderAndIsr', 'CTL-002');
    let before = await untilStateZnode({ client, zookeeper }, topic, 0);
    const topicId = await client.topicId(topic);
    const alter = async (changed: Tree, brokerEpoch = fake.epoch): Promise<unknown> => {
      const partition = {
        partitionIndex: 0,
        leaderEpoch: before.leaderEpoch,
        partitionEpoch: before.partitionEpoch,
        newIsrWithEpochs: [{ brokerId: leader, brokerEpoch: -1n }],
        leaderRecoveryState: 0,
        ...changed,
      };
      const topics = [{ topicId, partitions: [partition] }];
      const body = { brokerId: leader, brokerEpoch, topics };
      const answer = await client.call('AlterPartition', client.version('AlterPartition', 3), body);
      return answer.errorCode || answer.topics[0]?.partitions[0]?.errorCode;
    };

    const refusals: readonly [RequirementId, string, string, () => Tree, bigint?][] = [
      ['FEN-002', 'an old broker epoch', 'STALE_BROKER_EPOCH', () => ({}), fake.epoch - 1n],
      ['FEN-002', 'a later broker epoch', 'STALE_BROKER_EPOCH', () => ({}), fake.epoch + 1n],
      ['FEN-003', 'an old leader epoch', 'FENCED_LEADER_EPOCH', () => ({ leaderEpoch: -1 })],
      ['FEN-003', 'a later leader epoch', 'NOT_CONTROLLER', () => ({ leaderEpoch: before.leaderEpoch + 1 })],
      ['FEN-003', 'an old partition epoch', 'INVALID_UPDATE_VERSION', () => ({ partitionEpoch: -1 })],
      [
        'FEN-003',
        'a later partition epoch',
        'NOT_CONTROLLER',
        () => ({ partitionEpoch: before.partitionEpoch + 1 }),
      ],
    ];
    await context.eachExample(refusals, async ([id, what, name, change, brokerEpoch]) => {
      expect(id, await alter(change(), brokerEpoch), `error code for ${what}`).isError(name);
      const stored = await readStateZnode(zookeeper, topic);
      expect(id, stored, `state after ${what}`, 'cluster-state').equals(before);
      // A request that was accepted has raised the partition epoch, which the next one needs.
      before = stored ?? before;
    });

    expect('STM-006', await alter({}), 'error code with the current epochs').isError('NONE');
    const after = await eventualStateZnode({ client, zookeeper }, topic, 0, ({ isr }) => isr.length === 1);
    expect('STM-006', after, 'state after the change').equals({
      ...before,
      isr: [leader],
      partitionEpoch: before.partitionEpoch + 1,
    });
    const isTold = (requests: readonly NodeRequest[]): boolean =>
      requests.some(
        (request) =>
          request.api === 'UpdateMetadata' && String(requestedPartitions(request)[0]?.isr) === String(leader),
      );
    expect('STM-006', isTold(await fake.eventually(isTold)), 'UpdateMetadata has the new ISR').equals(true);
  },
});

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { jsonOf } from '../../driver/client/zookeeper.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { expectNoEffect, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { createTopicByZnode, readStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { uuidOf } from '../../testkit/peers/fake-broker.ts';
import { FakeZkBroker } from '../../testkit/peers/fake-zk-broker.ts';
import type { Tree } from '../../wire/tree.ts';

const [leader, absent] = [901, 902];

export default defineCase({
  id: 'state-machines/answers-to-a-leader',
  why: 'A leader adopts the partition state in the response, and retries a request that gets no response.',
  checks: ['STM-018', 'STM-019', 'STM-038'],
  needs: ['zookeeper', 'listen'],
  apis: { AlterPartition: 3, AllocateProducerIds: 0 },
  destructive: true,

  async run(context) {
    // The case acts as a broker in ZooKeeper mode, and sends the controller AlterPartition and
    // AllocateProducerIds. Invalid requests change no znode, a repeated ISR change gets the same response,
    // and each block of producer ids follows the last one in ZooKeeper.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.register(context, leader);
    const { zookeeper } = fake;
    await fake.untilReceived('UpdateMetadata', 'MEM-008');
    await createTopicByZnode({ client, zookeeper }, topic, [[leader, node, absent]]);
    const topicId = await client.topicId(topic);
    const sender = { brokerId: leader, brokerEpoch: fake.epoch };
    const alter = async (isr: readonly number[], changed: Tree = {}, id = topicId): Promise<Tree> => {
      const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId, brokerEpoch: -1n }));
      const partitions = [
        {
          partitionIndex: 0,
          leaderEpoch: 0,
          partitionEpoch: 0,
          newIsrWithEpochs,
          leaderRecoveryState: 0,
          ...changed,
        },
      ];
      return (
        onlyPartition(
          (await client.call('AlterPartition', 3, { ...sender, topics: [{ topicId: id, partitions }] }))
            .topics,
        ) ?? {}
      );
    };

    const refusal = (what: string, error: string, ...asked: Parameters<typeof alter>): Refusal => ({
      id: 'STM-018',
      what,
      error,
      send: async () => (await alter(...asked)).errorCode,
    });
    await expectNoEffect(context, async () => await readStateZnode(zookeeper, topic), [
      refusal('an unknown topic', 'UNKNOWN_TOPIC_ID', [leader], {}, uuidOf('no topic')),
      refusal('an unknown partition', 'UNKNOWN_TOPIC_OR_PARTITION', [leader], { partitionIndex: 1 }),
      refusal('a replica that is not live', 'INELIGIBLE_REPLICA', [leader, absent]),
      refusal('the recovery of a recovered partition', 'INVALID_REQUEST', [leader], {
        leaderRecoveryState: 1,
      }),
    ]);
    const state = {
      partitionIndex: 0,
      errorCode: NONE,
      leaderId: leader,
      leaderEpoch: 0,
      isr: [leader],
      leaderRecoveryState: 0,
      partitionEpoch: 1,
    };
    for (const what of ['a change', 'the same request again'])
      expect('STM-018', await alter([leader]), `response to ${what}`).equals(state);

    const allocate = async (changed: Tree = {}): Promise<Tree> =>
      await client.call('AllocateProducerIds', 0, { ...sender, ...changed });
    await expectNoEffect(context, async () => (await zookeeper.get('/latest_producer_id_block'))?.version, [
      {
        id: 'STM-019',
        what: 'an earlier broker epoch',
        error: 'STALE_BROKER_EPOCH',
        send: async () => (await allocate({ brokerEpoch: fake.epoch - 1n })).errorCode,
      },
      {
        id: 'STM-019',
        what: 'an unknown broker',
        error: 'BROKER_ID_NOT_REGISTERED',
        send: async () => (await allocate({ brokerId: absent })).errorCode,
      },
    ]);
    const [first, second] = [await allocate(), await allocate()];
    expect('STM-019', first.producerIdLen, 'length of a block').atLeast(1).orStop();
    expect('STM-019', second.producerIdStart, 'first id of the next block').atLeast(
      (first.producerIdStart as bigint) + BigInt(first.producerIdLen as number),
    );

    const path = '/latest_producer_id_block';
    const block = { version: 1, broker: absent, block_start: '5000000000', block_end: '5000000009' };
    await zookeeper.change({ set: path, data: JSON.stringify(block) });
    const { producerIdStart, producerIdLen } = await allocate();
    expect('STM-038', [producerIdStart, producerIdLen], 'block after that of another broker').equals([
      5_000_000_010n,
      1_000,
    ]);
    expect('STM-038', jsonOf(await zookeeper.get(path)), path).equals({
      version: 1,
      broker: leader,
      block_start: '5000000010',
      block_end: '5000001009',
    });
  },
});

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { eventualIsr, sortedIds } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker, fakeBrokerConfig, uuidOf } from '../../testkit/peers/fake-broker.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'election/altered-partitions',
  why: 'A leader adopts the partition state in the AlterPartition response and bases its next request on it.',
  checks: ['ELE-025', 'ELE-006'],
  controllers: 1,
  config: fakeBrokerConfig,

  async run(context) {
    // A fake leader shrinks and expands the ISRs of two topics, with several partitions in one AlterPartition
    // request. The response must have the new state or the error of each partition.
    const { client, expect, topicName } = context;
    const [leader, follower] = [await FakeBroker.join(context), await FakeBroker.join(context)];
    const [topic, other] = [topicName('a'), topicName('b')];
    const both = [leader.id, follower.id];
    for (const name of [topic, other]) await createOnBrokers(context, name, both);
    const [topicId, otherId] = [await client.topicId(topic), await client.topicId(other)];
    const proposal = (isr: readonly number[], partitionEpoch: number, partitionIndex = 0): Tree => ({
      partitionIndex,
      leaderEpoch: 0,
      partitionEpoch,
      leaderRecoveryState: 0,
      newIsrWithEpochs: isr.map((brokerId) => ({ brokerId, brokerEpoch: -1n })),
    });
    /** Sends pairs of a topic id and a proposal, and returns the response for each, in the same order. */
    const alter = async (...asked: readonly (readonly [string, Tree])[]): Promise<Tree[]> => {
      const topics = asked.map(([id, partition]) => ({ topicId: id, partitions: [partition] }));
      const answer = await leader.call('AlterPartition', {
        brokerId: leader.id,
        brokerEpoch: leader.epoch,
        topics,
      });
      return asked.map(
        ([id]) => asList(asList(answer.topics).find((row) => row.topicId === id)?.partitions)[0] ?? {},
      );
    };
    const expectedState = (isr: readonly number[], partitionEpoch: number): Tree => ({
      partitionIndex: 0,
      errorCode: NONE,
      leaderId: leader.id,
      leaderEpoch: 0,
      isr,
      leaderRecoveryState: 0,
      partitionEpoch,
    });

    const [unknown, missing, shrunk] = await alter(
      [uuidOf('no topic'), proposal([leader.id], 0)],
      [otherId, proposal([leader.id], 0, 1)],
      [topicId, proposal([leader.id], 0)],
    );
    expect('ELE-025', unknown?.errorCode, 'error code for an unknown topic').isError('UNKNOWN_TOPIC_ID');
    expect('ELE-025', missing?.errorCode, 'error code for an unknown partition').isError(
      'UNKNOWN_TOPIC_OR_PARTITION',
    );
    expect('ELE-025', shrunk, 'response for the valid partition in the request')
      .equals(expectedState([leader.id], 1))
      .orStop();
    const [same] = await alter([topicId, proposal([leader.id], 1)]);
    expect('ELE-006', same, 'response for an unchanged ISR')
      .equals(expectedState([leader.id], 1))
      .orStop();

    const changed = await alter([topicId, proposal(both, 1)], [otherId, proposal([leader.id], 0)]);
    expect('ELE-025', changed, 'responses for two partitions').equals([
      expectedState(both, 2),
      expectedState([leader.id], 1),
    ]);
    const shown = [
      (await eventualIsr(client, other, [leader.id])).isr,
      (await eventualIsr(client, topic, both)).isr,
    ];
    expect('ELE-025', shown, 'their ISRs in Metadata', 'cluster-state').equals([
      [leader.id],
      sortedIds(both),
    ]);

    // Version 2 has the ISR without broker epochs.
    const controller = await client.connect(context.cluster.controller);
    const partitions = [
      { partitionIndex: 0, leaderEpoch: 0, partitionEpoch: 1, leaderRecoveryState: 0, newIsr: both },
    ];
    const { topics } = await controller.call('AlterPartition', 2, {
      brokerId: leader.id,
      brokerEpoch: leader.epoch,
      topics: [{ topicId: otherId, partitions }],
    });
    expect('ELE-025', asList(topics)[0]?.partitions, 'response in version 2').equals([
      expectedState(both, 2),
    ]);
  },
});

import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { ControllerConnection, metadataTopic, untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { expectNoEffect, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { fakeBrokerConfig, unusedBrokerId, uuidOf } from '../../testkit/peers/fake-broker.ts';
import { FakeVoter } from '../../testkit/peers/fake-voter.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { parseBatches } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'quorum/observers',
  why: 'An operator adds a controller as a voter when DescribeQuorum shows that it has caught up.',
  checks: ['QUO-075', 'QUO-076'],
  controllers: 1,
  config: fakeBrokerConfig,

  async run(context) {
    // Fetch the metadata log as a fake observer. Invalid requests are refused and leave no trace. After valid
    // ones DescribeQuorum shows the observer's offset, and a time for "caught up" only once it has reached
    // the end.
    const { client, expect } = context;
    const { leader, epoch, highWatermark } = await untilQuorumLeader(context);
    const observer = await FakeVoter.open(context, { id: unusedBrokerId(context), node: leader });
    const controller = await ControllerConnection.open(context, leader);
    const describe = async (): Promise<Tree> => {
      const topics = [{ topicName: metadataTopic, partitions: [{ partitionIndex: 0 }] }];
      return onlyPartition((await controller.call('DescribeQuorum', { topics })).topics) ?? {};
    };
    const row = async (): Promise<Tree> =>
      asList((await describe()).observers).find(({ replicaId }) => replicaId === observer.id) ?? {};
    const position = { currentLeaderEpoch: epoch, lastFetchedEpoch: epoch, fetchOffset: highWatermark };

    const refusal = (what: string, partition: Tree, request: Tree = {}): Refusal => ({
      id: 'QUO-076',
      what: `a Fetch with ${what}`,
      error: 'INVALID_REQUEST',
      send: async () => (await observer.fetch({ ...position, ...partition }, request)).errorCode,
    });
    await expectNoEffect(context, row, [
      refusal('a negative offset', { fetchOffset: -1n }),
      refusal('a negative last epoch', { lastFetchedEpoch: -1 }),
      refusal('a last epoch above that of the leader', { lastFetchedEpoch: epoch + 1 }),
      refusal('a negative wait', {}, { maxWaitMs: -1 }),
      refusal('another partition', { partition: 1 }),
      refusal('another topic', {}, { topicId: uuidOf('another topic') }),
    ]);

    // The log of a replica ends between two batches. For an offset inside a batch Apache Kafka notes the base
    // offset.
    const { partition } = await observer.fetch({ ...position, fetchOffset: highWatermark - 1n });
    const [lastBatch] = parseBatches((partition.records ?? new Uint8Array(0)) as Uint8Array, {
      tolerant: true,
    });
    const fetchOffset = lastBatch?.baseOffset ?? context.untestable('the leader sent no batch of its log');
    const beganMs = await wallClock(client);
    await observer.fetch({ ...position, fetchOffset });
    const behind = await row();
    expect(
      'QUO-075',
      [behind.logEndOffset, behind.lastCaughtUpTimestamp],
      'log end offset and time caught up of an observer that is behind',
      ['other', 'time'],
    ).equals([fetchOffset, -1n]);
    expect('QUO-075', behind.lastFetchTimestamp, 'time of its last Fetch', 'time').atLeast(beganMs);

    const { currentVoters } = await describe();
    const voters = asList(currentVoters);
    expect(
      'QUO-075',
      voters.map(({ replicaId }) => replicaId),
      'voters',
    ).equals([leader]);
    const end = voters[0]?.logEndOffset ?? -1n;
    await client.sleep(10);
    await observer.fetch({ ...position, fetchOffset: end });
    const { logEndOffset, lastCaughtUpTimestamp } = await row();
    expect(
      'QUO-075',
      logEndOffset,
      'log end offset when it has reached the leader log end as of its last Fetch',
    ).equals(end);
    expect('QUO-075', lastCaughtUpTimestamp, 'time caught up', 'time').atLeast(
      behind.lastFetchTimestamp as bigint,
    );
  },
});

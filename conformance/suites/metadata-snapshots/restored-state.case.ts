import { INVALID_UPDATE_VERSION, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { promised } from '../../driver/waits.ts';
import { changeConfigs, describeConfigs, SET, TOPIC } from '../../testkit/admin/configs.ts';
import { errorOfElection } from '../../testkit/admin/elections.ts';
import { absentBroker, nextLeaderEpoch } from '../../testkit/admin/leader-epochs.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { brokersOf } from '../../testkit/cluster/metadata.ts';
import { untilPartition } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker } from '../../testkit/peers/fake-broker.ts';
import { FakeVoter } from '../../testkit/peers/fake-voter.ts';
import type { Tree } from '../../wire/tree.ts';

const mostChanges = 100;

/**
 * Changes the metadata until the latest snapshot of the controller contains all that was committed before.
 */
async function untilInSnapshot(context: CaseContext, filler: string): Promise<void> {
  const { client, untestable } = context;
  const { leader, epoch, highWatermark } = await untilQuorumLeader(context);
  const observer = await FakeVoter.open(context, { id: 99, node: leader });
  for (let change = 0; change < mostChanges; change++) {
    const { snapshotId } = (await observer.fetch({ currentLeaderEpoch: epoch })).partition;
    if ((((snapshotId as Tree | undefined)?.endOffset ?? -1n) as bigint) >= highWatermark) return;
    await changeConfigs(client, [[TOPIC, filler, [['segment.ms', SET, String(1_000_000 + change)]]]]);
  }
  untestable('the controller wrote no snapshot (SNP-006)');
}

/**
 * Leaves a partition that recovers from an unclean election, and one with an eligible leader replica beside
 * the leader `other`. Returns a function that gives the error codes of an AlterPartition that only a
 * recovering leader may send, for several partition epochs.
 */
async function loseBroker(context: CaseContext, other: number): Promise<() => Promise<number[]>> {
  const { client, topicName } = context;
  const [lost, elected] = [await FakeBroker.join(context), await FakeBroker.join(context)];
  const topic = topicName('recovering');
  await createOnBrokers(context, topic, [lost.id, elected.id], undefined, { 'min.insync.replicas': '1' });
  await createOnBrokers(context, topicName('eligible'), [other, lost.id], undefined, {
    'min.insync.replicas': '2',
  });
  for (const broker of [elected, lost]) await broker.heartbeat({ wantFence: true });
  await elected.heartbeat();
  await errorOfElection(client, topic, 'unclean');
  const { leaderEpoch } = await untilPartition(
    client,
    topic,
    ({ leader }) => leader === elected.id,
    promised('ELE-026', 'an unclean election'),
  );
  const topicId = await client.topicId(topic);
  return async () => {
    const broker = await FakeBroker.open(context, elected.id);
    broker.epoch = elected.epoch;
    const codes: number[] = [];
    for (const partitionEpoch of [2, 3])
      codes.push(
        await broker.alterPartition(topicId, { leaderEpoch, partitionEpoch, leaderRecoveryState: 1 }),
      );
    return codes;
  };
}

export default defineCase({
  id: 'metadata-snapshots/restored-state',
  why: 'After a start from a snapshot, a field that the snapshot lacks is lost permanently.',
  checks: ['SNP-010', 'SNP-009'],
  controllers: 1,
  apis: {
    AlterPartitionReassignments: 0,
    ListPartitionReassignments: 0,
    IncrementalAlterConfigs: 0,
    DescribeConfigs: 1,
  },
  needs: ['config', 'restart', 'kill', 'wipe'],
  config: {
    'broker.session.timeout.ms': '600000',
    'metadata.log.max.record.bytes.between.snapshots': '1000',
  },
  optionalConfig: { 'controller.quorum.fetch.snapshot.max.bytes': '500' },
  destructive: true,

  async run(context) {
    // Build up metadata of many kinds with fake brokers, and wait until a snapshot contains it. Restart the
    // controller, and start the real broker with an empty disk. The broker must show the same metadata, and
    // the controller must remember its epochs, reassignments and producer ids.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const [topic, filler] = [topicName(), topicName('filler')];
    const [leader, follower] = [await FakeBroker.join(context), await FakeBroker.join(context)];
    await leader.register('first', { rack: 'west' });
    const absent = await absentBroker(context);
    await createOnBrokers(context, filler, [leader.id]);
    await createOnBrokers(context, topic, [leader.id, follower.id], undefined, { 'retention.ms': '4711' });
    const topicId = await client.topicId(topic);
    const leaderEpoch = await nextLeaderEpoch(context, topic, absent);
    await errorOfReassignment(client, topic, [leader.id, absent]);
    const partitionEpoch = 3; // Two changes for the leader epoch, and the reassignment.
    await leader.alterPartition(topicId, { leaderEpoch, partitionEpoch });
    await untilPartition(client, topic, ({ isr }) => isr.length === 1, promised('ELE-025', 'the new ISR'));
    const allocate = async (broker: FakeBroker): Promise<Tree> =>
      await broker.call('AllocateProducerIds', { brokerId: broker.id, brokerEpoch: broker.epoch });
    const block = await allocate(leader);
    const alterAsRecovering = await loseBroker(context, leader.id);
    const recovering = await alterAsRecovering();
    await untilInSnapshot(context, filler);

    const readMetadata = async (): Promise<unknown> => {
      const { brokers, topics } = await client.call('Metadata', client.version('Metadata', 12), {
        topics: [{ name: topic }],
        allowAutoTopicCreation: false,
      });
      const software = { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' };
      const features = asList((await client.call('ApiVersions', 3, software)).finalizedFeatures);
      const eligible = {
        topics: [{ name: topicName('eligible') }],
        responsePartitionLimit: 10,
        cursor: null,
      };
      return {
        eligible:
          client.versions('DescribeTopicPartitions') &&
          onlyPartition((await client.call('DescribeTopicPartitions', 0, eligible)).topics),
        brokers: brokersOf({ brokers: brokers! }).filter(({ nodeId }) => nodeId !== node),
        topics,
        features: features.map(({ name, maxVersionLevel }) => `${name} ${maxVersionLevel}`).sort(),
        retention: (await describeConfigs(client, TOPIC, topic, ['retention.ms'])).get('retention.ms')?.value,
      };
    };
    const reassignments = async (): Promise<unknown> =>
      (await client.call('ListPartitionReassignments', 0, { timeoutMs: 30_000, topics: null })).topics;
    const [before, reassigned] = [await readMetadata(), await reassignments()];

    await cluster.stop(node, 'clean');
    await cluster.wipe(node);
    await cluster.restart(cluster.controller!, 'kill');
    await cluster.start(node);
    expect('SNP-009', await readMetadata(), 'metadata at a broker that has started without any').equals(
      before,
    );
    expect('SNP-010', await reassignments(), 'reassignments').equals(reassigned);
    expect(
      'SNP-010',
      await alterAsRecovering(),
      'error codes for a leader that is still recovering',
      'error',
    ).equals(recovering);

    const again = await FakeBroker.open(context, leader.id);
    again.epoch = leader.epoch;
    const { errorCode, isFenced } = await again.heartbeat();
    expect('SNP-010', [errorCode, isFenced], 'error code and is_fenced for the previous broker epoch', [
      'error',
    ]).equals([NONE, false]);
    expect(
      'SNP-010',
      (await again.register('first')).brokerEpoch,
      'broker epoch for the previous incarnation id',
      'other',
    ).equals(leader.epoch);
    const codes = [
      await again.alterPartition(topicId, { leaderEpoch, partitionEpoch }),
      await again.alterPartition(topicId, { leaderEpoch, partitionEpoch: partitionEpoch + 1 }),
    ];
    expect(
      'SNP-010',
      codes,
      'error codes of AlterPartition with the last two partition epochs',
      'error',
    ).equals([INVALID_UPDATE_VERSION, NONE]);
    const given = (block.producerIdStart as bigint) + BigInt(Number(block.producerIdLen));
    expect(
      'SNP-010',
      (await allocate(again)).producerIdStart,
      'first id of the next block of producer ids',
    ).atLeast(given);
  },
});

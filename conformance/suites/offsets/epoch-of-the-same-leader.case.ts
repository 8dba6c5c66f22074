import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { endOfEpoch, offsetSpec } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'offsets/epoch-of-the-same-leader',
  why: 'Consumers check their position after every new leader epoch, even one that a reassignment starts without changing the leader.',
  checks: ['OLE-001', 'OLE-003', 'LOF-009'],
  nodes: 2,
  apis: { OffsetForLeaderEpoch: 2, ListOffsets: 4, Metadata: 7, AlterPartitionReassignments: 0 },

  async run({ client, cluster, expect, topicName, untestable }) {
    // Remove a follower by a reassignment, which starts a new epoch under the same leader. The new epoch must
    // be known before it has records, and the former one must end where the new one begins.
    const replicas = cluster.nodes.slice(0, 2);
    const topic = topicName();
    await client.createTopic(topic, { replicas });
    await fillPartition(client, topic, { batches: 1, recordsEach: 2 });
    const placed = await partitionState(client, topic);
    if (placed.replicas.length !== 2) untestable('Metadata does not show the replicas that were assigned');
    const before = await untilInSync(client, topic, replicas);

    await errorOfReassignment(client, topic, [before.leader]);
    // In ZooKeeper mode the leader epoch is bumped again when the removed replica leaves the ISR.
    const { leaderEpoch: current } = await client.within(
      10_000,
      async () => await partitionState(client, topic),
      (state) =>
        state.replicas.length === 1 && state.isr.length === 1 && state.leaderEpoch > before.leaderEpoch,
    );
    if (current <= before.leaderEpoch) untestable('removing a replica does not bump the leader epoch');
    const version = client.version('OffsetForLeaderEpoch', 4);
    const endOf = async (leaderEpoch: number) =>
      await endOfEpoch(client, version, { topic, leaderEpoch, currentLeaderEpoch: current });
    const empty = await client.eventually(
      async () => await endOf(current),
      ({ errorCode }) => errorCode === NONE,
    );
    expect('OLE-003', empty, 'end of the current epoch').equals({
      errorCode: NONE,
      epoch: current,
      endOffset: 2n,
    });
    const latest = await client.listOffset(topic, 0, offsetSpec.latest);
    expect('LOF-009', latest.leaderEpoch, 'leader epoch of the latest offset', 'detail').equals(current);
    await fillPartition(client, topic, { batches: 1, recordsEach: 1 });
    const { leaderEpoch: epoch } = before;
    expect('OLE-001', await endOf(epoch), 'end of the former epoch').equals({
      errorCode: NONE,
      epoch,
      endOffset: 2n,
    });
  },
});

import { defineCase } from '../../case.ts';
import { listedPartitions } from '../../testkit/cluster/internal-topics.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { fetchStableOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import { offsetAt } from '../../testkit/records/list-offsets.ts';

const internal = '__consumer_offsets';
/** So many commits with this metadata exceed the smallest segment that every release allows. */
const commits = 600;
const metadata = 'm'.repeat(4_000);

export default defineCase({
  id: 'committed-offsets/after-cleaning',
  why: 'A deleted group that comes back would make consumers continue at an offset from long ago.',
  checks: ['GOF-013'],
  apis: { ...groupApis, ...offsetApis, DeleteGroups: 0, DescribeGroups: 0, OffsetDelete: 0 },
  needs: ['restart', 'kill'],
  waitsFor: ['compaction'],
  config: {
    'offsets.topic.num.partitions': '1',
    'offsets.topic.segment.bytes': '1048576',
    'log.cleaner.min.cleanable.ratio': '0.01',
  },
  destructive: true,

  async run(context) {
    // Delete a group, commit until __consumer_offsets is compacted, delete one offset, and kill the
    // coordinator. The last commit survives; the deleted group and offset do not return.
    const { client, cluster, expect, topicName } = context;
    const [topic, other] = [topicName('a'), topicName('b')];
    for (const name of [topic, other]) await client.createTopic(name);
    const [kept, deleted] = [await findGroup(context, 'kept'), await findGroup(context, 'deleted')];
    const [member] = await deleted.stable({});
    await member!.storeOffset(topic, 1n);
    await member!.mustLeave();
    await storeOffsets(client, deleted.id, [{ topic, offset: 2n }]);
    const { length } = await listedPartitions(client, internal);
    if (length === 0) context.untestable(`the subject has no topic ${internal}`);
    const groupsNames = [deleted.id];
    await client.call('DeleteGroups', { groupsNames });
    for (let offset = 1; offset <= commits; offset++)
      await storeOffsets(client, kept.id, [{ topic, offset: BigInt(offset), metadata }]);

    const countRecords = async (): Promise<number> => {
      const offset = await offsetAt(client, internal, 0, 'earliest');
      return (await client.fetchAll(internal, 0, offset)).flatMap(({ records }) => records).length;
    };
    const left = await client.within(30_000, countRecords, (count) => count < commits, { intervalMs: 300 });
    if (left >= commits) context.untestable(`the subject has not compacted ${internal}`);

    await storeOffsets(client, kept.id, [{ topic: other, offset: 3n }]);
    const topics = [{ name: other, partitions: [{ partitionIndex: 0 }] }];
    await client.call('OffsetDelete', 0, { groupId: kept.id, topics });
    await cluster.restart(await client.coordinatorOf('group', kept.id), 'kill');
    const last = await fetchStableOffset(client, kept.id, topic);
    expect('GOF-013', last.committedOffset, 'last committed offset').equals(BigInt(commits));
    const none = await fetchStableOffset(client, kept.id, other);
    expect('GOF-013', none.committedOffset, 'deleted offset').equals(-1n);
    const gone = await fetchStableOffset(client, deleted.id, topic);
    expect('GOF-013', gone.committedOffset, 'offset of the deleted group').equals(-1n);
    const { groupState } = await deleted.describe();
    expect('GOF-013', groupState, 'state of the deleted group', 'cluster-state').equals('Dead');
  },
});

import { defineCase } from '../../case.ts';
import { topicConfigValues } from '../../testkit/admin/configs.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { leaderEpochOf } from '../../testkit/records/list-offsets.ts';
import { untilTiered } from '../../testkit/tiered/tier.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { metadataTopic, segmentsInMetadata } from './segment-metadata.ts';

export default defineCase({
  id: 'tiered/metadata-topic',
  why: "Brokers of different products can share a cluster only if they read each other's records about remote segments.",
  checks: ['TIR-048', 'TIR-049'],
  since: '3.9',
  needs: ['remote'],
  apis: { ListOffsets: 9, DeleteRecords: 0, DescribeConfigs: 0 },

  async run(context) {
    // Copy two segments of five records in each of four partitions, delete the first of partition 0, and read
    // __remote_log_metadata. The states of a segment are 0 and 1 for the start and end of its copy, and 2 and
    // 3 for those of its deletion.
    const { client, expect } = context;
    const topic = await TieredTopic.create(context, { partitions: 4 });
    const partitions = [topic, ...[1, 2, 3].map((index) => topic.partition(index))];
    for (const partition of partitions) await partition.write(11);
    for (const partition of partitions) await partition.untilCopied(9n);
    await deleteRecords(client, topic.name, 5n);

    const keys = ['cleanup.policy', 'retention.ms', 'remote.storage.enable'];
    const settings = await topicConfigValues(client, metadataTopic, keys);
    expect('TIR-049', Object.values(settings), keys.join(', ')).equals(['delete', '-1', 'false']);

    const leaderEpoch = await leaderEpochOf(client, topic.name);
    await context.eachRequiredExample(partitions.entries(), async ([index, partition]) => {
      const brokerId = await client.leaderOf(topic.name, index);
      const segment = (start: number, states: readonly number[]): unknown => ({
        startOffset: BigInt(start),
        endOffset: BigInt(start + 4),
        brokerId,
        maxTimestampMs: partition.timestampOf(start + 4),
        segmentSizeInBytes: 5 * topic.batchBytes,
        segmentLeaderEpochs: [{ leaderEpoch, offset: BigInt(start) }],
        states,
      });
      const segments = await untilTiered(
        context,
        async () => await segmentsInMetadata(client, topic.name, index),
        ([oldest]) => index > 0 || oldest === undefined || oldest.states.includes(3),
      );
      const expected = [segment(0, index === 0 ? [0, 1, 2, 3] : [0, 1]), segment(5, [0, 1])];
      expect('TIR-048', segments, `copied segments of partition ${index}`).equals(expected);
    });
  },
});

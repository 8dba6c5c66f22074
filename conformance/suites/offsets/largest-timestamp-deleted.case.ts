import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { versionAt } from '../../testkit/cluster/versions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batchWithTimestamps, offsetSpec } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'offsets/largest-timestamp-deleted',
  why: 'A partition that still has records has a newest one, even after DeleteRecords removed a newer one.',
  checks: ['LOF-005'],
  apis: { ListOffsets: 7, DeleteRecords: 0 },
  axes: { version: ['lowest', 'highest'] },

  async run({ client, expect, axis, topicName }) {
    // Delete the record with the largest timestamp (offset 1), and ask ListOffsets for the largest timestamp.
    // The specification allows the deleted record or the newest remaining one, whose offset is `newestLeft`.
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'message.timestamp.type': 'CreateTime' } });
    const version = versionAt(client, 'ListOffsets', axis.version, 7);
    const now = await wallClock(client);
    const timestamps = [now - 9_000n, now, now - 5_000n, now - 3_000n, now - 4_000n];
    await client.store(topic, 0, batchWithTimestamps(timestamps.slice(0, 3)));
    await client.store(topic, 0, batchWithTimestamps(timestamps.slice(3)));
    for (const [start, newestLeft] of [
      [2n, 3],
      [4n, 4],
    ] as const) {
      await deleteRecords(client, topic, start);
      const { errorCode, offset, timestamp } = await client.listOffset(topic, 0, offsetSpec.largest, {
        version,
      });
      expect(
        'LOF-005.1',
        { errorCode, offset, timestamp },
        `error code, offset and timestamp with the log start at ${start}`,
      ).oneOf(
        [
          { errorCode: NONE, offset: 1n, timestamp: timestamps[1] },
          { errorCode: NONE, offset: BigInt(newestLeft), timestamp: timestamps[newestLeft] },
        ],
        'AMB-LOF-3',
      );
    }
  },
});

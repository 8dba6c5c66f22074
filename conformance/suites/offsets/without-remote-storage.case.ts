import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'offsets/without-remote-storage',
  why: 'Tools use the timestamps −4 and −5 without knowing whether a topic has tiered storage.',
  checks: ['LOF-012'],
  apis: { ListOffsets: 8 },
  axes: { version: { api: 'ListOffsets', from: 8 } },

  async run({ client, expect, axis, topicName }) {
    // Without tiered storage, the earliest local offset (-4) is the earliest offset (-2), and the latest
    // tiered offset (-5) is -1.
    const topic = topicName();
    await client.createTopic(topic);
    const version = Number(axis.version);
    const compare = async (when: string): Promise<void> => {
      const earliest = await client.listOffset(topic, 0, offsetSpec.earliest, { version });
      const local = await client.listOffset(topic, 0, offsetSpec.earliestLocal, { version });
      expect('LOF-012', local.partition, `the response to −4, ${when}, compared with −2`).equals(
        earliest.partition,
      );
      if (version < 9) return;
      const tiered = await client.listOffset(topic, 0, offsetSpec.latestTiered, { version });
      expect('LOF-012', [tiered.errorCode, tiered.offset], 'error code and offset of −5', ['error']).equals([
        NONE,
        -1n,
      ]);
    };
    await compare('with 0 records');
    await fillPartition(client, topic, { batches: 1, recordsEach: 3 });
    await compare('with 3 records');
    if (client.versions('DeleteRecords') && (await deleteRecords(client, topic, 2n)).errorCode === NONE)
      await compare('after DeleteRecords');
  },
});

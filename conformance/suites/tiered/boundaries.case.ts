import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { leaderEpochOf, offsetSpec } from '../../testkit/records/list-offsets.ts';
import { afterTiering, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/boundaries',
  why: 'New followers and operators learn from ListOffsets where each tier begins and ends.',
  checks: ['TIR-029'],
  since: '3.9',
  needs: ['remote'],
  apis: { ListOffsets: 9, IncrementalAlterConfigs: 0, DeleteRecords: 0 },

  async run(context) {
    // Write 23 records, five to a segment, and follow two offsets through copying, local deletion and
    // DeleteRecords: the earliest local one (timestamp −4) and the highest copied one (−5).
    const { client, expect } = context;
    const topic = await TieredTopic.create(context, { tiering: 'keep-local' });
    const expectBoundaries = async (state: string, offsets: readonly bigint[]): Promise<void> => {
      const found = [
        await topic.offset(offsetSpec.earliestLocal),
        await topic.offset(offsetSpec.latestTiered),
      ];
      expect('TIR-029', found, `offsets for −4 and −5 ${state}`).equals(offsets).orStop();
    };
    await expectBoundaries('of an empty partition', [0n, -1n]);
    await topic.write(3);
    await expectBoundaries('before the first copy', [0n, -1n]);
    await topic.write(20);
    await topic.untilOffset(offsetSpec.latestTiered, 19n);
    await expectBoundaries('while the copied segments are local too', [0n, 19n]);

    await topic.evict();
    await topic.untilOffset(offsetSpec.earliestLocal, 20n);
    await expectBoundaries('when they have left the disk', [20n, 19n]);
    const epoch = await leaderEpochOf(client, topic.name);
    await context.eachExample([offsetSpec.earliestLocal, offsetSpec.latestTiered], async (timestamp) => {
      const answer = await topic.listOffset(timestamp);
      expect('TIR-029', answer?.leaderEpoch, `leader epoch for ${timestamp}`).equals(epoch);
    });

    await deleteRecords(client, topic.name, 7n);
    await expectBoundaries('after DeleteRecords to 7', [20n, 19n]);
    await deleteRecords(client, topic.name, 21n);
    await afterTiering(context);
    await expectBoundaries('after DeleteRecords to 21', [21n, 19n]);
  },
});

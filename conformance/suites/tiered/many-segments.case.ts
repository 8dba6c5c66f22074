import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { firstAtOrAfter } from '../../testkit/records/list-offsets.ts';
import { tierBoundaryOf } from '../../testkit/tiered/tier.ts';
import { afterTiering, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

/** The rank in time of each segment of five records. Some of the latest are among the first to be deleted. */
const ranks = [3, 15, 1, 9, 2, 5, 12, 4, 7, 0, 10, 6, 8, 13, 11, 14];
/** Inside a segment the middle record is the latest. */
const secondsOf = (index: number): number => 10 * ranks[Math.floor(index / 5)]! + [1, 0, 4, 2, 3][index % 5]!;

export default defineCase({
  id: 'tiered/many-segments',
  why: 'The list of remote segments loses its oldest entries and gets new ones, and must still be searchable by offset and by time.',
  checks: ['TIR-031', 'TIR-014'],
  since: '3.9',
  needs: ['remote'],
  apis: { ListOffsets: 1, DeleteRecords: 0 },

  async run(context) {
    // Let the log grow and lose its first segments in turn; each step gives its start and end offset. After
    // each step, look up two times for every segment, and read all records.
    const { client, expect } = context;
    const topic = await TieredTopic.create(context);
    const timestampOf = (index: number): bigint => topic.timestampOf(secondsOf(index));
    // Each start is that of a segment, where Apache Kafka does not have its known bug (FAULT-4).
    for (const [start, end] of [
      [0, 53],
      [10, 53],
      [20, 63],
      [35, 63],
      [55, 78],
    ] as const) {
      if (start > 0 && tierBoundaryOf(context) === 'none')
        return context.noteGap(
          'not-offered',
          'the deletion of whole segments, whose boundaries are unknown',
          [],
        );
      const more = end - topic.written().length;
      await topic.write(more, { timestampOf });
      if (more > 0) await topic.untilRemote(BigInt(end - 3));
      if (start > 0) {
        await deleteRecords(client, topic.name, BigInt(start));
        await afterTiering(context);
      }
      const served = Array.from({ length: end }, (_, index) => (index < start ? -1n : timestampOf(index)));
      await context.eachExample(
        ranks.flatMap((rank) => [10 * rank + 1, 10 * rank + 4]),
        async (seconds) => {
          const target = topic.timestampOf(seconds);
          expect(
            'TIR-031',
            await topic.offset(target),
            `offset for second ${seconds} in the log from ${start} to ${end}`,
          )
            .equals(firstAtOrAfter(served, target).offset)
            .orStop();
        },
      );
      (await topic.expectRead('TIR-014', `the records from ${start} on`, BigInt(start))).orStop();
    }
  },
});

import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/large-segments',
  why: 'A broker reads a large object in several ranges, and a batch may be larger than one of them.',
  checks: ['TIR-020', 'TIR-031'],
  since: '3.9',
  needs: ['remote'],
  apis: { Fetch: 4, ListOffsets: 1 },

  async run(context) {
    // Write six large batches of two records, and move the first five to the remote tier. Fetches and lookups
    // by time must find records far inside that segment.
    const { expect } = context;
    const topic = await TieredTopic.create(context, { isLarge: true });
    await topic.write(6, { recordsEach: 2 });
    await topic.untilRemote(10n);
    await independently(
      context,
      () =>
        topic.expectRead('TIR-020', 'the records from inside a batch on, with a limit below its size', 7n, {
          partitionMaxBytes: 1_000,
        }),
      () => topic.expectRead('TIR-020', 'the records from the second batch on', 2n),
    );
    await context.eachExample([3, 9], async (index) => {
      expect(
        'TIR-031',
        await topic.offset(topic.timestampOf(index)),
        `offset for the time of record ${index}`,
      ).equals(BigInt(index));
    });
  },
});

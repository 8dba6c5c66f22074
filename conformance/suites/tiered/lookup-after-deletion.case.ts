import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { tierBoundaryOf } from '../../testkit/tiered/tier.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/lookup-after-deletion',
  why: 'The first remote segment that is late enough may be so only by a deleted record. The search must go on in the next one.',
  checks: ['TIR-031'],
  since: '3.9',
  needs: ['remote'],
  apis: { ListOffsets: 1, DeleteRecords: 0 },

  async run(context) {
    // Segments have five records. The first is the match for the time of record 7 only because of record 1.
    // When that is deleted, the lookup must go on to offset 7 in the second segment.
    const { client, expect, untestable } = context;
    if (tierBoundaryOf(context) === 'none')
      untestable('the subject has no remote segments beside local ones');
    const topic = await TieredTopic.create(context);
    // Record 1 has the time of record 7.
    await topic.write(23, { timestampOf: (index) => topic.timestampOf(index === 1 ? 7 : index) });
    await topic.untilRemote(20n);
    expect('TIR-031', await topic.offset(topic.timestampOf(7)), 'offset before the deletion').equals(1n);

    await deleteRecords(client, topic.name, 3n);
    expect('TIR-031', await topic.offset(topic.timestampOf(7)), 'offset for the time of record 7', {
      key: 'offset',
    }).equals(7n);
  },
});

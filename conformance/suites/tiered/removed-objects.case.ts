import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { afterTiering, createMostlyRemote } from '../../testkit/tiered/tiered-topic.ts';
import { requireSegmentObjects, untilRemovedBelow } from './objects.ts';

export default defineCase({
  id: 'tiered/removed-objects',
  why: 'Objects that no partition needs incur storage costs, and may hold data that had to be deleted.',
  checks: ['TIR-015'],
  since: '3.9',
  needs: ['remote', 'objects'],
  apis: { DeleteRecords: 0, DeleteTopics: 0, ListOffsets: 9 },

  async run(context) {
    // The remote segments begin at offsets 0, 5, 10 and 15. The objects of one must be removed when all its
    // records are deleted and no sooner, and all objects when the topic is deleted.
    const { client, expect } = context;
    const topic = await createMostlyRemote(context);
    await topic.untilCopied(19n);
    await requireSegmentObjects(context, topic);

    await deleteRecords(client, topic.name, 9n);
    await untilRemovedBelow(context, topic, 5n);
    await afterTiering(context);
    const left = await untilRemovedBelow(context, topic, 0n);
    expect('TIR-015', left, 'remote segments after DeleteRecords to 9').equals([5n, 10n, 15n]).orStop();
    await deleteRecords(client, topic.name, 10n);
    expect(
      'TIR-015',
      await untilRemovedBelow(context, topic, 10n),
      'remote segments after DeleteRecords to 10',
    ).equals([10n, 15n]);

    await client.deleteTopic(topic.name);
    expect(
      'TIR-015',
      await untilRemovedBelow(context, topic, 20n),
      'remote segments of the deleted topic',
    ).equals([]);
  },
});

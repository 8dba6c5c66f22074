import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { leaderEpochOf, offsetSpec } from '../../testkit/records/list-offsets.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/pending-upload',
  why: 'A new follower that begins at this offset fetches only what the remote tier lacks.',
  checks: ['TIR-030'],
  since: '4.3',
  needs: ['remote'],
  apis: { ListOffsets: 11, DeleteRecords: 0 },

  async run(context) {
    // ListOffsets for the earliest pending upload must return the first offset that is not copied yet, or the
    // log start offset if that is higher. Segments have five records.
    const { client, expect } = context;
    const topic = await TieredTopic.create(context, { tiering: 'keep-local' });
    const pending = offsetSpec.earliestPendingUpload;
    await topic.write(3);
    expect('TIR-030', await topic.untilOffset(pending, 0n), 'offset before the first copy')
      .equals(0n)
      .orStop();
    await topic.write(20);
    await topic.untilCopied(19n);
    const answer = await topic.listOffset(pending);
    const epoch = await leaderEpochOf(client, topic.name);
    expect(
      'TIR-030',
      [answer?.offset, answer?.leaderEpoch],
      'offset and leader epoch when 19 is copied',
    ).equals([20n, epoch]);
    await deleteRecords(client, topic.name, 21n);
    expect('TIR-030', await topic.offset(pending), 'offset after DeleteRecords to 21').equals(21n);
  },
});

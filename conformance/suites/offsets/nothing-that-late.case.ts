import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batchWithTimestamps } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'offsets/nothing-that-late',
  why: 'A timestamp after the last record is not an error, and the client decides where to start.',
  checks: ['LOF-004'],
  axes: { version: { api: 'ListOffsets', from: 1 } },
  minEvidence: { lookups: 5 },

  async run(context) {
    const { client, expect, axis, evidence, topicName, untestable, canCheck, noteGap } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const version = Number(axis.version);
    const now = await wallClock(client);
    const ask = async (target: bigint, what: string): Promise<void> => {
      await independently(context, async () => {
        const found = await client.listOffset(topic, 0, target, { version });
        expect(
          'LOF-004',
          [found.errorCode, found.offset, found.timestamp],
          `error code, offset and timestamp ${what}`,
          ['error', 'offset', 'detail'],
        ).equals([NONE, -1n, -1n]);
        evidence('lookups');
      });
    };
    await ask(0n, 'for time 0 in an empty log');
    await ask(now, 'for now in an empty log');
    await client.store(topic, 0, batchWithTimestamps([now - 20n, now - 10n]));
    const last = await client.listOffset(topic, 0, now - 10n, { version });
    if (last.offset !== 1n) untestable('the broker does not find the last record by its time (LOF-003)');
    await ask(now - 9n, 'one millisecond after the last record');
    await ask(now + 86_400_000n, 'a day later');
    await ask(9_223_372_036_854_775_807n, 'for the largest possible timestamp');

    if (!canCheck({ DeleteRecords: 0 })) return;
    const { errorCode, lowWatermark } = await deleteRecords(client, topic, 2n);
    if (errorCode !== NONE || lowWatermark !== 2n)
      return noteGap(
        'not-occurred',
        'the lookups in an emptied log, because DeleteRecords did not empty it',
        [],
      );
    await ask(0n, 'for time 0 in a log that DeleteRecords has emptied');
    await ask(now - 10n, 'for the time of a deleted record');
    await ask(now, 'for now in a log that DeleteRecords has emptied');
  },
});

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { ensureInternalTopic, offsetsTopic } from '../../testkit/cluster/offsets-topic.ts';
import { earliestOffset } from '../../testkit/records/retention.ts';

export default defineCase({
  id: 'retention/delete-records-internal',
  why: 'Deleting records of __consumer_offsets would lose the positions of consumers.',
  checks: ['DRC-005', 'DRC-011'],
  axes: { version: { api: 'DeleteRecords' } },
  mayDamage: true,

  async run(context) {
    const { client, expect, axis } = context;
    await ensureInternalTopic(context);
    const before = await earliestOffset(context, offsetsTopic);
    // Offset 0 deletes nothing if the broker wrongly accepts the request.
    const { errorCode, lowWatermark } = await invalidRequest(
      'DRC-005',
      'DeleteRecords',
      deleteRecords(client, offsetsTopic, 0n, { version: Number(axis.version) }),
    );
    expect('DRC-005', errorCode, 'error code for an internal topic', 'error').notEquals(NONE).orStop();
    expect('DRC-011', errorCode, 'error code for an internal topic').isError('INVALID_TOPIC_EXCEPTION');
    expect.undeclared('WIRE-021', lowWatermark, 'low watermark in the same result', 'detail').equals(-1n);
    expect(
      'DRC-005.1',
      await earliestOffset(context, offsetsTopic),
      'earliest offset of the internal topic',
    ).equals(before);
    await client.expectAlive();
  },
});

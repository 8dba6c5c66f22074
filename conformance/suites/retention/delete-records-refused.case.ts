import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { earliestOffset } from '../../testkit/records/retention.ts';

export default defineCase({
  id: 'retention/delete-records-refused',
  why: 'The first records of a compacted log can be the current values of their keys.',
  checks: ['DRC-005', 'DRC-011'],
  axes: { version: { api: 'DeleteRecords' } },
  minEvidence: { refused: 3 },

  async run(context) {
    const { client, expect, evidence, axis, topicName } = context;
    const version = Number(axis.version);
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'cleanup.policy': 'compact' } });
    await client.store(topic, 0, batch(records(3, await wallClock(client))));
    const code = async (name: string, partition: number): Promise<number> => {
      const { errorCode } = await deleteRecords(client, name, 1n, { version, partition });
      evidence('refused');
      return errorCode;
    };
    await independently(context, async () => {
      const ofCompacted = await code(topic, 0);
      if (expect('DRC-005', ofCompacted, 'a compacted topic', 'error').notEquals(NONE).passed)
        expect('DRC-011', ofCompacted, 'a compacted topic').isError('POLICY_VIOLATION');
      expect(
        'DRC-005.1',
        await earliestOffset(context, topic),
        'earliest offset of the compacted topic',
      ).equals(0n);
    });
    const missing = 'UNKNOWN_TOPIC_OR_PARTITION';
    await independently(context, async () => {
      expect('DRC-005.2', await code(topic, 7), 'a partition that does not exist').isError(missing);
    });
    await independently(context, async () => {
      expect('DRC-005.2', await code(topicName('absent'), 0), 'a topic that does not exist').isError(missing);
    });

    const both = topicName('both');
    await client.createTopic(both, { configs: { 'cleanup.policy': 'compact,delete' } });
    await client.store(both, 0, batch(records(3, await wallClock(client))));
    const allowed = await deleteRecords(client, both, 1n, { version });
    expect('DRC-005.1', [allowed.errorCode, allowed.lowWatermark], 'response for compact,delete', [
      'error',
    ]).equals([NONE, 1n]);
    await client.expectAlive();
  },
});

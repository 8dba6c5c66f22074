import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { expectAppended, expectRefused, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'validation/keyless',
  why: 'Compaction could neither keep nor remove a record without a key.',
  checks: ['VAL-001', 'VAL-015'],
  axes: { version: { api: 'Produce', from: 3 } },
  minEvidence: { refused: 1, appended: 1 },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'cleanup.policy': 'compact' } });
    const version = Number(axis.version);
    const sent = records(3, await wallClock(client));
    const keyless = sent.map((record, i) => (i === 1 ? { ...record, key: null } : record));
    await independently(context, async () => {
      const result = await expectRefused(context, 'VAL-001', topic, batch(keyless), {
        what: 'a null key among keys',
        version,
      });
      expect('VAL-015', result.errorCode, 'error code for a null key', { api: 'Produce' }).isError(
        'INVALID_RECORD',
      );
    });
    const tombstone = batch(sent.map((record) => ({ ...record, value: null })));
    await expectAppended(context, 'VAL-001', topic, tombstone, { what: 'tombstones', version });
    await client.expectAlive();
  },
});

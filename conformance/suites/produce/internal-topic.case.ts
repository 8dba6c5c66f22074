import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { ensureInternalTopic, offsetsTopic } from '../../testkit/cluster/offsets-topic.ts';
import { readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'produce/internal-topic',
  why: `An unexpected record in __consumer_offsets can make the coordinator fail when it loads the partition.`,
  checks: ['PRD-015'],
  mayDamage: true,

  async run(context) {
    const { client, expect } = context;
    await ensureInternalTopic(context);
    // A tombstone with an unknown key version, which is harmless if the broker wrongly accepts it.
    const harmless = { key: Uint8Array.of(0x7f, 0xff), value: null, timestamp: await wallClock(client) };
    const bytes = batch([harmless]);
    const before = await readEndOffset(client, offsetsTopic);
    const result = await invalidRequest('PRD-015', 'Produce', client.produce(offsetsTopic, 0, bytes));
    expect('PRD-015', result.errorCode, 'error code').isError('INVALID_TOPIC_EXCEPTION');
    expect('PRD-015', await readEndOffset(client, offsetsTopic), 'log end offset').equals(before);
    await client.expectAlive();
  },
});

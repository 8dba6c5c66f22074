import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { changeConfigs, SET, TOPIC } from '../../testkit/admin/configs.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, type Content, contents, records } from '../../testkit/records/batches.ts';
import {
  afterRetention,
  agedBatchBytes,
  createForRetention,
  dayMs,
  earliestOffset,
  produceAged,
} from '../../testkit/records/retention.ts';

/** A topic whose segment has an expired batch and a young one. Retention begins when both are written. */
async function withOldFirstBatch(context: CaseContext): Promise<string | undefined> {
  const { client, topicName } = context;
  if (!context.canCheck({ IncrementalAlterConfigs: 0 })) return undefined;
  const topic = topicName('two-batches');
  await createForRetention(context, topic, { 'retention.ms': '-1', 'retention.bytes': '-1' });
  const now = await wallClock(client);
  for (const age of [2n * dayMs, 0n]) await client.store(topic, 0, batch(records(1, now - age)));
  const [errorCode] = await changeConfigs(client, [[TOPIC, topic, [['retention.ms', SET, String(dayMs)]]]]);
  return errorCode === NONE ? topic : undefined;
}

export default defineCase({
  id: 'retention/by-age',
  why: 'Segments past retention.ms are deleted, and all APIs show the new log start offset.',
  checks: ['RET-001', 'RET-016'],
  waitsFor: ['retention'],
  minEvidence: { kept: 3 },

  async run(context) {
    // With a retention of one day, write five segments: two expired ones, one with an expired and a new
    // record (offsets 2 and 3), and two young ones. Only the first two may be deleted.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    await createForRetention(context, topic, { 'retention.ms': String(dayMs), 'retention.bytes': '-1' });
    await produceAged(context, topic, [3n * dayMs, 2n * dayMs]);
    // A young record keeps the old one in the same segment.
    const now = await wallClock(client);
    const value = 'x'.repeat(((await agedBatchBytes(context)) * 3) / 8);
    const mixed = [3n * dayMs, 0n].map((age) => ({ key: 'k', value, timestamp: now - age }));
    await client.store(topic, 0, batch(mixed));
    await produceAged(context, topic, [dayMs / 2n, 0n]);
    const before = contents(await client.fetchAll(topic, 0, 2n));
    const twoBatches = await withOldFirstBatch(context);
    await afterRetention(context, 'age');

    const found = await earliestOffset(context, topic);
    // A broker that deletes single records has also removed the old one at offset 2.
    const start = found === 3n ? found : 2n;
    expect('RET-001.1', found, 'earliest offset', 'log-start').equals(start);
    if (found === start) expect('RET-016', found, 'earliest offset', 'log-start').equals(2n);
    const below = await client.fetch(topic, 0, 1n);
    expect('RET-001.2', below.errorCode, 'error code of a fetch below the start').isError(
      'OFFSET_OUT_OF_RANGE',
    );
    const at = await client.fetch(topic, 0, start);
    const base = at.batches[0]?.baseOffset;
    expect('RET-001.2', [at.errorCode, base], 'a fetch at the start', ['error']).equals([
      NONE,
      base === start ? start : 2n,
    ]);
    const remains = ({ offset }: Content): boolean => offset >= start;
    const after = contents(await client.fetchAll(topic, 0, start)).filter(remains);
    expect('RET-001.2', after, 'records from the start on').equals(before.filter(remains));
    if (twoBatches !== undefined)
      expect(
        'RET-001.1',
        await earliestOffset(context, twoBatches),
        'earliest offset with a young batch after an old one',
        'log-start',
      ).atMost(1n);
    evidence('kept', after.length);
  },
});

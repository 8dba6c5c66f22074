import { NONE, OFFSET_OUT_OF_RANGE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { recordRows } from '../../testkit/tiered/rows.ts';
import { tieringPauses } from '../../testkit/tiered/tier.ts';
import { createMostlyRemote, type TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { listObjectKeys, objectsWith } from './objects.ts';

/** A correct broker may answer without records for ever, so a slow one gets only this long. */
const patienceMs = 3_000;

/**
 * Expects that a Fetch at a lost offset does not skip to later records. It may fail, wait, or be served from
 * a cache.
 */
async function expectNoSkip(context: CaseContext, topic: TieredTopic, offset: bigint): Promise<void> {
  const { client, expect } = context;
  const { errorCode, batches } = await client.within(
    patienceMs,
    async () => await client.fetch(topic.name, 0, offset, { maxWaitMs: 0 }),
    (answer) => answer.errorCode !== NONE || answer.batches.length > 0,
    tieringPauses,
  );
  expect('TIR-035', errorCode, `error code of a Fetch at the lost offset ${offset}`, 'error').notEquals(
    OFFSET_OUT_OF_RANGE,
  );
  const rows = recordRows(batches).filter((row) => row.offset >= offset);
  const first = rows[0]?.offset ?? offset;
  expect('TIR-035', first, `first offset of a Fetch at the lost offset ${offset}`, {
    compares: 'records',
    key: 'first-offset',
  }).equals(offset);
  expect('TIR-035', rows, `records from offset ${first} on`, 'records').equals(
    topic.written(first).slice(0, rows.length),
  );
}

export default defineCase({
  id: 'tiered/shortened-object',
  why: 'The end of a shortened object looks like a gap that compaction has left.',
  checks: ['TIR-035'],
  since: '3.9',
  needs: ['remote', 'objects'],
  apis: { Fetch: 4 },
  destructive: true,

  async run(context) {
    // Cut off a remote object at record 12, and then another at record 7, and fetch the lost offsets. The
    // broker must not continue with the next segment.
    const { remote } = context.cluster;
    const older = await listObjectKeys(context);
    const topic = await createMostlyRemote(context);
    // The number of bytes in a batch before the label with which the value of its record begins.
    const beforeLabel = Buffer.from(topic.nextBatch()).indexOf(topic.labelOf(23));

    // In the middle of a batch, and between two batches if the object has Kafka's format.
    for (const [index, earlier] of [
      [12, 0],
      [7, beforeLabel],
    ] as const) {
      const objects = await objectsWith(context, topic, index, older);
      for (const { key, bytes, position } of objects)
        await remote.write(key, bytes.subarray(0, Math.max(0, position - earlier)));
      await context.eachExample([index, index + 2], (lost) => expectNoSkip(context, topic, BigInt(lost)));
      for (const { key, bytes } of objects) await remote.write(key, bytes);
    }
  },
});

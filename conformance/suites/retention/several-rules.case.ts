import { errorText } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { sizedBatch } from '../../testkit/records/batches.ts';
import {
  afterRetention,
  agedBatchBytes,
  createForRetention,
  dayMs,
  earliestOffset,
  produceAged,
} from '../../testkit/records/retention.ts';

const old = 2n * dayMs;

/** A log with one record in each segment, under a retention of one day and a size limit. */
interface Scenario {
  readonly requirement: 'RET-001' | 'RET-002';
  /** The age of each segment. */
  readonly agesMs: readonly bigint[];
  /** retention.bytes, in segments. */
  readonly segments: number;
  /** The size of a further segment before these, in segments. */
  readonly firstSize?: number;
  /** The offset of a DeleteRecords request. */
  readonly deletedBelow?: bigint;
  /** The expected log start offset after retention. */
  readonly start: bigint;
}

const scenarios: Readonly<Record<string, Scenario>> = {
  'size-then-age': { requirement: 'RET-001', agesMs: [0n, old, old, 0n, 0n], segments: 4, start: 3n },
  'age-beyond-size': { requirement: 'RET-001', agesMs: [old, old, old, 0n], segments: 3, start: 3n },
  'size-beyond-age': { requirement: 'RET-002', agesMs: [old, 0n, 0n, 0n, 0n], segments: 2, start: 3n },
  'start-then-age': {
    requirement: 'RET-001',
    agesMs: [0n, old, old, 0n],
    segments: 9,
    deletedBelow: 1n,
    start: 3n,
  },
  'start-then-size': {
    requirement: 'RET-002',
    agesMs: [0n, 0n, 0n, 0n, 0n, 0n],
    segments: 3,
    deletedBelow: 2n,
    start: 3n,
  },
  'start-beyond-size': {
    requirement: 'RET-002',
    agesMs: [0n, 0n, 0n, 0n, 0n],
    segments: 4,
    deletedBelow: 2n,
    start: 2n,
  },
  // The first segment is too large for retention by size, so no retention check can remove it before
  // DeleteRecords.
  'start-of-large-segment': {
    requirement: 'RET-002',
    firstSize: 1.45,
    agesMs: [0n, 0n, 0n],
    segments: 3.75,
    deletedBelow: 1n,
    start: 1n,
  },
};

export default defineCase({
  id: 'retention/several-rules',
  why: 'A segment that one rule deletes must not count toward retention.bytes or block the deletion of later expired segments.',
  checks: ['RET-001', 'RET-002'],
  apis: { DeleteRecords: 0 },
  waitsFor: ['retention'],

  async run(context) {
    const { client, expect, topicName, untestable } = context;
    const batchBytes = await agedBatchBytes(context);
    for (const [name, { agesMs, segments, firstSize, deletedBelow }] of Object.entries(scenarios)) {
      const topic = topicName(name);
      // Half a segment less, so that the result does not depend on how a broker counts bytes.
      const bytes = (segments - 0.5) * batchBytes;
      await createForRetention(context, topic, {
        'retention.ms': String(dayMs),
        'retention.bytes': String(bytes),
      });
      if (firstSize)
        await client.store(topic, 0, sizedBatch(Math.round(firstSize * batchBytes), await wallClock(client)));
      await produceAged(context, topic, agesMs);
      if (deletedBelow === undefined) continue;
      const { errorCode } = await deleteRecords(client, topic, deletedBelow);
      if (errorCode !== NONE && (await earliestOffset(context, topic)) < deletedBelow)
        untestable(`DeleteRecords returned ${errorText(errorCode)}`);
    }
    await afterRetention(context);
    await context.eachExample(Object.entries(scenarios), async ([name, { requirement, start }]) => {
      // The order of the rules is free, so a broker may need one check for each.
      if ((await earliestOffset(context, topicName(name))) < start) await afterRetention(context);
      const found = await client.eventually(
        async () => await earliestOffset(context, topicName(name)),
        (offset) => offset >= start,
      );
      expect(requirement, found, `earliest offset of ${name}`, 'log-start').equals(start);
    });
  },
});

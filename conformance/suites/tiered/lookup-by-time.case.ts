import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { numberRange } from '../../testkit/cluster/number-range.ts';
import { firstAtOrAfter } from '../../testkit/records/list-offsets.ts';
import { tieringLimits } from '../../testkit/tiered/tier.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

/**
 * Seconds after the first record: they rise, apart from some that are early and some that are late, also
 * across batches and segments.
 */
const secondsOf = (index: number): bigint => BigInt(10 * index + [0, 25, -12, 3, -7, 0, 70][index % 7]!);

export default defineCase({
  id: 'tiered/lookup-by-time',
  why: 'A consumer that seeks to a time must get the same offset as from a log that is all local.',
  checks: ['TIR-031'],
  since: '3.9',
  needs: ['remote'],
  apis: { ListOffsets: 1, DeleteRecords: 0 },

  async run(context) {
    // Write 46 records whose timestamps are partly out of order, and move 40 to the remote tier. Each lookup
    // must return the first record at or after its time, also after DeleteRecords and in compressed batches.
    const { client, expect } = context;
    const topic = await TieredTopic.create(context);
    const timestamps = Array.from(
      { length: 46 },
      (_, index) => topic.timestampOf(0) + 1_000n * secondsOf(index),
    );
    await topic.write(23, { recordsEach: 2, timestampOf: (index) => timestamps[index]! });
    await topic.untilRemote(40n);

    const expectLookups = async (targets: readonly bigint[], start: number): Promise<void> => {
      const served = timestamps.map((timestamp, index) => (index < start ? -1n : timestamp));
      await context.eachExample(new Set(targets), async (target) => {
        const { errorCode, offset, timestamp } = (await topic.listOffset(target)) ?? {};
        const at = `result for ${target - timestamps[0]!} ms after the first record, with the log start offset ${start}`;
        expect('TIR-031', { errorCode, offset, timestamp }, at)
          .equals({ errorCode: NONE, ...firstAtOrAfter(served, target) })
          .orStop();
      });
    };
    await expectLookups([0n, ...timestamps.flatMap((timestamp) => [timestamp, timestamp + 1n])], 0);
    await expectLookups([2n ** 53n, 2n ** 63n - 1n], 0);
    await deleteRecords(client, topic.name, 15n); // Inside a batch.
    // Apache Kafka finds no record while the first local segment is below the log start offset.
    await client.waitFor(
      promised('TIR-031', 'a record for the time 0 after DeleteRecords'),
      () => topic.offset(0n),
      (offset) => offset !== -1n,
      tieringLimits(context),
    );
    await expectLookups([0n, timestamps[12]!, timestamps[14]!, timestamps[15]!, timestamps[20]!], 15);

    const compressed = await TieredTopic.create(context, { suffix: 'compressed' });
    // Three records have each time, also across batches and segments.
    const timestampOf = (index: number): bigint => compressed.timestampOf(Math.floor(index / 3));
    await compressed.write(18, { recordsEach: 2, timestampOf, spec: { codec: 'gzip' } });
    await compressed.untilRemote(20n);
    await context.eachExample(numberRange(0, 24, 3), async (index) => {
      expect(
        'TIR-031',
        await compressed.offset(timestampOf(index)),
        `offset for the time of the compressed record ${index}`,
      ).equals(BigInt(index));
    });
  },
});

import { defineCase } from '../../case.ts';
import { TxnWriter } from '../../testkit/producers/writers.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { expectRows } from '../../testkit/tiered/rows.ts';
import { tierBoundaryOf } from '../../testkit/tiered/tier.ts';
import { afterTiering, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/open-transaction',
  why: 'The records of an open transaction stay on the disk, however short the local retention is.',
  checks: ['TIR-007', 'TIR-008', 'TIR-021'],
  since: '3.9',
  needs: ['remote'],
  apis: { InitProducerId: 0 },
  // The last offset of a segment, and the first of the next.
  axes: { firstOffset: [9, 10] },

  async run(context) {
    // Leave a transaction open at offset 9 or 10, and write more segments of five records. Only the segments
    // that end before it may be copied, until it is committed.
    const { expect, axis } = context;
    const firstOffset = Number(axis.firstOffset);
    const topic = await TieredTopic.create(context);
    const writer = await TxnWriter.open(context, topic.name, 'open');
    await topic.write(firstOffset);
    const open = await writer.add(1, topic.batchBytes - 100);
    await topic.write(13);
    await afterTiering(context);

    const stable = firstOffset === 9 ? 4n : 9n;
    if (tierBoundaryOf(context) === 'visible') await topic.untilOffset(offsetSpec.latestTiered, stable);
    expect('TIR-007', await topic.offset(offsetSpec.latestTiered), 'highest copied offset').equals(stable);
    const others = (await topic.read()).filter(({ offset }) => offset !== open);
    expectRows(
      context,
      'TIR-008',
      'the records while the transaction is open',
      others,
      topic.written(),
    ).orStop();

    const { lastStableOffset } = await topic.fetch(0n, { isolationLevel: 1 });
    expect('TIR-021.1', lastStableOffset, 'last stable offset of a Fetch at offset 0').equals(open);
    await writer.end(true);
    if (tierBoundaryOf(context) === 'visible')
      expect(
        'TIR-007',
        await topic.untilOffset(offsetSpec.latestTiered, 19n),
        'highest copied offset afterwards',
      ).equals(19n);
  },
});

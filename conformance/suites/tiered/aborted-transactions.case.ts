import { defineCase } from '../../case.ts';
import { numberRange } from '../../testkit/cluster/number-range.ts';
import { TxnWriter } from '../../testkit/producers/writers.ts';
import { readEndOffset } from '../../testkit/records/appends.ts';
import { isCommitted } from '../../testkit/records/read-committed.ts';
import { recordRows } from '../../testkit/tiered/rows.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'tiered/aborted-transactions',
  why: 'The marker that aborts a remote record may be in any later segment, in either tier.',
  checks: ['TIR-026', 'TIR-020'],
  since: '3.9',
  needs: ['remote'],
  apis: { Fetch: 4, InitProducerId: 0 },

  async run(context) {
    // Abort transactions with their markers at different distances, and move their records to the remote
    // tier. From every offset, a read_committed Fetch must list the aborted transactions that a consumer
    // needs to drop exactly these records. `end(false)` aborts.
    const { client, expect } = context;
    const topic = await TieredTopic.create(context);
    const [one, other] = [
      await TxnWriter.open(context, topic.name, 'one'),
      await TxnWriter.open(context, topic.name, 'other'),
    ];
    const aborted: bigint[] = [];

    await topic.write(1);
    aborted.push(await one.add());
    await one.end(false); // In the same segment.
    await topic.write(4);
    aborted.push(await one.add());
    await other.add();
    await topic.write(6);
    await other.end(true);
    aborted.push(await one.add());
    await topic.write(11);
    await one.end(false); // In a later remote segment, after one without a marker.
    await one.add();
    await one.end(true);
    aborted.push(await other.add());
    await topic.write(11);
    await other.end(false); // In the local segment.
    const end = await readEndOffset(client, topic.name);
    await topic.untilRemote(aborted.at(-1)! + 6n);

    await context.eachExample(numberRange(0n, end), async (offset) => {
      const { errorCode, batches, partition } = await topic.fetch(offset, { isolationLevel: 1 });
      expect('TIR-026.1', errorCode, `error code at offset ${offset}`).isError('NONE').orStop();
      expect('TIR-020.1', batches.length, `number of batches at offset ${offset}`).atLeast(1).orStop();
      const delivered = batches.filter(isCommitted((partition.abortedTransactions ?? []) as readonly Tree[]));
      const committed = recordRows(batches).filter((row) => !aborted.includes(row.offset));
      expect(
        'TIR-026',
        recordRows(delivered),
        `records that a consumer delivers from offset ${offset} on`,
        'records',
      )
        .equals(committed)
        .orStop();
    });
  },
});

import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { endsOnceStable, TxnWriter } from '../../testkit/producers/writers.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batchWithTimestamps, offsetSpec } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'markers/lookups',
  why: 'A READ_COMMITTED consumer that seeks by time must not skip records that are committed later.',
  checks: ['MARK-005'],
  apis: { ...transactionApis, ListOffsets: 2 },
  axes: { version: { api: 'ListOffsets', from: 2 } },
  minEvidence: { lookups: 8 },

  async run(context) {
    // Store two plain records, and then two in an open transaction. At isolation level 1 (read_committed),
    // ListOffsets must not find the transaction's records until it commits; at level 0 it finds them.
    const { client, expect, axis, evidence, topicName } = context;
    const topic = topicName();
    const version = Number(axis.version);
    await client.createTopic(topic);
    const now = (await wallClock(client)) - 60_000n;
    await client.store(topic, 0, batchWithTimestamps([now, now + 10n]));
    const txn = await TxnWriter.open(context, topic, 'producer');
    const first = await txn.add(2);
    const ask = async (
      timestamp: bigint,
      isolationLevel: number,
      offset: bigint,
      what: string,
    ): Promise<void> => {
      await independently(context, async () => {
        const found = await client.listOffset(topic, 0, timestamp, { version, isolationLevel });
        expect('MARK-005', found.errorCode, `error code, ${what}`).isError('NONE');
        expect('MARK-005', found.offset, `offset, ${what}`).equals(offset);
        if (offset < 0n) expect('MARK-005.1', found.timestamp, `timestamp, ${what}`, 'detail').equals(-1n);
        evidence('lookups');
      });
    };
    const hasLargest = version >= 7;
    await ask(now + 1n, 1, 1n, 'a time before the transaction, level 1');
    await ask(now + 11n, 0, first, 'a time of the open transaction, level 0');
    await ask(now + 11n, 1, -1n, 'a time of the open transaction, level 1');
    if (hasLargest)
      await ask(offsetSpec.largest, 1, -1n, 'the largest time, which lies in the transaction, level 1');
    if (hasLargest) await ask(offsetSpec.largest, 0, first + 1n, 'the largest time, level 0');
    await ask(offsetSpec.latest, 1, first, 'latest, level 1');
    await ask(offsetSpec.latest, 0, first + 2n, 'latest, level 0');
    const end = (await txn.end(true)).baseOffset + 1n;
    await endsOnceStable(context, topic, end);
    await ask(now + 11n, 1, first, 'a time of the transaction once it is committed, level 1');
    await ask(offsetSpec.latest, 1, end, 'latest once it is committed, level 1');
    await ask(now + 86_400_000n, 1, -1n, 'a time that no record has, level 1');
  },
});

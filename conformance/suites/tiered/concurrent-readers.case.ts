import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { expectRows } from '../../testkit/tiered/rows.ts';
import { createMostlyRemote, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { expectCommitted, writeTransactions } from './transactions.ts';

export default defineCase({
  id: 'tiered/concurrent-readers',
  why: 'A broker that shares a remote read between consumers must give each its own partition, offset and isolation level.',
  checks: ['TIR-020', 'TIR-026'],
  since: '3.9',
  needs: ['remote'],
  apis: { Fetch: 4, InitProducerId: 0 },

  async run(context) {
    // Nine consumers read remote records at once. For each of three offsets and size limits, one reads a
    // topic with transactions uncommitted, one reads it committed, and one reads another topic.
    const { client } = context;
    const topic = await TieredTopic.create(context);
    const transactions = await writeTransactions(context, topic, 'writer');
    const other = await createMostlyRemote(context, { suffix: 'other' });
    await topic.untilRemote(transactions.end);

    const readers: (() => Promise<unknown>)[] = [];
    for (const [from, partitionMaxBytes] of [
      [0n, 1],
      [0n, 100 * topic.batchBytes],
      [2n, 2 * topic.batchBytes],
    ] as const) {
      const what = `with partition_max_bytes ${partitionMaxBytes}`;
      const optionsFor = async ({ name }: TieredTopic): Promise<Parameters<TieredTopic['fetch']>[1]> => ({
        partitionMaxBytes,
        connection: await client.connect(await client.leaderOf(name)),
      });
      const [uncommitted, committed, ofOther] = [
        await optionsFor(topic),
        await optionsFor(topic),
        await optionsFor(other),
      ];
      const written = topic.written(from);
      readers.push(
        async () => {
          const rows = await topic.read(from, uncommitted);
          const plain = rows.filter((row) => written.some(({ offset }) => offset === row.offset));
          expectRows(
            context,
            'TIR-020',
            `the records outside transactions from ${from} on, ${what}`,
            plain,
            written,
          );
        },
        async () => await expectCommitted(context, topic, transactions, from, what, committed),
        async () =>
          await other.expectRead(
            'TIR-020',
            `the records of another topic from ${from} on, ${what}`,
            from,
            ofOther,
          ),
      );
    }
    await Promise.all(readers.map((read) => independently(context, read)));
  },
});

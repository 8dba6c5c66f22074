import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { describeTransaction } from '../../testkit/producers/describe-transactions.ts';
import type { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'transactions/questions-of-brokers',
  why: 'The leader of a partition verifies the batches of many producers with the coordinator at once.',
  checks: ['TXN-037'],
  since: '3.6',
  apis: { ...transactionApis, AddPartitionsToTxn: 4, DescribeTransactions: 0 },

  async run(context) {
    // Send AddPartitionsToTxn as a broker does, for two transactions and two partitions at once. `asking` has
    // added only partition 0 and uses verify_only, which must add nothing. `adding` must get both.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { partitions: 2 });
    const [asking, adding] = [
      await openProducer(context, { name: 'asking' }),
      await openProducer(context, { name: 'adding' }),
    ];
    await asking.add(topic, 0);
    const entry = (
      { transactionalId, producerId, producerEpoch }: TransactionalProducer,
      verifyOnly: boolean,
    ): Tree => ({
      transactionalId,
      producerId,
      producerEpoch,
      verifyOnly,
      topics: [{ name: topic, partitions: [0, 1] }],
    });
    const transactions = [entry(asking, true), entry(adding, false)];
    /** Each coordinator gets both entries, and answers for its own. */
    const codesOf = async ({ connection, transactionalId }: TransactionalProducer): Promise<unknown[]> => {
      const answer = await connection.call('AddPartitionsToTxn', {
        transactions,
      });
      const result = asList(answer.resultsByTransaction).find(
        (row) => row.transactionalId === transactionalId,
      );
      const rows = asList(asList(result?.topicResults)[0]?.resultsByPartition);
      return [0, 1].map(
        (partition) => rows.find(({ partitionIndex }) => partitionIndex === partition)?.partitionErrorCode,
      );
    };

    const add = async (): Promise<void> => {
      expect('TXN-037', await codesOf(adding), 'error codes without verify_only', 'error').equals([0, 0]);
    };
    const verify = async (): Promise<void> => {
      const [added, missing] = await codesOf(asking);
      expect('TXN-037', added, 'error code for a partition of the transaction').isError('NONE');
      expect('TXN-037', missing, 'error code for another partition').isOneOfErrors(
        ['INVALID_TXN_STATE', 'TRANSACTION_ABORTABLE'],
        'AMB-TXN-2',
      );
    };
    await context.eachRequiredExample([add, verify], (step) => step());

    await context.eachRequiredExample(
      [
        [asking, [`${topic}-0`]],
        [adding, [`${topic}-0`, `${topic}-1`]],
      ] as const,
      async ([producer, wanted]) => {
        expect(
          'TXN-037',
          (await describeTransaction(client, producer.transactionalId)).partitions,
          'partitions afterwards',
        ).equals(wanted);
        await producer.finish(false);
      },
    );
  },
});

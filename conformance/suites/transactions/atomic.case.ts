import { defineCase } from '../../case.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

const partitions = [0, 1, 2] as const;

export default defineCase({
  id: 'transactions/atomic',
  why: 'A transfer between two accounts is two records. No consumer may see one without the other.',
  checks: ['TXN-005', 'TXN-006'],
  apis: transactionApis,

  async run(context) {
    // Commit, abort and commit a transaction over three partitions. A repeated EndTxn succeeds, at first
    // perhaps after CONCURRENT_TRANSACTIONS (51), and the opposite result is refused. Each partition must
    // have the same committed records and markers: type 1 is a commit, and 0 an abort.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { partitions: partitions.length, mayHaveMore: true });
    const producer = await openProducer(context);
    const empty = await producer.tryEnd(true);
    expect('TXN-006', empty.errorCode, 'error code of a commit without a transaction').isError(
      'INVALID_TXN_STATE',
    );

    for (const [value, isCommitted] of [
      ['a', true],
      ['b', false],
      ['c', true],
    ] as const) {
      await producer.add(topic, ...partitions);
      for (const partition of partitions) await producer.write(topic, value, { partition });
      await producer.end(isCommitted);
      const repeated = new Set<number>();
      await client.eventually(
        async () => {
          const { errorCode } = await producer.tryEnd(isCommitted);
          repeated.add(errorCode);
          return errorCode;
        },
        (code) => code === 0,
      );
      const others = [...repeated].filter((code) => code !== 0 && code !== 51);
      expect(
        'TXN-006.1',
        others,
        'retried EndTxn: errors other than CONCURRENT_TRANSACTIONS',
        'error',
      ).equals([]);
      expect('TXN-006.1', repeated.has(0), 'whether the retried EndTxn eventually succeeded').equals(true);
      const opposite = await producer.tryEnd(!isCommitted);
      expect('TXN-006', opposite.errorCode, 'error code of EndTxn with the other result').isError(
        'INVALID_TXN_STATE',
      );
    }
    await context.eachRequiredExample(partitions, async (partition) => {
      const values = await committedValues(client, topic, 2, partition);
      expect('TXN-005.2', values, `committed records of partition ${partition}`, 'records').equals([
        'a0',
        'c0',
      ]);
      const batches = await client.fetchAll(topic, partition);
      const markers = batches.filter(({ control }) => control).map(({ records }) => records[0]!.key![3]);
      expect('TXN-005.1', markers, `types of the markers in partition ${partition}`, 'records').equals([
        1, 0, 1,
      ]);
    });

    await producer.init();
    const { errorCode } = await producer.tryEnd(true);
    expect('TXN-006', errorCode, 'error code of a commit right after the next InitProducerId').isError(
      'INVALID_TXN_STATE',
    );
  },
});

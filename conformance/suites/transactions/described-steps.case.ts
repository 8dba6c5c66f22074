import { defineCase } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import { untilSucceeded } from '../../testkit/cluster/retries.ts';
import { describeTransaction } from '../../testkit/producers/describe-transactions.ts';
import { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';

/** Lets the clock of the coordinator go on between two steps. */
const pauseMs = 50;

export default defineCase({
  id: 'transactions/described-steps',
  why: 'An operator decides from the description whether a transaction hangs.',
  checks: ['TXN-017', 'TXN-047'],
  since: '3.0',
  apis: { ...transactionApis, DescribeTransactions: 0 },

  async run(context) {
    // Check DescribeTransactions after each step of a committed and an aborted transaction. The start time is
    // set by the first partition of each, and stays until the next transaction.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { partitions: 3 });
    let timeoutMs = 120_000;
    let producer = await openProducer(context, { timeoutMs });
    const { transactionalId, connection } = producer;
    /** Checks the description, with the partitions if a transaction is open, and returns its start time. */
    const startAfter = async (step: string, state: string, ...partitions: number[]): Promise<bigint> => {
      const row = await client.eventually(
        async () => await describeTransaction(client, transactionalId),
        ({ transactionState }) => !String(transactionState).startsWith('Prepare'),
      );
      expect(
        'TXN-017.1',
        {
          transactionState: row.transactionState,
          producerId: row.producerId,
          producerEpoch: row.producerEpoch,
          transactionTimeoutMs: row.transactionTimeoutMs,
        },
        `state, producer id, epoch and timeout after ${step}`,
      ).equals({
        transactionState: state,
        producerId: producer.producerId,
        producerEpoch: producer.producerEpoch,
        transactionTimeoutMs: timeoutMs,
      });
      if (state === 'Ongoing')
        expect('TXN-017.1', row.partitions, `partitions after ${step}`).equals(
          partitions.map((partition) => `${topic}-${partition}`),
        );
      await client.sleep(pauseMs);
      return row.transactionStartTimeMs as bigint;
    };

    let startMs = await startAfter('InitProducerId', 'Empty');
    expect('TXN-047', startMs, 'start time before the first transaction').equals(-1n);
    for (const [first, second, state] of [
      [0, 1, 'CompleteCommit'],
      [1, 2, 'CompleteAbort'],
    ] as const) {
      const beforeMs = startMs;
      await producer.add(topic, first);
      startMs = await startAfter('the first partition', 'Ongoing', first);
      expect('TXN-047', startMs, 'start time of a new transaction').atLeast(beforeMs + 1n);
      await producer.add(topic, second);
      expect(
        'TXN-047',
        await startAfter('the second partition', 'Ongoing', first, second),
        'start time after the second partition',
      ).equals(startMs);
      await producer.finish(state === 'CompleteCommit');
      expect('TXN-047', await startAfter('EndTxn', state), 'start time after EndTxn').equals(startMs);
    }

    timeoutMs = 90_000;
    producer = new TransactionalProducer(client, transactionalId, { connection, timeoutMs });
    await producer.init();
    await startAfter('InitProducerId with another timeout', 'Empty');

    if ((client.versions('EndTxn')?.max ?? 0) < 5 || !(await hasRaisedEpochs(client))) return;
    producer.take(await untilSucceeded(client, 'EndTxn', async () => await producer.tryEnd(false, 5)));
    const { transactionStartTimeMs } = await describeTransaction(client, transactionalId);
    expect('TXN-047', transactionStartTimeMs, 'start time after an abort without partitions', 'time').atLeast(
      startMs + 1n,
    );
  },
});

async function hasRaisedEpochs(client: Client): Promise<boolean> {
  const software = { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' };
  const { finalizedFeatures } = await client.call('ApiVersions', 3, software);
  return asList(finalizedFeatures).some(
    ({ name, maxVersionLevel }) => name === 'transaction.version' && Number(maxVersionLevel) >= 2,
  );
}

import { errorRow } from '../../../spec/protocol/errors.ts';
import { defineCase } from '../../case.ts';
import { transactionErrors } from '../../driver/client/retriable-errors.ts';
import { raiseTransactionVersion } from '../../testkit/admin/features.ts';
import { untilSucceeded } from '../../testkit/cluster/retries.ts';
import type { Initialized, TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

const endVersion = 5;
const produceVersion = 12;

const isFinal = ({ errorCode }: { readonly errorCode: number }): boolean =>
  !transactionErrors.has(errorCode) && errorRow(errorCode)?.retriable !== true;

export default defineCase({
  id: 'transactions/raised-epochs',
  why: 'A request of a completed transaction that was delayed in the network must not affect the next one.',
  checks: ['TXN-015', 'TXN-016'],
  needs: ['config', 'restart'],
  since: '4.0',
  apis: { ...transactionApis, EndTxn: endVersion, Produce: produceVersion, UpdateFeatures: 1 },
  // The feature stays raised, so no other case may share the cluster.
  destructive: true,
  minEvidence: { ended: 3 },

  async run(context) {
    // Under transaction version 2, Produce adds its partition itself, and each EndTxn raises the epoch. A
    // retry of EndTxn gets the same response, once CONCURRENT_TRANSACTIONS (51) has passed. A Produce with
    // the ended epoch is refused.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { partitions: 2 });
    await raiseTransactionVersion(client);
    const producer = await openProducer(context);
    const end = async (one: TransactionalProducer, committed: boolean): Promise<Initialized> =>
      await untilSucceeded(client, 'EndTxn', async () => await one.tryEnd(committed, endVersion));
    for (const [value, committed] of [
      ['a', true],
      ['b', false],
      ['c', true],
    ] as const) {
      for (const partition of [0, 1]) {
        const options = { partition, version: produceVersion };
        const written = await client.eventually(
          async () => await producer.tryWrite(topic, value, options),
          isFinal,
        );
        expect('TXN-016.1', written.errorCode, 'error code of Produce without AddPartitionsToTxn')
          .isError('NONE')
          .orStop();
      }
      const { producerId, producerEpoch } = producer;
      const next = { errorCode: 0, producerId, producerEpoch: producerEpoch + 1 };
      expect('TXN-015', await end(producer, committed), 'response to EndTxn').equals(next);
      const again = await client.eventually(
        async () => await producer.tryEnd(committed, endVersion),
        ({ errorCode }) => errorCode !== 51,
      );
      expect('TXN-015', again, 'response to the same request again').equals(next);
      evidence('ended');
      producer.take(next);
    }
    const empty = await client.eventually(async () => await producer.tryEnd(false, endVersion), isFinal);
    expect('TXN-015.3', empty.errorCode, 'error code of an abort without a transaction')
      .isError('NONE')
      .orStop();
    expect('TXN-015', empty.producerEpoch, 'epoch after EndTxn without a transaction').equals(
      producer.producerEpoch + 1,
    );
    const late = await producer.tryWrite(topic, 'late', { version: produceVersion });
    expect(
      'TXN-015',
      late.errorCode,
      'error code of Produce with the epoch of the ended transaction',
    ).isError('INVALID_PRODUCER_EPOCH');
    await context.eachRequiredExample([0, 1], async (partition) => {
      const values = await committedValues(client, topic, 2, partition);
      expect('TXN-016', values, `committed records of partition ${partition}`, 'records').equals([
        'a0',
        'c0',
      ]);
    });
  },
});

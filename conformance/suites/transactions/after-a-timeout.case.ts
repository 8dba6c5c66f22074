import { CONCURRENT_TRANSACTIONS } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { requireRaisedEpochs } from '../../testkit/admin/features.ts';
import { untilSucceeded } from '../../testkit/cluster/retries.ts';
import type { Initialized } from '../../testkit/producers/transactional-producer.ts';
import {
  beginExpiringTransaction,
  openProducer,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

const endVersion = 5;
const produceVersion = 12;

export default defineCase({
  id: 'transactions/after-a-timeout',
  why: 'A producer whose transaction timed out must be able to continue without a restart.',
  checks: ['TXN-021'],
  since: '4.0',
  apis: {
    ...transactionApis,
    ApiVersions: 3,
    InitProducerId: 3,
    EndTxn: endVersion,
    Produce: produceVersion,
  },
  optionalConfig: { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500' },
  axes: { goesOnWith: ['EndTxn', 'InitProducerId'] },

  async run(context) {
    // Under transaction version 2, let a transaction time out. Its commit is refused, but an abort or
    // InitProducerId gives the producer its next epoch, with which it can write again.
    const { client, axis, expect, topicName, untestable } = context;
    await requireRaisedEpochs(context);
    const topic = topicName();
    await client.createTopic(topic);
    const slow = await beginExpiringTransaction(context, topic, produceVersion);
    // The record of another producer can be read when the first transaction is aborted.
    const other = await openProducer(context, { name: 'other' });
    await other.write(topic, 'in time ', { version: produceVersion });
    await untilSucceeded(client, 'EndTxn', async () => await other.tryEnd(true, endVersion));
    if ((await committedValues(client, topic, 1)).length === 0)
      untestable('the transaction is not aborted (TXN-010)');

    const settled = async (ask: () => Promise<Initialized>): Promise<Initialized> =>
      await client.eventually(ask, ({ errorCode }) => errorCode !== CONCURRENT_TRANSACTIONS);
    const committed = await settled(async () => await slow.tryEnd(true, endVersion));
    expect('TXN-021', committed.errorCode, 'error code of the late commit').isError('INVALID_TXN_STATE');
    const next = await settled(async () =>
      axis.goesOnWith === 'EndTxn'
        ? await slow.tryEnd(false, endVersion)
        : await slow.tryInit(undefined, slow),
    );
    const wanted = { errorCode: 0, producerId: slow.producerId, producerEpoch: slow.producerEpoch + 1 };
    expect('TXN-021', next, `response to ${axis.goesOnWith}`).equals(wanted).orStop();
    slow.take(next);
    const written = await client.eventually(
      async () => await slow.tryWrite(topic, 'again ', { version: produceVersion }),
      ({ errorCode }) => errorCode !== CONCURRENT_TRANSACTIONS,
    );
    expect('TXN-021', written.errorCode, 'error code of Produce in the next transaction').isError('NONE');
  },
});

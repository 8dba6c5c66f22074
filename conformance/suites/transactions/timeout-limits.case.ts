import {
  COORDINATOR_LOAD_IN_PROGRESS,
  COORDINATOR_NOT_AVAILABLE,
  NOT_COORDINATOR,
} from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { brokerSetting } from '../../testkit/admin/broker-settings.ts';
import { expectRefusals, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { finalErrorOfEndTxn, openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

const ofAbsentCoordinator = [COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR];

/** Prepares an open transaction, and InitProducerId requests for its id with these timeouts. */
async function openTransaction(context: CaseContext, invalidTimeoutsMs: readonly number[]) {
  const { client, topicName } = context;
  const topic = topicName();
  await client.createTopic(topic);
  const producer = await openProducer(context);
  await producer.add(topic);
  await producer.write(topic, 'a');

  const errorWith = async (transactionTimeoutMs: number): Promise<unknown> => {
    const body = { transactionalId: producer.transactionalId, transactionTimeoutMs };
    return (await client.call('InitProducerId', client.version('InitProducerId', 5), body)).errorCode;
  };
  const refusals = invalidTimeoutsMs.map(
    (timeoutMs): Refusal => ({
      id: 'TXN-024',
      what: `InitProducerId with a timeout of ${timeoutMs} ms`,
      error: 'INVALID_TRANSACTION_TIMEOUT',
      send: async () => await invalidRequest('TXN-024', 'InitProducerId', errorWith(timeoutMs)),
    }),
  );
  return { topic, producer, errorWith, refusals };
}

export default defineCase({
  id: 'transactions/timeout-limits',
  why: 'The timeout limits how long one producer can hold back all READ_COMMITTED consumers.',
  checks: ['TXN-024'],
  apis: transactionApis,

  async run(context) {
    // During an open transaction, InitProducerId with a timeout of 0, −1 or above the maximum is refused, and
    // must not abort it. The maximum itself and 1 ms are valid.
    const { client, expect, noteGap } = context;
    const limitMs = Number(await brokerSetting(context, 'transaction.max.timeout.ms'));
    const hasLimit = limitMs > 0 && limitMs < 2 ** 31 - 1;
    const { topic, producer, errorWith } = await expectRefusals(context, (named) =>
      openTransaction(named, [0, -1, ...(hasLimit ? [limitMs + 1] : [])]),
    );

    expect(
      'TXN-024.2',
      await finalErrorOfEndTxn(client, producer, true),
      'error code of the commit after the refused requests',
    )
      .isError('NONE')
      .orStop();
    expect('TXN-024.2', await committedValues(client, topic, 1), 'committed records', 'records').equals([
      'a0',
    ]);
    await finalErrorOfEndTxn(client, producer, true);
    if (hasLimit)
      expect(
        'TXN-024.1',
        await errorWith(limitMs),
        `error code for a timeout of ${limitMs} ms`,
      ).isOneOfErrors(['NONE', 'CONCURRENT_TRANSACTIONS']);

    // A coordinator may give its own write no more time than the transaction has, so no retry need succeed.
    const { transactionalId } = producer;
    const coordinator = await client.connect(await client.coordinatorOf('transaction', transactionalId));
    const shortest = await coordinator.call('InitProducerId', client.version('InitProducerId', 5), {
      transactionalId,
      transactionTimeoutMs: 1,
    });
    if (ofAbsentCoordinator.includes(shortest.errorCode))
      return noteGap('not-occurred', 'a timeout of 1 ms, because the coordinator did not decide on it', []);
    expect('TXN-024.1', shortest.errorCode, 'error code for a timeout of 1 ms').isOneOfErrors([
      'NONE',
      'CONCURRENT_TRANSACTIONS',
    ]);
  },
});

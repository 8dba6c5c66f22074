/**
 * Three producers have the same transaction timeout. One keeps adding partitions to a transaction, and is
 * aborted all the same. The other two pause meanwhile, one of them after a commit. No old timer may abort
 * their next transactions.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { defineCase } from '../../case.ts';
import type { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';

const { NONE, CONCURRENT_TRANSACTIONS } = errorCodes;
const timeoutMs = 6_000;
/** Long enough for several checks for late transactions, if the broker takes the optional setting. */
const openMs = 1_500;
/** Longer than the timeout plus Kafka's default interval of those checks. */
const mostSeconds = 24;

export default defineCase({
  id: 'transactions/time-of-a-transaction',
  why: 'A producer can run for months. Only the duration of its open transaction counts.',
  checks: ['TXN-026', 'TXN-010'],
  apis: transactionApis,
  optionalConfig: { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500' },

  async run(context) {
    const { client, expect, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic, { partitions: 2 });
    const open = async (name: string): Promise<TransactionalProducer> =>
      await openProducer(context, { name, timeoutMs });
    const [idle, second, growing] = [await open('idle'), await open('second'), await open('growing')];
    await second.add(topic);
    await second.finish(true);

    // This transaction gets another partition every second, which must not give it more time.
    const many = topicName('many');
    await client.createTopic(many, { partitions: mostSeconds });
    await growing.add(topic, 1);
    let errorCode: number | undefined = NONE;
    for (let partition = 0; partition < mostSeconds; partition++) {
      await client.sleep(1_000);
      [errorCode] = Object.values(await growing.tryAdd([[many, partition]]));
      if (errorCode !== NONE && errorCode !== CONCURRENT_TRANSACTIONS) break;
    }
    expect('TXN-010.2', errorCode, 'error code in a transaction that grows beyond its timeout').isOneOfErrors(
      ['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH'],
    );

    // The other producers have now paused for longer than their timeout.
    const beganMs = (await client.now()).monotonicMs;
    for (const producer of [idle, second]) {
      const codes = Object.values(await producer.tryAdd([[topic, 0]]));
      const what = 'error codes of AddPartitionsToTxn after a pause longer than the timeout';
      expect('TXN-026', codes, what, 'error').equals([NONE]).orStop();
    }
    await client.sleep(openMs);
    const ended = [(await idle.tryEnd(true)).errorCode, (await second.tryEnd(true)).errorCode];
    if ((await client.now()).monotonicMs - beganMs >= timeoutMs)
      untestable('the requests took longer than the timeout');
    expect('TXN-026', ended, 'error codes of EndTxn for a first and a second transaction', 'error').equals([
      NONE,
      NONE,
    ]);
  },
});

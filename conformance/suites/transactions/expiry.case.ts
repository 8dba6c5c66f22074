import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';

const expirationMs = 2_000;
/** The clocks of broker and case do not run at exactly the same rate. */
const toleranceMs = 100;

export default defineCase({
  id: 'transactions/expiry',
  why: 'Applications that generate a new transactional id at each start would fill the memory of the coordinator.',
  checks: ['TXN-019', 'TXN-046'],
  needs: ['config'],
  since: '3.0',
  apis: { ...transactionApis, DescribeTransactions: 0 },
  config: {
    'transactional.id.expiration.ms': String(expirationMs),
    'transaction.remove.expired.transaction.cleanup.interval.ms': '500',
  },

  async run(context) {
    // With an expiration of two seconds, an unused transactional id is forgotten, but no sooner. An id with
    // an open transaction stays until that has ended.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const open = await openProducer(context, { name: 'open' });
    await open.add(topic);
    const nowMs = async (): Promise<number> => (await client.now()).monotonicMs;
    const initializedMs = await nowMs();
    const unused = await openProducer(context, { name: 'unused' });
    const errorOf = async (transactionalId: string): Promise<unknown> => {
      const answer = await client.call('DescribeTransactions', 0, { transactionalIds: [transactionalId] });
      return (answer.transactionStates as readonly { errorCode: number }[])[0]!.errorCode;
    };
    const expectExpiry = async (transactionalId: string, usedMs: number, what: string): Promise<void> => {
      const gone = await client.eventually(
        async () => await errorOf(transactionalId),
        (code) => code !== 0,
      );
      expect('TXN-019', gone, `error code of ${what}`).isError('TRANSACTIONAL_ID_NOT_FOUND').orStop();
      expect(
        'TXN-046',
        (await nowMs()) - usedMs,
        `milliseconds until ${what} is deleted`,
        'duration',
      ).atLeast(expirationMs - toleranceMs);
    };

    const expireUnusedId = async (): Promise<void> => {
      await expectExpiry(unused.transactionalId, initializedMs, 'an unused id');
      expect(
        'TXN-019',
        await errorOf(open.transactionalId),
        'error code of an id with an open transaction',
      ).isError('NONE');
      const before = unused.producerId;
      await unused.init();
      expect('TXN-019', unused.producerEpoch, 'epoch of the next producer').equals(0);
      expect('TXN-019', unused.producerId, 'its producer id', 'other').notEquals(before);
    };
    const expireAfterTransaction = async (): Promise<void> => {
      const endedMs = await nowMs();
      await open.end(false);
      await expectExpiry(open.transactionalId, endedMs, 'an id whose transaction has ended');
    };
    await independently(context, expireUnusedId, expireAfterTransaction);
  },
});

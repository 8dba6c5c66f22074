import { TRANSACTIONAL_ID_NOT_FOUND } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import {
  finalErrorOfEndTxn,
  findCoordinator,
  openProducer,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

export default defineCase({
  id: 'transactions/restart-after-expiry',
  why: 'A coordinator that cannot load the tombstone of an expired id loses all transactions after it.',
  checks: ['TXN-011'],
  since: '3.0',
  needs: ['kill'],
  apis: { ...transactionApis, DescribeTransactions: 0 },
  config: {
    'transactional.id.expiration.ms': '2000',
    'transaction.remove.expired.transaction.cleanup.interval.ms': '500',
    'transaction.state.log.num.partitions': '1',
  },
  destructive: true,

  async run(context) {
    // Let one transactional id expire, which writes a tombstone to the only partition of the transaction log.
    // Another transaction adds a topic after that, and must still commit it after a kill of the coordinator.
    const { client, cluster, expect, topicName } = context;
    const [first, second] = [topicName('first'), topicName('second')];
    for (const topic of [first, second]) await client.createTopic(topic);
    const producer = await openProducer(context, { timeoutMs: 600_000 });
    await producer.add(first);
    const unused = await openProducer(context, { name: 'unused' });
    await client.waitFor(
      promised('TXN-019', 'the expiry of an unused transactional id'),
      async () =>
        await client.call('DescribeTransactions', 0, { transactionalIds: [unused.transactionalId] }),
      ({ transactionStates }) => transactionStates[0]?.errorCode === TRANSACTIONAL_ID_NOT_FOUND,
    );
    await producer.add(second);
    await producer.write(second, 'a');

    await cluster.restart(await findCoordinator(client, producer.transactionalId), 'kill');
    const errorCode = await finalErrorOfEndTxn(client, producer.followCoordinator(), true);
    expect('TXN-011', errorCode, 'error code of the commit after the restart').isError('NONE').orStop();
    expect(
      'TXN-011',
      await committedValues(client, second, 1),
      'committed records of the partition that was added after the expiry',
      'records',
    ).equals(['a0']);
  },
});

import { defineCase } from '../../case.ts';
import { requireRaisedEpochs } from '../../testkit/admin/features.ts';
import { onlyRow } from '../../testkit/cluster/brokers.ts';
import { expectNoEffect } from '../../testkit/cluster/no-effect.ts';
import { untilDone } from '../../testkit/cluster/retries.ts';
import { findGroup } from '../../testkit/groups/classic-member.ts';
import { describeTransaction } from '../../testkit/producers/describe-transactions.ts';
import { stableOffset } from '../../testkit/producers/transactional-offsets.ts';
import type { Initialized, TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

const endVersion = 5;

export default defineCase({
  id: 'transactions/results-with-raised-epochs',
  why: 'With an epoch for each transaction, a repeated EndTxn and the first one of the next transaction look alike.',
  checks: ['TXN-035', 'TXN-036'],
  since: '4.0',
  apis: {
    ...transactionApis,
    ApiVersions: 3,
    EndTxn: endVersion,
    Produce: 12,
    TxnOffsetCommit: 5,
    OffsetFetch: 7,
    DescribeTransactions: 0,
  },
  axes: { committed: [true, false] },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    await requireRaisedEpochs(context);
    const committed = axis.committed === true;
    const topic = topicName();
    await client.createTopic(topic);
    const { id: groupId } = await findGroup(context);
    const producer = await openProducer(context);
    const { transactionalId, producerId, producerEpoch } = producer;
    const end = async (one: TransactionalProducer, result: boolean): Promise<Initialized> =>
      await client.eventually(
        async () => await one.tryEnd(result, endVersion),
        ({ errorCode }) => errorCode !== 51,
      );

    const topics = [
      { name: topic, partitions: [{ partitionIndex: 0, committedOffset: 8n, committedMetadata: '' }] },
    ];
    const answer = await client.call('TxnOffsetCommit', 5, {
      transactionalId,
      producerId,
      producerEpoch,
      groupId,
      topics,
    });
    expect(
      'TXN-036',
      onlyRow(answer.topics)?.errorCode,
      'error code of TxnOffsetCommit without AddOffsetsToTxn',
    )
      .isError('NONE')
      .orStop();
    const next = producer.claiming(
      await untilDone(client, 'EndTxn', async () => await end(producer, committed)),
    );
    await end(producer, committed);
    expect('TXN-036', await stableOffset(client, groupId, topic), 'offset after EndTxn').equals(
      committed ? 8n : -1n,
    );

    const look = async (): Promise<unknown> => await describeTransaction(client, transactionalId);
    const [id, invalid] = ['TXN-035', 'INVALID_TXN_STATE'] as const;
    await expectNoEffect(context, look, [
      {
        id,
        what: 'the other result with the ended epoch',
        error: invalid,
        send: async () => (await end(producer, !committed)).errorCode,
      },
      {
        id,
        what: 'a commit with the next epoch',
        error: invalid,
        send: async () => (await end(next, true)).errorCode,
      },
    ]);
    await next.write(topic, 'a', { version: 12 });
    await expectNoEffect(context, look, [
      {
        id,
        what: 'the repeated EndTxn during the next transaction',
        error: 'PRODUCER_FENCED',
        send: async () => (await end(producer, committed)).errorCode,
      },
    ]);
    await end(next, true);
    expect(
      id,
      await committedValues(client, topic, 1),
      'committed records of the next transaction',
      'records',
    ).equals(['a0']);
  },
});

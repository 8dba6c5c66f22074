import { defineCase } from '../../case.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'transactions/empty-id',
  why: 'A client whose setting is missing must not be sent from one coordinator to the next.',
  checks: ['TXN-038'],
  apis: { ...transactionApis, AddOffsetsToTxn: 0 },

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const known = await openProducer(context);
    const { connection } = known;
    const nameless = new TransactionalProducer(client, '', { connection });
    nameless.take(known);
    const codes: Record<string, unknown> = {
      AddPartitionsToTxn: await nameless.tryAddOne(topic),
      AddOffsetsToTxn: await nameless.tryAddOffsets(topicName('group')),
      EndTxn: (await nameless.tryEnd(false)).errorCode,
    };
    if (client.versions('DescribeTransactions')) {
      const described: Tree = await connection.call('DescribeTransactions', 0, { transactionalIds: [''] });
      codes.DescribeTransactions = firstErrorIn(described);
    }
    for (const [api, code] of Object.entries(codes))
      expect('TXN-038', code, `error code of ${api}`).isError('INVALID_REQUEST');
    await client.expectAlive();
  },
});

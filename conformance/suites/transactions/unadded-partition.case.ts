import { defineCase } from '../../case.ts';
import { versionsBeforeKip890 } from '../../testkit/producers/transactional-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { readEndOffset } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'transactions/unadded-partition',
  why: 'A late batch of a completed transaction would begin a new one that never ends.',
  checks: ['TXN-009'],
  since: '3.6',
  apis: transactionApis,
  axes: { version: { api: 'Produce', from: 3, to: versionsBeforeKip890.Produce } },
  minEvidence: { refused: 3 },

  async run(context) {
    const { client, expect, evidence, axis, topicName } = context;
    const version = Number(axis.version);
    const topic = topicName();
    await client.createTopic(topic, { partitions: 2 });
    const producer = await openProducer(context);
    const refused = async (when: string, partition: number): Promise<void> => {
      const before = await readEndOffset(client, topic, partition);
      const { errorCode } = await producer.tryWrite(topic, 'lost', { partition, version });
      expect('TXN-009', errorCode, `error code ${when}`).isOneOfErrors(
        ['INVALID_TXN_STATE', 'TRANSACTION_ABORTABLE'],
        'AMB-TXN-2',
      );
      expect('TXN-009', await readEndOffset(client, topic, partition), `log end offset ${when}`).equals(
        before,
      );
      evidence('refused');
    };
    await refused('before a transaction', 0);
    await producer.add(topic, 0);
    await refused('for another partition than the one of the transaction', 1);
    await producer
      .claiming({ producerId: producer.producerId + 5_000_000_000n })
      .tryWrite(topic, 'lost', { version });
    expect(
      'TXN-009',
      await readEndOffset(client, topic),
      'log end offset after a batch with another producer id',
    ).equals(0n);
    await producer.write(topic, 'kept', { version });
    await producer.finish(true);
    await refused('after the transaction', 0);
  },
});

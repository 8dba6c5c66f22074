import { defineCase } from '../../case.ts';
import { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import {
  finalErrorOfEndTxn,
  retryUntilFinal,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import { compareIds, coordinatorOf } from './unusual-ids.ts';

export default defineCase({
  id: 'protocol/transactional-id-beyond-ascii',
  why: 'A broker that takes a transactional id for the name of a file or a key may restrict its characters.',
  checks: ['WIRE-027'],
  apis: transactionApis,

  async run(context) {
    const { client, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);

    await compareIds(context, 'WIRE-027', 'transactional id', async (id, checks) => {
      await coordinatorOf(context, checks, id, 'transaction');
      const producer = new TransactionalProducer(client, id);
      const initialized = await retryUntilFinal(client, async () => await producer.tryInit());
      checks.succeeds('InitProducerId', initialized.errorCode);
      producer.take(initialized);

      const added = await retryUntilFinal(client, async () => ({
        errorCode: await producer.tryAddOne(topic),
      }));
      checks.succeeds('AddPartitionsToTxn', added.errorCode);
      const written = await retryUntilFinal(client, async () => await producer.tryWrite(topic, 'a'));
      checks.succeeds('Produce', written.errorCode);
      checks.succeeds('EndTxn', await finalErrorOfEndTxn(client, producer, true));
    });
  },
});

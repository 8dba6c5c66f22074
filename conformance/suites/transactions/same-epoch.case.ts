import { defineCase } from '../../case.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import {
  finalErrorOfEndTxn,
  openProducer,
  retryUntilFinal,
  transactionApis,
} from '../../testkit/producers/transactions.ts';

export default defineCase({
  id: 'transactions/same-epoch',
  why: 'Before EndTxn v5 a producer cannot learn of a new epoch, so it uses one epoch for all of its transactions.',
  checks: ['TXN-049'],
  apis: transactionApis,

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const producer = await openProducer(context);
    const add = async (): Promise<{ errorCode: number }> => ({
      errorCode: errorCodeOf('AddPartitionsToTxn', await client.call(...producer.addRequest([[topic, 0]]))),
    });
    for (const [at, committed] of [true, false, true].entries()) {
      const of = `in transaction ${at + 1}`;
      const { errorCode } = await retryUntilFinal(client, add);
      expect('TXN-049', errorCode, `error code of AddPartitionsToTxn ${of}`).isError('NONE').orStop();
      await producer.write(topic, 'a');
      expect('TXN-049', await finalErrorOfEndTxn(client, producer, committed), `error code of EndTxn ${of}`)
        .isError('NONE')
        .orStop();
    }
  },
});

import { defineCase } from '../../case.ts';
import { requireRaisedEpochs } from '../../testkit/admin/features.ts';
import { untilSucceeded } from '../../testkit/cluster/retries.ts';
import { openProducer, retryUntilFinal, transactionApis } from '../../testkit/producers/transactions.ts';

const [endVersion, produceVersion] = [5, 12];

export default defineCase({
  id: 'transactions/returned-epoch',
  why: 'With transaction version 2, a producer learns its next epoch only from the response to EndTxn.',
  checks: ['TXN-050'],
  since: '4.0',
  apis: { ...transactionApis, ApiVersions: 3, EndTxn: endVersion, Produce: produceVersion },

  async run(context) {
    const { client, expect, topicName } = context;
    await requireRaisedEpochs(context);
    const topic = topicName();
    await client.createTopic(topic);
    const producer = await openProducer(context);
    await producer.write(topic, 'first', { version: produceVersion });
    let ended = await untilSucceeded(client, 'EndTxn', async () => await producer.tryEnd(true, endVersion));
    for (const committed of [false, true]) {
      if (ended.producerId !== -1n) producer.take(ended);
      const write = async () => await producer.tryWrite(topic, 'next', { version: produceVersion });
      const { errorCode } = await retryUntilFinal(client, write);
      expect('TXN-050', errorCode, 'error code of the first Produce after EndTxn').isError('NONE').orStop();
      ended = await retryUntilFinal(client, async () => await producer.tryEnd(committed, endVersion));
      expect('TXN-050', ended.errorCode, 'error code of the next EndTxn').isError('NONE').orStop();
    }
  },
});

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { openProducer, retryUntilFinal, transactionApis } from '../../testkit/producers/transactions.ts';

const version = 5;

export default defineCase({
  id: 'transactions/repeated-end',
  why: 'A producer that has lost the response to EndTxn does not know its new epoch, and repeats the old one.',
  checks: ['TXN-055'],
  since: '4.0',
  apis: { ...transactionApis, EndTxn: version },
  axes: { committed: [true, false] },

  async run(context) {
    const { client, expect, axis, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const producer = (await openProducer(context)).followCoordinator();
    await producer.add(topic);
    await producer.write(topic, 'a');
    const end = (): ReturnType<typeof producer.tryEnd> => producer.tryEnd(axis.committed === true, version);

    const first = await retryUntilFinal(client, end);
    if (first.errorCode !== NONE || first.producerEpoch <= producer.producerEpoch)
      untestable(`EndTxn v${version} does not raise the epoch`);

    const repeated = await retryUntilFinal(client, end);
    expect('TXN-055', repeated.errorCode, 'error code of the repeated EndTxn').isError('NONE').orStop();
    expect('TXN-055', repeated, 'producer id and epoch of the repeated EndTxn', 'other').equals(first);
  },
});

import { defineCase } from '../../case.ts';
import {
  newProducer,
  openProducer,
  retryUntilFinal,
  transactionApis,
} from '../../testkit/producers/transactions.ts';

export default defineCase({
  id: 'transactions/recovery',
  why: 'A producer that has lost a batch continues with a new epoch, unless another producer has replaced it.',
  checks: ['TXN-014', 'TXN-045'],
  apis: { ...transactionApis, InitProducerId: 3 },
  axes: { version: { api: 'InitProducerId', from: 3, to: 5 } },

  async run(context) {
    // A producer sends InitProducerId with its own id and epoch, and gets the next epoch. A retry gets the
    // same response, and older epochs are fenced. A transactional id that the coordinator does not know
    // starts anew. Error code 51 is CONCURRENT_TRANSACTIONS.
    const { client, expect, axis, topicName } = context;
    const version = Number(axis.version);
    const producer = await openProducer(context);
    const { producerId, producerEpoch } = producer;
    const ask = async (epoch: number) =>
      await client.eventually(
        async () => await producer.tryInit(version, { producerId, producerEpoch: epoch }),
        ({ errorCode }) => errorCode !== 51,
      );
    const raise = async (epoch: number, what: string) => {
      const found = await ask(epoch);
      const raised = { errorCode: 0, producerId, producerEpoch: Math.max(epoch + 1, found.producerEpoch) };
      if (expect('TXN-014.1', found, what).equals(raised).passed)
        expect.undeclared('TXN-057', found.producerEpoch, `epoch in the ${what}`).equals(epoch + 1);
      return raised;
    };
    const next = await raise(producerEpoch, 'response with the current epoch');
    expect('TXN-014.1', await ask(producerEpoch), 'response to the same request again').equals(next);
    const after = await raise(next.producerEpoch, 'response with the next epoch');
    const { errorCode } = await producer.tryInit(version, { producerId, producerEpoch });
    const fenced = version < 4 ? 'INVALID_PRODUCER_EPOCH' : 'PRODUCER_FENCED';
    expect('TXN-014.2', errorCode, 'error code with the first epoch').isError(fenced);

    // The epoch before that of a new producer is not the one of a repeated request.
    await producer.init();
    await context.eachExample([after.producerEpoch, next.producerEpoch], async (epoch) => {
      expect(
        'TXN-014.2',
        (await ask(epoch)).errorCode,
        `error code with epoch ${epoch} after another producer has begun`,
      ).isError(fenced);
    });

    const topic = topicName();
    await client.createTopic(topic);
    const forgotten = await newProducer(context, { name: 'forgotten' });
    const former = { producerId: (await client.initProducerId()).producerId, producerEpoch: 7 };
    const fresh = await retryUntilFinal(client, async () => await forgotten.tryInit(version, former));
    expect('TXN-045.1', fresh.errorCode, 'error code for an unknown transactional id')
      .isError('NONE')
      .orStop();
    forgotten.take(fresh);
    const added = await retryUntilFinal(client, async () => ({
      errorCode: await forgotten.tryAddOne(topic),
    }));
    expect('TXN-045.2', added.errorCode, 'error code of AddPartitionsToTxn after it')
      .isError('NONE')
      .orStop();
    await forgotten.finish(false);
  },
});

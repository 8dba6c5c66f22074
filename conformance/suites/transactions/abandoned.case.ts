import { defineCase } from '../../case.ts';
import { readEndOffsets } from '../../testkit/producers/markers.ts';
import {
  newProducer,
  openPatientProducer,
  openProducer,
  retryUntilFinal,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import { readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

export default defineCase({
  id: 'transactions/abandoned',
  why: 'An application that restarts must not have to wait until the transaction that it left open has timed out.',
  checks: ['TXN-004', 'TXN-002', 'TXN-003'],
  apis: transactionApis,

  async run(context) {
    // A producer leaves a transaction open, and a second one initializes the same transactional id. That must
    // abort the transaction, release the record behind it, and fence the first producer.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    // The timeout must not end the transaction while the case waits for its abort.
    const predecessor = (await openPatientProducer(context)) ?? (await openProducer(context));
    await predecessor.add(topic);
    await predecessor.write(topic, 'left open ');
    await client.store(topic, 0, batch([{ value: 'behind it', timestamp: await wallClock(client) }]));

    const successor = await newProducer(context);
    const next = await retryUntilFinal(client, async () => await successor.tryInit());
    expect('TXN-004.1', next.errorCode, 'final error code of InitProducerId').isError('NONE').orStop();
    expect('TXN-002.2', next.producerId, 'producer id', 'other').equals(predecessor.producerId).orStop();
    expect('TXN-002.2', next.producerEpoch, 'epoch').atLeast(predecessor.producerEpoch + 1);
    const { highWatermark, lastStableOffset } = await readEndOffsets(context, topic);
    expect('TXN-004.2', lastStableOffset, 'last stable offset when InitProducerId has succeeded').equals(
      highWatermark,
    );
    const behind = await committedValues(client, topic, 1);
    expect('TXN-004.1', behind, 'committed records when InitProducerId has succeeded', {
      consequence: behind.length === 0 ? 'stall' : 'records',
    })
      .equals(['behind it'])
      .orStop();
    const { errorCode } = await predecessor.tryWrite(topic, 'fenced ');
    expect(
      'TXN-003.2',
      errorCode,
      'error code of Produce with the older epoch, before the new producer has written',
    ).isError('INVALID_PRODUCER_EPOCH');
    expect('TXN-003.2', await readEndOffset(client, topic), 'log end offset after it', 'records').equals(
      highWatermark,
    );

    successor.take(next);
    await successor.add(topic);
    await successor.write(topic, 'after ');
    await successor.finish(true);
    const values = await committedValues(client, topic, 2);
    expect('TXN-004.1', values, 'committed records', 'records').equals(['behind it', 'after 0']);
  },
});

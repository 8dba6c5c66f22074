import { defineCase } from '../../case.ts';
import { endsOf } from '../../testkit/producers/markers.ts';
import {
  newProducer,
  openPatientProducer,
  openProducer,
  settled,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import { endOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

export default defineCase({
  id: 'transactions/abandoned',
  why: 'An application that restarts must not have to wait until the transaction that it left open has timed out.',
  checks: ['TXN-004', 'TXN-002', 'TXN-003'],
  apis: transactionApis,

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    // The timeout must not end the transaction while the case waits for its abort.
    const before = (await openPatientProducer(context)) ?? (await openProducer(context));
    await before.add(topic);
    await before.write(topic, 'left open ');
    await client.store(topic, 0, batch([{ value: 'behind it', timestamp: await wallClock(client) }]));

    const after = await newProducer(context);
    const next = await settled(client, async () => await after.tryInit());
    expect('TXN-004.1', next.errorCode, 'final error code of InitProducerId').isError('NONE').orStop();
    expect('TXN-002.2', next.producerId, 'producer id', 'other').equals(before.producerId).orStop();
    expect('TXN-002.2', next.producerEpoch, 'epoch').atLeast(before.producerEpoch + 1);
    const { highWatermark, lastStableOffset } = await endsOf(context, topic);
    expect('TXN-004.2', lastStableOffset, 'last stable offset when InitProducerId has succeeded').equals(
      highWatermark,
    );
    const behind = await committedValues(client, topic, 1);
    expect('TXN-004.1', behind, 'committed records when InitProducerId has succeeded', {
      consequence: behind.length === 0 ? 'stall' : 'records',
    })
      .equals(['behind it'])
      .orStop();
    const { errorCode } = await before.tryWrite(topic, 'fenced ');
    expect(
      'TXN-003.2',
      errorCode,
      'error code of Produce with the older epoch, before the new producer has written',
    ).isError('INVALID_PRODUCER_EPOCH');
    expect('TXN-003.2', await endOffset(client, topic), 'log end offset after it', 'records').equals(
      highWatermark,
    );

    after.take(next);
    await after.add(topic);
    await after.write(topic, 'after ');
    await after.finish(true);
    const values = await committedValues(client, topic, 2);
    expect('TXN-004.1', values, 'committed records', 'records').equals(['behind it', 'after 0']);
  },
});

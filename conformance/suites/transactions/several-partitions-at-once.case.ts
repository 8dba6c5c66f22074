import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { versionsBeforeKip890 } from '../../testkit/producers/transactional-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'transactions/several-partitions-at-once',
  why: 'A producer sends the batches for all partitions of a broker in one request.',
  checks: ['TXN-009'],
  since: '3.6',
  apis: transactionApis,

  async run(context) {
    // One Produce has batches for three partitions, of which the middle one is not in the transaction. Only
    // that one is refused.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { partitions: 3 });
    const producer = await openProducer(context);
    await producer.add(topic, 0, 2);
    const { transactionalId, producerId, producerEpoch } = producer;
    const bytes = batch(records(1, await wallClock(client), 'a'), {
      producerId,
      producerEpoch,
      baseSequence: 0,
      transactional: true,
    });
    const partitionData = [0, 1, 2].map((index) => ({ index, records: bytes }));
    const body = {
      transactionalId,
      acks: -1,
      timeoutMs: 15_000,
      topicData: [{ name: topic, partitionData }],
    };
    const { responses } = await client.call(
      'Produce',
      client.version('Produce', versionsBeforeKip890.Produce),
      body,
    );

    const rows = asList(asList(responses)[0]?.partitionResponses);
    const [first, unadded, last] = [0, 1, 2].map(
      (partition) => rows.find(({ index }) => index === partition)?.errorCode,
    );
    expect('TXN-009', unadded, 'error code of the partition that was not added').isOneOfErrors(
      ['INVALID_TXN_STATE', 'TRANSACTION_ABORTABLE'],
      'AMB-TXN-2',
    );
    expect('TXN-009', [first, last], 'error codes of the others', 'error').equals([0, 0]);
    await producer.finish(true);
    expect('TXN-009', await readEndOffset(client, topic, 1), 'its log end offset').equals(0n);
  },
});

import { type CaseContext, defineCase } from '../../case.ts';
import { groupIdFor } from '../../driver/client/ids.ts';
import { expectRefusals, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { describeTransaction, markersIn } from '../../testkit/producers/describe-transactions.ts';
import {
  type TransactionalProducer,
  versionsBeforeKip890,
} from '../../testkit/producers/transactional-producer.ts';
import { finalErrorOfEndTxn, openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

const id = 'TXN-028';
const fenced = ['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH'];

/** The partition in which the predecessor has left a transaction open. */
const abandoned = 2;

async function begin(producer: TransactionalProducer, topic: string): Promise<void> {
  await producer.add(topic, 0);
  await producer.write(topic, 'a');
}

/** Prepares a producer that has fenced its predecessor, and the requests of others. */
async function successor(context: CaseContext) {
  const { client, axis, topicName } = context;
  const topic = topicName();
  await client.createTopic(topic, { partitions: 3 });
  const predecessor = await openProducer(context);
  await predecessor.add(topic, abandoned);
  await predecessor.write(topic, 'left open', { partition: abandoned });
  const producer = await openProducer(context);
  if (axis.successor === 'busy') await begin(producer, topic);
  const { producerId, producerEpoch, transactionalId } = producer;

  const requestsOf = (whose: string, other: TransactionalProducer, error: Refusal['error']): Refusal[] => [
    {
      id,
      what: `AddPartitionsToTxn with ${whose}`,
      error,
      send: async () => await other.tryAddOne(topic, 1),
    },
    {
      id,
      what: `AddOffsetsToTxn with ${whose}`,
      error,
      send: async () => await other.tryAddOffsets(groupIdFor(topic)),
    },
    { id, what: `a commit with ${whose}`, error, send: async () => (await other.tryEnd(true)).errorCode },
    { id, what: `an abort with ${whose}`, error, send: async () => (await other.tryEnd(false)).errorCode },
  ];
  // Produce v12 also adds its partition to the transaction.
  const produceVersions = new Set(
    [versionsBeforeKip890.Produce, 12].map((most) => client.version('Produce', most)),
  );
  const writes = [...produceVersions].map(
    (version): Refusal => ({
      id,
      what: `Produce v${version} of the predecessor`,
      error: 'INVALID_PRODUCER_EPOCH',
      send: async () =>
        (await predecessor.tryWrite(topic, 'late', { partition: abandoned, version })).errorCode,
    }),
  );
  // With the epoch just before the current one, EndTxn v5 may be answered as a retry.
  const isRetry = predecessor.producerEpoch === producerEpoch - 1;
  const ends = (isRetry ? [] : [true, false]).map(
    (committed): Refusal => ({
      id,
      what: `${committed ? 'a commit' : 'an abort'} of the predecessor`,
      error: fenced,
      send: async () => (await predecessor.tryEnd(committed, client.version('EndTxn', 5))).errorCode,
    }),
  );
  const otherProducer = producer.claiming({ producerId: producerId + 1_000_000n });
  const refusals: Refusal[] = [
    ...writes,
    ...ends,
    ...requestsOf('the epoch before', producer.claiming({ producerEpoch: producerEpoch - 1 }), fenced),
    ...requestsOf('the next epoch', producer.claiming({ producerEpoch: producerEpoch + 1 }), fenced),
    ...requestsOf('another producer id', otherProducer, 'INVALID_PRODUCER_ID_MAPPING'),
    {
      id,
      what: 'InitProducerId with another producer id',
      error: fenced,
      send: async () => (await producer.tryInit(undefined, otherProducer)).errorCode,
    },
    {
      id: 'TXN-007',
      what: 'AddPartitionsToTxn beside a missing partition',
      error: 'OPERATION_NOT_ATTEMPTED',
      send: async () =>
        (
          await producer.tryAdd([
            [topic, 1],
            [topic, 3],
          ])
        )[`${topic}-1`],
    },
  ];
  return { topic, producer, refusals, read: async () => await describeTransaction(client, transactionalId) };
}

export default defineCase({
  id: 'transactions/refusals-change-nothing',
  why: 'A request of a former producer must not begin, extend or end a transaction of its successor.',
  checks: ['TXN-028', 'TXN-007'],
  since: '3.0',
  apis: { ...transactionApis, InitProducerId: 3, AddOffsetsToTxn: 0, DescribeTransactions: 0 },
  axes: { successor: ['idle', 'busy'] },

  async run(context) {
    // Send each request with a wrong epoch or producer id, while the current producer is idle or in a
    // transaction. DescribeTransactions must show no change, and that producer must still be able to commit.
    const { client, expect, axis } = context;
    const { topic, producer } = await expectRefusals(context, successor);
    if (axis.successor === 'idle') await begin(producer, topic);

    // The first partition is named again, beside a new one.
    await producer.add(topic, 0, 1);
    await producer.write(topic, 'b', { partition: 1 });
    expect(id, await finalErrorOfEndTxn(client, producer, true), 'error code of the commit')
      .isError('NONE')
      .orStop();
    await context.eachRequiredExample(['a0', 'b0'].entries(), async ([partition, value]) => {
      expect(
        id,
        await markersIn(client, topic, partition, 1),
        `markers in partition ${partition}`,
        'records',
      ).equals(['COMMIT']);
      expect(
        id,
        await committedValues(client, topic, 1, partition),
        `committed records of partition ${partition}`,
        'records',
      ).equals([value]);
    });
  },
});

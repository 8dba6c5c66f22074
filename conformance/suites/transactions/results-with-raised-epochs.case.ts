import { type CaseContext, defineCase } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { requireRaisedEpochs } from '../../testkit/admin/features.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { expectRefusals, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { untilSucceeded } from '../../testkit/cluster/retries.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { describeTransaction } from '../../testkit/producers/describe-transactions.ts';
import { stableOffset } from '../../testkit/producers/transactional-offsets.ts';
import type { Initialized, TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

const endVersion = 5;

/** Repeats EndTxn while it gets CONCURRENT_TRANSACTIONS (51), until the preceding transaction is complete. */
const end = async (client: Client, producer: TransactionalProducer, result: boolean): Promise<Initialized> =>
  await client.eventually(
    async () => await producer.tryEnd(result, endVersion),
    ({ errorCode }) => errorCode !== 51,
  );

/** Ends the transaction, waits for its completion, and returns the producer with its next epoch. */
async function complete(
  client: Client,
  producer: TransactionalProducer,
  committed: boolean,
): Promise<TransactionalProducer> {
  const ended = await untilSucceeded(client, 'EndTxn', async () => await end(client, producer, committed));
  await end(client, producer, committed);
  return producer.claiming(ended);
}

/** Expects that TxnOffsetCommit v5 adds its group to the transaction without AddOffsetsToTxn. */
async function expectGroupAdded(context: CaseContext, committed: boolean): Promise<void> {
  const { client, expect, topicName } = context;
  const topic = topicName('consumed');
  await client.createTopic(topic);
  const { id: groupId } = await findGroup(context);
  const producer = await openProducer(context, { name: 'consuming' });
  const { transactionalId, producerId, producerEpoch } = producer;

  const topics = [
    { name: topic, partitions: [{ partitionIndex: 0, committedOffset: 8n, committedMetadata: '' }] },
  ];
  const request = { transactionalId, producerId, producerEpoch, groupId, topics };
  const { errorCode } = onlyPartition((await client.call('TxnOffsetCommit', 5, request)).topics) ?? {};
  const label = 'error code of TxnOffsetCommit without AddOffsetsToTxn';
  if (!expect('TXN-036', errorCode, label).isError('NONE').passed) return;

  await complete(client, producer, committed);
  expect('TXN-036', await stableOffset(client, groupId, topic), 'offset after EndTxn').equals(
    committed ? 8n : -1n,
  );
}

interface EndedTransaction {
  /** The producer with the epoch of the ended transaction. */
  readonly former: TransactionalProducer;
  readonly next: TransactionalProducer;
  readonly read: () => Promise<unknown>;
}

async function endTransaction(
  context: CaseContext,
  name: string,
  committed: boolean,
): Promise<EndedTransaction> {
  const { client, topicName } = context;
  const topic = topicName(`of-${name}`);
  await client.createTopic(topic);
  const former = await openProducer(context, { name });
  await former.write(topic, 'first', { version: 12 });
  const next = await complete(client, former, committed);
  return { former, next, read: async () => await describeTransaction(client, former.transactionalId) };
}

/** Expects that no EndTxn can change the result of an ended transaction, or commit one that has not begun. */
async function expectResultKept(context: CaseContext, committed: boolean): Promise<void> {
  const { client } = context;
  await expectRefusals(context, async (named) => {
    const { former, next, read } = await endTransaction(named, 'idle', committed);
    const [id, error] = ['TXN-035', 'INVALID_TXN_STATE'] as const;
    const refusals: Refusal[] = [
      {
        id,
        what: 'the other result with the ended epoch',
        error,
        send: async () => (await end(client, former, !committed)).errorCode,
      },
      {
        id,
        what: 'a commit with the next epoch',
        error,
        send: async () => (await end(client, next, true)).errorCode,
      },
    ];
    return { read, refusals };
  });
}

/** Expects that a late retry of EndTxn is fenced, and does not end the next transaction. */
async function expectNextTransactionKept(context: CaseContext, committed: boolean): Promise<void> {
  const { client, expect } = context;
  const { next, topic } = await expectRefusals(context, async (named) => {
    const { former, next, read } = await endTransaction(named, 'busy', committed);
    const topic = named.topicName();
    await client.createTopic(topic);
    await next.write(topic, 'a', { version: 12 });
    const repeated: Refusal = {
      id: 'TXN-035',
      what: 'the repeated EndTxn during the next transaction',
      error: 'PRODUCER_FENCED',
      send: async () => (await end(client, former, committed)).errorCode,
    };
    return { next, topic, read, refusals: [repeated] };
  });

  await end(client, next, true);
  expect(
    'TXN-035',
    await committedValues(client, topic, 1),
    'committed records of the next transaction',
    'records',
  ).equals(['a0']);
}

export default defineCase({
  id: 'transactions/results-with-raised-epochs',
  why: 'With an epoch for each transaction, a repeated EndTxn and the first one of the next transaction look alike.',
  checks: ['TXN-035', 'TXN-036'],
  since: '4.0',
  apis: {
    ...transactionApis,
    ApiVersions: 3,
    EndTxn: endVersion,
    Produce: 12,
    TxnOffsetCommit: 5,
    OffsetFetch: 7,
    DescribeTransactions: 0,
  },
  axes: { committed: [true, false] },

  async run(context) {
    await requireRaisedEpochs(context);
    const committed = context.axis.committed === true;
    await independently(
      context,
      () => expectGroupAdded(context, committed),
      () => expectResultKept(context, committed),
      () => expectNextTransactionKept(context, committed),
    );
  },
});

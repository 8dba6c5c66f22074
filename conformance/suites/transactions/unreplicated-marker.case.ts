import { type CaseContext, defineCase } from '../../case.ts';
import { groupIdFor } from '../../driver/client/ids.ts';
import { preparation } from '../../driver/waits.ts';
import { expectRefusals, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { untilSucceeded } from '../../testkit/cluster/retries.ts';
import { createOnBrokers, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';
import { type JoinedBroker, joinCluster } from '../../testkit/peers/join-cluster.ts';
import { describeTransaction } from '../../testkit/producers/describe-transactions.ts';
import {
  type TransactionalProducer,
  versionsBeforeKip890,
} from '../../testkit/producers/transactional-producer.ts';
import {
  finalErrorOfEndTxn,
  findCoordinator,
  openProducer,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import { readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

const error = 'CONCURRENT_TRANSACTIONS';

/** A committed transaction of one record, whose marker the follower has not confirmed. */
interface WaitingCommit {
  readonly producer: TransactionalProducer;
  readonly topic: string;
  /** Fetches as the follower at this offset, and returns the number of batches. */
  confirm(offset: bigint): Promise<number>;
  /** Writes a batch of the transaction, and waits only for the leader. */
  write(baseSequence: number): Promise<{ readonly errorCode: number }>;
  /** Returns the high watermark and the last stable offset. */
  ends(): Promise<unknown>;
}

async function commitWithoutFollower(context: CaseContext, follower: JoinedBroker): Promise<WaitingCommit> {
  const { client, cluster, expect, topicName } = context;
  const [node] = cluster.nodes as [number];
  const producer = await openProducer(context, { timeoutMs: 600_000 });
  const { producerId, producerEpoch, transactionalId } = producer;
  const topic = topicName();
  await createOnBrokers(context, topic, [node, follower.id]);

  const confirm: WaitingCommit['confirm'] = async (offset) =>
    (await fetchAsFollower(context, follower, { node, topic, offset })).batches.length;
  const write: WaitingCommit['write'] = async (baseSequence) => {
    const header = { producerId, producerEpoch, baseSequence, transactional: true };
    const options = {
      acks: 1,
      transactionalId,
      version: client.version('Produce', versionsBeforeKip890.Produce),
    };
    return await client.produce(topic, 0, batch(records(1, await wallClock(client)), header), options);
  };
  const ends: WaitingCommit['ends'] = async () => {
    const options = { isolationLevel: 1, maxWaitMs: 0 };
    const { highWatermark, lastStableOffset } = await client.fetch(topic, 0, 0n, options);
    return [highWatermark, lastStableOffset];
  };

  await producer.add(topic);
  await untilSucceeded(client, 'a transactional Produce', async () => await write(0));
  await producer.end(true);

  // The follower confirms the record, and not the marker behind it.
  await client.eventually(
    async () => await confirm(1n),
    (batches) => batches > 0,
  );
  expect('TXN-033', await ends(), 'high watermark and last stable offset').equals([1n, 0n]);
  expect('TXN-033', (await describeTransaction(client, transactionalId)).transactionState, 'state').equals(
    'PrepareCommit',
  );
  return { producer, topic, confirm, write, ends };
}

const refusalsOf = ({ producer, topic }: WaitingCommit): Refusal[] => [
  { id: 'TXN-023', what: 'AddPartitionsToTxn', error, send: async () => await producer.tryAddOne(topic) },
  {
    id: 'TXN-023',
    what: 'AddOffsetsToTxn',
    error,
    send: async () => await producer.tryAddOffsets(groupIdFor(topic)),
  },
  { id: 'TXN-023', what: 'InitProducerId', error, send: async () => (await producer.tryInit()).errorCode },
  {
    id: 'TXN-006',
    what: 'the same EndTxn',
    error,
    send: async () => (await producer.tryEnd(true)).errorCode,
  },
  {
    id: 'TXN-006',
    what: 'EndTxn with the other result',
    error: ['INVALID_TXN_STATE', error],
    send: async () => (await producer.tryEnd(false)).errorCode,
  },
];

export default defineCase({
  id: 'transactions/unreplicated-marker',
  why: 'Until all in-sync replicas have the marker, an election can remove it.',
  checks: ['TXN-033', 'TXN-023', 'TXN-006', 'TXN-044'],
  controllers: 1,
  apis: { ...transactionApis, Fetch: 15, AddOffsetsToTxn: 0, DescribeTransactions: 0 },
  config: { ...fakeBrokerConfig, 'replica.lag.time.max.ms': '600000' },
  // The topic of the coordinator must exist before a fake broker could get its partitions.
  destructive: true,

  async run(context) {
    // The case acts as a follower that confirms the record of a committed transaction, but not its marker.
    // Until it does, the transaction stays in PrepareCommit, the last stable offset does not move, and the
    // producer cannot begin another one.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    await findCoordinator(client, topicName('producer'));
    const follower = await joinCluster(context);
    const { producer, topic, confirm, write, ends } = await expectRefusals(context, async (named) => {
      const commit = await commitWithoutFollower(named, follower);
      const read = async (): Promise<unknown> =>
        await describeTransaction(client, commit.producer.transactionalId);
      return { ...commit, read, refusals: refusalsOf(commit) };
    });

    const other = topicName('other');
    await createOnBrokers(context, other, [node]);
    await context.eachExample(
      new Set([
        client.version('Produce', versionsBeforeKip890.Produce),
        client.version('Produce', versionsBeforeKip890.Produce + 1),
      ]),
      async (version) => {
        const { errorCode } = await producer.tryWrite(other, 'early', { version });
        expect('TXN-044', errorCode, `error code of Produce version ${version}`).isError(
          version > versionsBeforeKip890.Produce ? error : 'NOT_ENOUGH_REPLICAS',
        );
        expect('TXN-044', await readEndOffset(client, other), 'log end offset after it').equals(0n);
      },
    );

    await confirm(2n);
    expect(
      'TXN-033',
      await finalErrorOfEndTxn(client, producer, true),
      'error code of EndTxn when the follower has the marker',
    ).isError('NONE');
    expect('TXN-033', await ends(), 'final high watermark and last stable offset').equals([2n, 2n]);

    if (!context.enforces('TXN-044')) return;
    await producer.add(topic);
    await producer.end(false);
    await client.waitFor(
      preparation('the abort marker'),
      async () => await confirm(2n),
      (batches) => batches > 0,
    );
    const late = await write(1);
    expect('TXN-044', late.errorCode, 'error code of a batch after its unreplicated abort marker').isError(
      'NOT_ENOUGH_REPLICAS',
    );
    await confirm(3n);
  },
});

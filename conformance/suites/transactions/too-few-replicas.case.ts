import { defineCase } from '../../case.ts';
import { groupIdFor } from '../../driver/client/ids.ts';
import { promised } from '../../driver/waits.ts';
import { expectRefusal, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { partitionState, untilInSync, untilPartition } from '../../testkit/cluster/replicas.ts';
import { describeTransaction, markersIn } from '../../testkit/producers/describe-transactions.ts';
import type { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import {
  finalErrorOfEndTxn,
  newProducer,
  openProducer,
  retryUntilFinal,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

const internal = '__transaction_state';
/** A leader applies a change of the ISR a moment after its Metadata shows it. */
const applyMs = 1_000;

export default defineCase({
  id: 'transactions/too-few-replicas',
  why: 'A coordinator that could not store a change must neither act on it nor stay blocked by it.',
  checks: ['TXN-043'],
  since: '3.0',
  apis: { ...transactionApis, AddOffsetsToTxn: 0, DescribeTransactions: 0 },
  needs: ['config', 'restart'],
  config: {
    'transaction.state.log.num.partitions': '1',
    'transaction.state.log.replication.factor': '2',
    'transaction.state.log.min.isr': '2',
  },
  nodes: 3,
  down: 2,
  destructive: true,

  async run(context) {
    // Stop the follower of the transaction log, so that the coordinator cannot store a change. Each request
    // must get COORDINATOR_NOT_AVAILABLE and change nothing. When the follower is back, every transaction
    // must be able to go on.
    const { client, cluster, expect, topicName } = context;
    const begin = async (name: string): Promise<TransactionalProducer> =>
      await openProducer(context, { name, timeoutMs: 600_000 });
    // A state cannot be prepared again without the replicas, so each request has its own transaction.
    const open = [await begin('partitions'), await begin('offsets'), await begin('aborting')] as const;
    const [ending, replaced, idle] = [await begin('ending'), await begin('replaced'), await begin('idle')];
    const unknown = await newProducer(context, { name: 'unknown' });
    const { leader: coordinator, replicas } = await untilPartition(
      client,
      internal,
      ({ leader }) => leader !== -1,
      promised('GUA-003', 'a leader of the transaction log'),
    );
    const follower = replicas.find((node) => node !== coordinator)!;
    const third = cluster.nodes.find((node) => !replicas.includes(node))!;
    const [topic, strict] = [topicName(), topicName('strict')];
    await client.createTopic(topic, { partitions: open.length + 1, replicas: [coordinator] });
    await client.createTopic(strict, {
      replicas: [coordinator, third],
      configs: { 'min.insync.replicas': '2' },
    });
    await untilInSync(client, strict, [coordinator, third]);
    await ending.add(strict);
    await ending.write(strict, 'a');
    for (const [partition, producer] of open.entries()) {
      await producer.add(topic, partition);
      await producer.write(topic, 'a', { partition });
    }
    await replaced.add(topic, open.length);
    const stop = async (node: number, of: string): Promise<void> => {
      await cluster.stop(node, 'clean');
      await client.waitFor(
        promised('ISR-001', `broker ${node} to leave the ISR`),
        async () => await partitionState(client, of, { connection: idle.connection }),
        ({ isr }) => !isr.includes(node),
      );
      await client.sleep(applyMs);
    };
    // This transaction is decided, and its marker has to wait for the third broker.
    await stop(third, strict);
    await ending.end(true);
    await stop(follower, internal);

    const [id, error] = ['TXN-043', 'COORDINATOR_NOT_AVAILABLE'] as const;
    const refusals: readonly Refusal[] = [
      {
        id,
        what: 'AddPartitionsToTxn',
        error,
        send: async () => await open[0].tryAddOne(topic, open.length),
      },
      {
        id,
        what: 'AddOffsetsToTxn',
        error,
        send: async () => await open[1].tryAddOffsets(groupIdFor(topic)),
      },
      { id, what: 'EndTxn', error, send: async () => (await open[2].tryEnd(false)).errorCode },
    ];
    const unchanged: number[] = [];
    await context.eachExample(refusals.entries(), async ([at, refusal]) => {
      const read = async (): Promise<unknown> => await describeTransaction(client, open[at]!.transactionalId);
      if (await expectRefusal(context, refusal, read)) unchanged.push(at);
    });
    const starting = Object.entries({
      'a new id': unknown,
      'an idle id': idle,
      'an id with an open transaction': replaced,
    });
    await context.eachExample(starting, async ([what, producer]) => {
      // A broker that still has to get producer ids answers COORDINATOR_LOAD_IN_PROGRESS (14).
      const { errorCode } = await client.eventually(
        async () => await producer.tryInit(),
        (answer) => answer.errorCode !== 14,
      );
      expect(id, errorCode, `error code of InitProducerId for ${what}`).isError(error);
    });

    await cluster.start(third);
    await markersIn(client, strict, 0, 1);
    await client.sleep(applyMs);
    await cluster.start(follower);
    await untilInSync(client, internal, replicas);
    await context.eachExample(unchanged, async (at) => {
      const after = `after the refused ${refusals[at]!.what}`;
      const errorCode = await finalErrorOfEndTxn(client, open[at]!, true);
      const label = `error code of EndTxn ${after}, when the follower is back`;
      if (!expect(id, errorCode, label).isError('NONE').passed) return;
      const values = await committedValues(client, topic, 1, at);
      expect(id, values, `committed records ${after}`, 'log').equals(['a0']);
    });
    await context.eachExample(starting, async ([what, producer]) => {
      const { errorCode } = await retryUntilFinal(client, async () => await producer.tryInit());
      expect(id, errorCode, `error code of InitProducerId for ${what} when the follower is back`).isError(
        'NONE',
      );
    });
    const look = async (): Promise<unknown> =>
      (await describeTransaction(client, ending.transactionalId)).transactionState;
    const state = await client.eventually(look, (found) => found === 'CompleteCommit');
    expect(id, state, 'state of the transaction whose marker was written meanwhile').equals('CompleteCommit');
  },
});

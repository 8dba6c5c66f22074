import { type CaseContext, defineCase } from '../../case.ts';
import { transactionErrors } from '../../driver/client/retriable-errors.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { promised } from '../../driver/waits.ts';
import { electingApis } from '../../testkit/admin/move-leader.ts';
import { listedPartitions, partitionOfKey } from '../../testkit/cluster/internal-topics.ts';
import { partitionState, untilPartition } from '../../testkit/cluster/replicas.ts';
import {
  findCoordinator,
  fixedCoordinator,
  openProducer,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import { committedIn } from '../../testkit/records/read-committed.ts';

const stateTopic = '__transaction_state';
const timeoutMs = 10_000;

/** Returns whether the running broker has become the coordinator of this id. No subject has to allow that. */
async function tryMoveCoordinator({ client }: CaseContext, id: string, node: number): Promise<boolean> {
  if (!Object.keys(electingApis).every((api) => client.versions(api))) return false;
  const partitions = await listedPartitions(client, stateTopic);
  const found = partitions.find((one) => one.partitionIndex === partitionOfKey(id, partitions.length));
  if (found === undefined) return false;
  const { partitionIndex, replicaNodes } = found;
  const replicas = [...new Set([node, ...replicaNodes])].slice(0, replicaNodes.length);
  const topics = [{ name: stateTopic, partitions: [{ partitionIndex, replicas }] }];
  const { responses } = await client.call('AlterPartitionReassignments', 0, { timeoutMs, topics });
  if (responses[0]?.partitions[0]?.errorCode !== 0) return false;
  const elect = async (): Promise<boolean> => {
    const topicPartitions = [{ topic: stateTopic, partitions: [partitionIndex] }];
    await client.call('ElectLeaders', client.version('ElectLeaders', 2), { topicPartitions, timeoutMs });
    return (await findCoordinator(client, id)) === node;
  };
  return await client.within(timeoutMs, elect, Boolean);
}

/** Waits until the partition of a stopped broker has no leader. On shared storage another broker leads it. */
async function untilWithoutLeader(context: CaseContext, topic: string, stopped: number): Promise<void> {
  const { client, cluster } = context;
  if (context.enforces('ELE-002')) {
    const awaited = promised('ELE-002', 'a partition without a leader');
    await untilPartition(client, topic, ({ leader }) => leader === -1, awaited);
    return;
  }

  const leader = await client.within(
    2 * (cluster.waits.failoverMs ?? thresholds.failoverMs),
    async () => (await partitionState(client, topic))?.leader,
    (named) => named !== undefined && named !== stopped,
  );
  if (leader !== -1)
    context.untestable('the partition still has a leader after its only replica has stopped');
}

export default defineCase({
  id: 'transactions/lost-leader',
  why: 'A partition that misses its marker holds back its READ_COMMITTED consumers, and may lose committed records.',
  checks: ['TXN-020'],
  since: '3.0',
  apis: transactionApis,
  needs: ['restart'],
  optionalConfig: fixedCoordinator,
  nodes: 3, // A coordinator that replicates its state needs two of them.
  destructive: true,

  async run(context) {
    // Commit a transaction while its partition has no leader. The coordinator must write the marker when the
    // leader is back.
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    const producer = await openProducer(context);
    const coordinator = await findCoordinator(client, producer.transactionalId);
    const leader = cluster.nodes.find((node) => node !== coordinator)!;
    await client.createTopic(topic, { replicas: [leader] });
    await producer.add(topic);
    await producer.write(topic, 'a');
    await cluster.stop(leader, 'clean');
    await untilWithoutLeader(context, topic, leader);
    await producer.end(true);
    // A coordinator that gets the id back must send the pending marker again.
    const third = cluster.nodes.find((node) => node !== coordinator && node !== leader)!;
    const hasReturned =
      (await tryMoveCoordinator(context, producer.transactionalId, third)) &&
      (await tryMoveCoordinator(context, producer.transactionalId, coordinator));
    if (!hasReturned)
      context.noteGap('not-occurred', 'a move of the coordinator while the marker is pending', []);
    producer.followCoordinator();
    await cluster.start(leader);
    await untilPartition(
      client,
      topic,
      (state) => state.leader === leader,
      promised('GUA-003', 'the leader after its return'),
    );

    const untilCompleted = async (): Promise<unknown> =>
      await client.waitFor(
        promised('TXN-020', 'the completion of the transaction'),
        async () => await producer.tryEnd(true),
        ({ errorCode }) => !transactionErrors.has(errorCode),
      );
    await untilCompleted();
    // A missing marker shows without a wait: the next abort then applies to the first record too.
    await producer.add(topic);
    await producer.write(topic, 'b');
    await producer.end(false);
    await producer.add(topic);
    await producer.write(topic, 'c');
    await producer.end(true);
    const values = await client.eventually(
      async () => (await committedIn(client, topic)).map(({ value }) => value),
      (found) => found.includes('c0'),
    );
    expect('TXN-020', values, 'committed records once the partition had a leader again', {
      compares: 'log',
      key: 'committed-without-leader',
    }).equals(['a0', 'c0']);

    // A coordinator without followers sends the marker at once, while a killed broker is still the leader.
    if (!context.offers('kill') || !('transaction.state.log.replication.factor' in context.config)) return;
    await producer.add(topic);
    await producer.write(topic, 'd');
    await cluster.stop(leader, 'kill');
    await producer.end(true);
    await cluster.start(leader);
    await untilCompleted();
  },
});

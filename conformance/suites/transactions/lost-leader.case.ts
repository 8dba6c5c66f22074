import { defineCase } from '../../case.ts';
import { transactionErrors } from '../../driver/retriable-errors.ts';
import { promised } from '../../driver/waits.ts';
import { untilPartition } from '../../testkit/cluster/replicas.ts';
import {
  findCoordinator,
  fixedCoordinator,
  openProducer,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import { committedIn } from '../../testkit/records/read-committed.ts';

export default defineCase({
  id: 'transactions/lost-leader',
  why: 'A partition that misses its marker holds back its READ_COMMITTED consumers, and may lose committed records.',
  checks: ['TXN-020'],
  since: '3.0',
  apis: transactionApis,
  needs: ['lifecycle'],
  optionalConfig: fixedCoordinator,
  nodes: 3, // A coordinator that replicates its state needs two of them.
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    const producer = await openProducer(context);
    const coordinator = await findCoordinator(client, producer.transactionalId);
    const leader = cluster.nodes.find((node) => node !== coordinator)!;
    await client.createTopic(topic, { replicas: [leader] });
    await producer.add(topic);
    await producer.write(topic, 'a');
    await cluster.stop(leader, 'clean');
    await untilPartition(
      client,
      topic,
      (state) => state.leader === -1,
      promised('ELE-002', 'a partition without a leader'),
    );
    await producer.end(true);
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
    if (!context.offers('crash') || !('transaction.state.log.replication.factor' in context.config)) return;
    await producer.add(topic);
    await producer.write(topic, 'd');
    await cluster.stop(leader, 'kill');
    await producer.end(true);
    await cluster.start(leader);
    await untilCompleted();
  },
});

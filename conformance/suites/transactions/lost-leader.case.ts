import { defineCase } from '../../case.ts';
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
  apis: { ...transactionApis, DescribeTransactions: 0 },
  needs: ['lifecycle', 'crash'],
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
    await cluster.stop(leader, 'kill');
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

    const stateNow = async (): Promise<unknown> => {
      const body = { transactionalIds: [producer.transactionalId] };
      const answer = await client.call('DescribeTransactions', 0, body);
      return answer.transactionStates[0]!.transactionState;
    };
    const state = await client.eventually(stateNow, (now) => now === 'CompleteCommit');
    expect('TXN-020', state, 'state of the transaction').equals('CompleteCommit');
    const values = (await committedIn(client, topic)).map(({ value }) => value);
    expect('TXN-020', values, 'committed records once the partition had a leader again', 'log').equals([
      'a0',
    ]);
  },
});

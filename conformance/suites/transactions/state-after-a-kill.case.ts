import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { fetchOffset } from '../../testkit/groups/committed-offsets.ts';
import { describeTransaction } from '../../testkit/producers/describe-transactions.ts';
import {
  commitOffset,
  groupOffsetApis,
  stableOffset,
} from '../../testkit/producers/transactional-offsets.ts';
import type { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { finalErrorOfEndTxn, openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';
import type { Tree } from '../../wire/tree.ts';

const timeoutMs = 590_000;
const names = ['fenced', 'open', 'committed', 'aborted'] as const;

export default defineCase({
  id: 'transactions/state-after-a-kill',
  why: 'A new coordinator must preserve all transaction state that the previous one acknowledged.',
  checks: ['TXN-027', 'TXN-010'],
  since: '3.0',
  apis: { ...transactionApis, ...groupOffsetApis, DescribeTransactions: 0 },
  needs: ['restart', 'kill'],
  optionalConfig: { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500' },
  destructive: true,

  async run(context) {
    // Prepare transactional ids in the four states of `names`, and one with a short timeout, and kill their
    // coordinators. Each must be described and must behave as before, and the short one must still time out.
    const { client, cluster, expect, topicName } = context;
    const [one, other, groupId] = [topicName('one'), topicName('other'), topicName('group')];
    for (const topic of [one, other]) await client.createTopic(topic, { partitions: 2 });
    const before: TransactionalProducer[] = [];
    for (const name of names) {
      const producer = await openProducer(context, { name, timeoutMs });
      await producer.init();
      before.push(producer);
      if (name === 'fenced') continue;
      await producer.add(one, 0, 1);
      await producer.add(other, 1);
      await producer.write(other, name, { partition: 1 });
      if (name === 'open') await commitOffset(client, producer, { groupId, topic: one, offset: 7n });
      else await producer.finish(name === 'committed');
    }
    const describe = async (): Promise<Tree[]> => {
      const rows: Tree[] = [];
      for (const { transactionalId } of before) rows.push(await describeTransaction(client, transactionalId));
      return rows;
    };
    const described = await describe();
    const ofOldEpoch = 'error code of EndTxn with the previous epoch';
    const fencing = await finalErrorOfEndTxn(
      client,
      before[0]!.claiming({ producerEpoch: before[0]!.producerEpoch - 1 }),
      true,
    );
    expect
      .undeclared('TXN-003', fencing, ofOldEpoch)
      .isOneOfErrors(['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH']);
    const late = await openProducer(context, { name: 'late', timeoutMs: 3_000 });
    await late.add(other, 0);

    const coordinators = new Set([await client.coordinatorOf('group', groupId)]);
    for (const { transactionalId } of [...before, late])
      coordinators.add(await client.coordinatorOf('transaction', transactionalId));
    for (const node of coordinators) await cluster.restart(node, 'kill');
    for (const topic of [one, other])
      for (const partition of [0, 1]) await untilServed(client, topic, partition);

    expect('TXN-027.1', await describe(), 'DescribeTransactions after the kill').equals(described);
    const [fenced, open, committed, aborted] = before.map((producer) => producer.followCoordinator()) as [
      TransactionalProducer,
      TransactionalProducer,
      TransactionalProducer,
      TransactionalProducer,
    ];
    await independently(context, async () => {
      const old = fenced.claiming({ producerEpoch: fenced.producerEpoch - 1 });
      expect('TXN-027.1', await finalErrorOfEndTxn(client, old, true), ofOldEpoch, 'error').equals(fencing);
    });
    await context.eachRequiredExample(
      [
        [committed, true],
        [aborted, false],
      ] as const,
      async ([producer, result]) => {
        expect(
          'TXN-027.1',
          await finalErrorOfEndTxn(client, producer, result),
          'error code of a repeated EndTxn',
        ).isError('NONE');
        expect(
          'TXN-027.1',
          await finalErrorOfEndTxn(client, producer, !result),
          'error code of EndTxn with the other result',
        ).isError('INVALID_TXN_STATE');
      },
    );
    const { committedOffset } = await fetchOffset(client, groupId, one);
    expect('TXN-027.2', committedOffset, 'offset of the open transaction').equals(-1n);
    expect(
      'TXN-027.1',
      await finalErrorOfEndTxn(client, open, true),
      'error code of the commit of the open transaction',
    )
      .isError('NONE')
      .orStop();
    expect('TXN-027.1', await committedValues(client, other, 2, 1), 'committed records', 'log').equals([
      'open0',
      'committed0',
    ]);
    expect('TXN-027.2', await stableOffset(client, groupId, one), 'offset after the commit').equals(7n);

    const look = async (): Promise<unknown> =>
      (await describeTransaction(client, late.transactionalId)).transactionState;
    const state = await client.eventually(look, (found) => found !== 'Ongoing');
    expect('TXN-010.1', state, 'state of a transaction beyond its timeout').notEquals('Ongoing');
  },
});

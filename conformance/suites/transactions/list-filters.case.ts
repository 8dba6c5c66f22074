import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { describeTransaction } from '../../testkit/producers/describe-transactions.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import type { Tree } from '../../wire/tree.ts';

const hourMs = 3_600_000n;

export default defineCase({
  id: 'transactions/list-filters',
  why: 'An operator looks for the few transactions that have been open for a long time.',
  checks: ['TXN-031', 'TXN-017'],
  since: '3.8',
  apis: { ...transactionApis, ListTransactions: 1, DescribeTransactions: 0 },

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const [open, done] = [
      await openProducer(context, { name: 'open' }),
      await openProducer(context, { name: 'done' }),
    ];
    await done.add(topic);
    await done.finish(true);
    await open.add(topic);
    await client.sleep(1_100);
    const version = client.version('ListTransactions');
    const list = async (filters: Tree): Promise<Tree> =>
      await client.call('ListTransactions', version, {
        stateFilters: [],
        producerIdFilters: [],
        ...filters,
      });
    const listed = async (filters: Tree): Promise<unknown> => {
      const rows = asList((await list(filters)).transactionStates);
      return [open, done].flatMap(({ transactionalId }) =>
        rows.filter((row) => row.transactionalId === transactionalId),
      );
    };
    const [ongoing, complete] = [
      { transactionalId: open.transactionalId, producerId: open.producerId, transactionState: 'Ongoing' },
      {
        transactionalId: done.transactionalId,
        producerId: done.producerId,
        transactionState: 'CompleteCommit',
      },
    ];

    expect('TXN-017.2', await listed({}), 'rows without a filter').equals([ongoing, complete]);
    const both = { stateFilters: ['Ongoing'], producerIdFilters: [done.producerId] };
    expect(
      'TXN-017.2',
      await listed(both),
      'rows with the state of one and the producer id of the other',
    ).equals([]);
    const { partitions } = await describeTransaction(client, done.transactionalId);
    expect('TXN-017.1', partitions, 'partitions of a completed transaction').equals([]);

    const stateFilters = ['Ongoing', 'Unheard'];
    expect
      .undeclared('RSP-008.1', (await list({ stateFilters })).unknownStateFilters, 'unknown states')
      .equals(['Unheard']);
    expect(
      'TXN-031.1',
      await listed({ stateFilters, durationFilter: 1_000n }),
      'open for more than a second',
    ).equals([ongoing]);
    expect(
      'TXN-031.1',
      await listed({ stateFilters, durationFilter: hourMs }),
      'open for more than an hour',
    ).equals([]);
    if (version >= 2) {
      expect(
        'TXN-031.2',
        await listed({ transactionalIdPattern: '.*done.*' }),
        'rows that match .*done.*',
      ).equals([complete]);
      expect(
        'TXN-031.2',
        await listed({ transactionalIdPattern: 'done' }),
        'rows that match a part of an id',
      ).equals([]);
      expect(
        'TXN-031',
        (await list({ transactionalIdPattern: '(' })).errorCode,
        'error code for an invalid expression',
      ).isError('INVALID_REGULAR_EXPRESSION');
    }
    await open.finish(false);
  },
});

import { type CaseContext, defineCase } from '../../case.ts';
import { newProducer, openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import type { Tree } from '../../wire/tree.ts';

async function described({ client }: CaseContext, transactionalId: string): Promise<Tree> {
  const body = { transactionalIds: [transactionalId] };
  const answer = await client.call('DescribeTransactions', 0, body);
  return answer.transactionStates[0]!;
}

/** The listed transactional ids among these, sorted. */
async function listed({ client }: CaseContext, ids: readonly string[], filters: Tree): Promise<unknown> {
  const body = { stateFilters: [], producerIdFilters: [], ...filters };
  const answer = await client.call('ListTransactions', 0, body);
  const found = answer.transactionStates.map((one) => one.transactionalId);
  return ids.filter((id) => found.includes(id));
}

export default defineCase({
  id: 'transactions/administration',
  why: 'An operator looks for the producer whose transaction holds back the consumers.',
  checks: ['TXN-017'],
  since: '3.0',
  apis: { ...transactionApis, DescribeTransactions: 0, ListTransactions: 0 },

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { partitions: 2 });
    const idle = await openProducer(context, { name: 'idle' });
    // The timeout of the last InitProducerId counts.
    await openProducer(context, { name: 'busy' });
    const busy = await openProducer(context, { name: 'busy', timeoutMs: 50_000 });
    await busy.add(topic, 0, 1);
    const { transactionalId, producerId, producerEpoch } = busy;
    const state = await described(context, transactionalId);
    const [partitions] = state.topics as readonly Tree[];
    const found = {
      errorCode: state.errorCode,
      state: state.transactionState,
      timeout: state.transactionTimeoutMs,
      producerId: state.producerId,
      producerEpoch: state.producerEpoch,
      topic: partitions?.topic,
      partitions: [...((partitions?.partitions ?? []) as readonly number[])].sort(),
    };
    expect('TXN-017.1', found, 'description of the open transaction').equals({
      errorCode: 0,
      state: 'Ongoing',
      timeout: 50_000,
      producerId,
      producerEpoch,
      topic,
      partitions: [0, 1],
    });
    const unknown = await newProducer(context, { name: 'unknown' });
    const nothing = await described(context, unknown.transactionalId);
    expect('TXN-017', nothing.errorCode, 'error code for an unknown id').isError(
      'TRANSACTIONAL_ID_NOT_FOUND',
    );

    const ids = [idle.transactionalId, transactionalId, unknown.transactionalId];
    const [idleId, busyId] = ids;
    await context.eachExample(
      [
        ['without filters', {}, [idleId, busyId]],
        ['with state Ongoing', { stateFilters: ['Ongoing'] }, [busyId]],
        ['with state Empty', { stateFilters: ['Empty'] }, [idleId]],
        ['with the producer id of the open one', { producerIdFilters: [producerId] }, [busyId]],
      ] as const,
      async ([what, filters, wanted]) => {
        expect('TXN-017.2', await listed(context, ids, filters), `listed ids ${what}`).equals(wanted);
      },
    );
    await busy.finish(false);
  },
});

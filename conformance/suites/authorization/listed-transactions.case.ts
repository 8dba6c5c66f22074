import { defineCase } from '../../case.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { Acls, aclApis, allow, valuesAt } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/listed-transactions',
  why: 'A transaction names topics that the user may not know.',
  checks: ['ACL-012'],
  needs: ['acls'],
  apis: { ...aclApis, ...transactionApis, ListTransactions: 0, DescribeTransactions: 0 },

  async run(context) {
    const { client, security, expect, topicName } = context;
    const [shown, hidden] = [topicName('shown'), topicName('hidden')];
    for (const topic of [shown, hidden]) await client.createTopic(topic);
    const producer = await openProducer(context);
    const { transactionalId } = producer;
    for (const topic of [shown, hidden]) await producer.add(topic);
    const ann = await security.user();
    const acls = new Acls(context);

    const listed = async () =>
      valuesAt(
        await security.as(ann).call('ListTransactions', 0, {}),
        'transactionStates.transactionalId',
      ).includes(transactionalId);
    await acls.set(allow(ann, 'Describe', 'Cluster'));
    expect('ACL-012.2', await listed(), 'ListTransactions has the id with Describe on the cluster').equals(
      false,
    );
    await acls.set(
      allow(ann, 'Describe', 'TransactionalId', transactionalId),
      allow(ann, 'Describe', 'Topic', shown),
    );
    expect(
      'ACL-012.1',
      await acls.soon(listed, true),
      'ListTransactions has the id with Describe on it',
    ).equals(true);
    const described = async () =>
      valuesAt(
        await security.as(ann).call('DescribeTransactions', 0, { transactionalIds: [transactionalId] }),
        'transactionStates.topics.topic',
      );
    expect('ACL-012.1', await acls.soon(described, [shown]), 'topics in DescribeTransactions').equals([
      shown,
    ]);
    await producer.finish(false);
  },
});

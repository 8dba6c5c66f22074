import { defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { Coordinator, elsewhere } from '../../testkit/cluster/coordinator.ts';
import { createDurableTopic, topicApis } from '../../testkit/cluster/durable-topics.ts';
import { Partition } from '../../testkit/cluster/partition-requests.ts';
import { TransactionalProducer, transactionApis } from '../../testkit/producers/transactional-producer.ts';

export default defineCase({
  id: 'guarantees/one-transaction-coordinator',
  why: 'A second instance of an application must fence the first, also if it asks another broker.',
  checks: ['GUA-028'],
  nodes: 3,
  apis: { ...topicApis, ...transactionApis },

  async run(context) {
    const { expect, topicName } = context;
    const brokers = new Brokers(context);
    const topic = topicName();
    await createDurableTopic(brokers, topic);
    const coordinator = new Coordinator(brokers, 'transaction', topicName('producer'));

    for (const node of brokers.others(await coordinator.node())) {
      const first = await TransactionalProducer.open(coordinator);
      const { errorCode } = await brokers.needed(
        'an answer to InitProducerId',
        async () => await brokers.ask(node, ...first.initRequest),
      );
      if (errorCode === 0) {
        const added = await first.add(new Partition(brokers, topic));
        const what = `error code for the first producer after broker ${node} has admitted a second`;
        expect('GUA-028', added, what).notEquals(0);
      } else
        expect('GUA-028', errorCode, `error code of InitProducerId at broker ${node}`).isOneOfErrors(
          elsewhere,
        );
    }
  },
});

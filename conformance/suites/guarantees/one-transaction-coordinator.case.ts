import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { Coordinator, coordinatorMovedErrors } from '../../testkit/cluster/coordinator.ts';
import { createDurableTopic, topicApis } from '../../testkit/cluster/durable-topics.ts';
import { openFailoverProducer } from '../../testkit/producers/failover-producer.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';

export default defineCase({
  id: 'guarantees/one-transaction-coordinator',
  why: 'A second instance of an application must fence the first, even if it uses another broker.',
  checks: ['GUA-028'],
  nodes: 3,
  apis: { ...topicApis, ...transactionApis },

  async run(context) {
    // Send InitProducerId for a transactional id in use to the brokers that are not its coordinator. Each
    // must redirect the client, or else the first producer must be fenced.
    const { expect, topicName } = context;
    const brokers = new Brokers(context);
    const topic = topicName();
    await createDurableTopic(brokers, topic);
    const coordinator = new Coordinator(brokers, 'transaction', topicName('producer'));

    await context.eachRequiredExample(brokers.others(await coordinator.node()), async (node) => {
      const first = await openFailoverProducer(coordinator);
      const { errorCode } = await brokers.waitFor(
        preparation('a response to InitProducerId'),
        async () => await brokers.ask(node, ...first.initRequest()),
      );
      if (errorCode === 0) {
        const added = await first.tryAddOne(topic);
        const what = `error code for the first producer after broker ${node} has admitted a second`;
        expect('GUA-028', added, what, 'error').notEquals(0);
      } else
        expect('GUA-028', errorCode, `error code of InitProducerId at broker ${node}`).isOneOfErrors(
          coordinatorMovedErrors,
        );
    });
  },
});

import { defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { controllerOf } from '../../testkit/cluster/controllers.ts';
import { createDurableTopic } from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';
import { Traffic } from '../../testkit/records/traffic.ts';

export default defineCase({
  id: 'guarantees/lost-with-controller',
  why: 'A new controller has had no contact with a broker that was lost before its election, and must still replace it.',
  checks: ['GUA-063', 'GUA-014'],
  nodes: 3,
  needs: ['kill'],
  apis: partitionApis,
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName, untestable } = context;
    const brokers = new Brokers(context);
    const topic = topicName();
    const view = await createDurableTopic(brokers, topic, { partitions: 3 });
    const named = await controllerOf(client);
    const amongBrokers = cluster.nodes.includes(named) ? named : cluster.nodes[0]!;
    const controllers = cluster.controllers.length > 0 ? cluster.controllers : [amongBrokers];
    const chosen = view.partitions.find(({ leader }) => !controllers.includes(leader));
    if (chosen === undefined) return untestable('the controller leads every partition');
    const traffic = await Traffic.begin(new Partition(brokers, topic, chosen.partition));
    const lost = traffic.leader;
    if (controllers.includes(lost)) untestable('the controller has become the leader of the partition');

    await brokers.kill(lost, ...controllers);
    await brokers.start(...controllers);
    const record = await brokers.afterFailover(traffic.tryWrite);
    expect('GUA-063', record, `an acknowledged record without broker ${lost}`).isPresent().orStop();
    const log = await traffic.finalLog();
    expect('GUA-014', log, 'acknowledged records').containsRecords(traffic.acknowledged);
  },
});

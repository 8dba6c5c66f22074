import { defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { controllerOf } from '../../testkit/cluster/controllers.ts';
import { untilTopicInSync } from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';
import { TopicChanges } from '../../testkit/cluster/topic-changes.ts';
import { Traffic } from '../../testkit/records/traffic.ts';

export default defineCase({
  id: 'guarantees/paused-controller',
  why: 'A controller that was paused still acts as the controller, and its view of brokers and topics is stale.',
  checks: ['GUA-080', 'GUA-061', 'GUA-014'],
  nodes: 3,
  needs: ['pause', 'kill'],
  apis: partitionApis,
  destructive: true,

  async run(context) {
    // Pause the controller while topics are created and deleted and a record is written. After it resumes,
    // every broker must know these changes, and no acknowledged record may be lost.
    const { client, cluster, expect, topicName } = context;
    const brokers = new Brokers(context);
    const changes = new TopicChanges(context, brokers);
    const topic = topicName();
    await changes.createDurable(topic);
    const traffic = await Traffic.begin(new Partition(brokers, topic));
    // Where the controllers are no brokers, the paused broker has only an old view.
    const named = await controllerOf(client);
    const paused = cluster.nodes.includes(named) ? named : traffic.leader;

    await brokers.pause(paused);
    await changes.replaceTopic();
    await changes.replaceTopic();
    await traffic.write();
    await brokers.resume(paused);
    await changes.expectAtEveryBroker('GUA-080');
    await untilTopicInSync(brokers, topic);

    // It must also notice the loss of its successor.
    const successor = await controllerOf(client);
    await brokers.kill(
      brokers.others(paused).find((node) => node === successor) ?? brokers.others(paused)[0]!,
    );
    await changes.replaceTopic();
    await changes.expectAtEveryBroker('GUA-080');
    await traffic.write();
    const log = await traffic.finalLog();
    expect('GUA-014', log, 'acknowledged records').containsRecords(traffic.acknowledged);
  },
});

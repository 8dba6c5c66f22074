import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import { newTopic } from '../../testkit/admin/topics.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { controllerOf } from '../../testkit/cluster/controllers.ts';
import { readTopicView, topicApis } from '../../testkit/cluster/durable-topics.ts';
import { TopicChanges } from '../../testkit/cluster/topic-changes.ts';

/** Longer than a controller needs to notice that it has lost the others. */
const timeoutMs = 5_000;

export default defineCase({
  id: 'guarantees/isolated-controller',
  why: 'A controller that is cut off takes itself for the active one for a while. Its successor never learns of what it decides then.',
  checks: ['GUA-080', 'GUA-061'],
  nodes: 3,
  needs: ['isolate'],
  apis: topicApis,
  destructive: true,

  async run(context) {
    // Isolate the controller, and send it CreateTopics before and after the other nodes have changed the
    // metadata. Every topic that it acknowledges must exist at all brokers after it has rejoined.
    const { client, cluster, expect, topicName } = context;
    const brokers = new Brokers(context);
    const changes = new TopicChanges(context, brokers);
    await changes.replaceTopic();
    // Where the controllers are no brokers, the isolated broker can only forward the requests.
    const named = await controllerOf(client);
    const isolated = cluster.nodes.includes(named) ? named : cluster.nodes.at(-1)!;
    const [early, late] = await brokers.acceptedConnections(isolated, 2);

    const acknowledged: string[] = [];
    const tryCreation = async (connection: Connection, topic: string): Promise<void> => {
      const body = { topics: [newTopic(topic)], timeoutMs };
      await connection.send('CreateTopics', client.version('CreateTopics', 7), body);
      const answer = await brokers.answerOn(connection, timeoutMs + 1_000);
      if (asList(answer?.topics)[0]?.errorCode === NONE) acknowledged.push(topic);
    };
    await brokers.isolate(isolated);
    await tryCreation(early!, topicName('before-successor'));
    await changes.replaceTopic();
    await tryCreation(late!, topicName('after-successor'));
    await brokers.rejoin(isolated);

    await changes.expectAtEveryBroker('GUA-080');
    for (const topic of acknowledged)
      for (const node of cluster.nodes) {
        const errorCode = await brokers.eventually(
          async () => (await readTopicView(brokers, topic, node))?.errorCode,
          (code) => code === NONE,
        );
        const what = `error code at broker ${node} for a topic whose creation the isolated broker has acknowledged`;
        expect('GUA-080', errorCode, what).isError('NONE').orStop();
      }
  },
});

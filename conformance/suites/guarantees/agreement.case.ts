/**
 * Creates a topic and deletes it again, and asks each broker for Metadata after both steps. All must
 * eventually show the same cluster id, brokers and topic.
 */
import { isDeepStrictEqual } from 'node:util';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import {
  createTopic,
  deleteTopic,
  readTopicView,
  topicApis,
  type View,
} from '../../testkit/cluster/durable-topics.ts';

const partitions = 4;

const clusterIn = ({ clusterId, brokers }: View) => ({ clusterId, brokers });
const topicIn = (view: View) => ({ id: view.topicId, partitions: view.partitions.length });

export default defineCase({
  id: 'guarantees/agreement',
  why: 'A client must get the same view of the cluster from every broker.',
  checks: ['GUA-001', 'GUA-002'],
  nodes: 3,
  apis: topicApis,

  async run(context) {
    const { cluster, expect, topicName } = context;
    const brokers = new Brokers(context);
    const topic = topicName();
    const settledAt = async (node: number, isWanted: (view: View) => boolean): Promise<View | undefined> =>
      await brokers.eventually(async () => await readTopicView(brokers, topic, node), isWanted);

    await createTopic(brokers, { name: topic, partitions, replicationFactor: 3 });
    const [asked, ...others] = cluster.nodes as [number, ...number[]];
    const first = await settledAt(
      asked,
      (view) => view.partitions.length === partitions && view.brokers.length >= cluster.nodes.length,
    );
    expect('GUA-002.1', first?.partitions.length, `number of partitions at broker ${asked}`)
      .equals(partitions)
      .orStop();
    const wanted = { cluster: clusterIn(first!), topic: topicIn(first!) };
    await context.eachRequiredExample(others, async (node) => {
      const view = await settledAt(node, (found) =>
        isDeepStrictEqual({ cluster: clusterIn(found), topic: topicIn(found) }, wanted),
      );
      expect('GUA-001', view && clusterIn(view), `cluster at broker ${node}`, 'cluster-state').equals(
        wanted.cluster,
      );
      expect('GUA-002.1', view && topicIn(view), `new topic at broker ${node}`, 'cluster-state').equals(
        wanted.topic,
      );
    });

    if (!context.canCheck({ DeleteTopics: 0 })) return;
    await deleteTopic(brokers, topic);
    await context.eachRequiredExample(cluster.nodes, async (node) => {
      const view = await settledAt(
        node,
        ({ errorCode }) => errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
      );
      expect('GUA-002.2', view?.errorCode, `error code of the deleted topic at broker ${node}`)
        .isError('UNKNOWN_TOPIC_OR_PARTITION')
        .orStop();
    });
  },
});

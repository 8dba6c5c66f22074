import { defineCase } from '../../case.ts';
import { untilNamed } from '../../driver/client/kept-leaders.ts';
import { metadataRequest, topicNamed, topicsOf } from '../../testkit/cluster/metadata.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import type { Tree } from '../../wire/tree.ts';
import { allPages, describedPartitions, describeTopics } from './topic-partitions.ts';

const statesOf = (topics: readonly (Tree | undefined)[]) =>
  topics
    .flatMap(describedPartitions)
    .sort((a, b) => Number(a.partitionIndex) - Number(b.partitionIndex))
    .map((one) => [
      one.partitionIndex,
      one.leaderId,
      one.leaderEpoch,
      one.replicaNodes,
      sortedIds(one.isrNodes),
    ]);

export default defineCase({
  id: 'metadata/described-partitions',
  why: 'Admin clients describe topics with DescribeTopicPartitions if a broker advertises it.',
  checks: ['META-023'],
  apis: { DescribeTopicPartitions: 0, Metadata: 10 },

  async run({ client, expect, topicName, untestable, recentExchanges }) {
    // DescribeTopicPartitions must agree with Metadata about a topic, list it among all topics, and not
    // create an unknown one.
    const [topic, missing] = [topicName('known'), topicName('missing')];
    const { topicId } = await client.createTopic(topic, { partitions: 3 });
    const version = client.version('Metadata', 12);
    const pages = await allPages(client, [topic], { limit: 2_000, mostPages: 4 });
    const entries = pages.map((page) => topicNamed(page, topic));
    expect('META-023.1', entries[0]?.errorCode, 'error code of the topic').isError('NONE').orStop();
    expect('META-023.1', entries[0]?.topicId, 'topic id').equals(topicId);
    const after = recentExchanges();
    const inMetadata = await untilNamed(
      async () =>
        statesOf([
          topicNamed(await client.call('Metadata', version, metadataRequest(version, [topic])), topic),
        ]),
      (states) => states.join() === statesOf(entries).join(),
    );
    expect('META-023.1', statesOf(entries), 'partitions', { after }).equals(inMetadata);

    const unknown = topicNamed(await describeTopics(client, [missing]), missing);
    expect('META-023', unknown?.errorCode, 'error code of an unknown topic').isError(
      'UNKNOWN_TOPIC_OR_PARTITION',
    );

    const ofAll = await allPages(client, [], { limit: 2_000, mostPages: 500 });
    const names = ofAll.flatMap(topicsOf).map(({ name }) => name);
    if (!names.includes(topic) && ofAll.at(-1)!.nextCursor !== null)
      untestable('the cluster has too many partitions');
    expect('META-023.1', names.includes(topic), 'the topic is among all topics').equals(true);
    expect('META-023.2', names.includes(missing), 'the unknown topic was created').equals(false);
  },
});

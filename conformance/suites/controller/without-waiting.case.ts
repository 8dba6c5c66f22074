import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { newTopic } from '../../testkit/admin/topics.ts';
import { metadataWithoutCreation, topicNamed } from '../../testkit/cluster/metadata.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'controller/without-waiting',
  why: 'The same error means in ZooKeeper mode that the change is in progress, and in KRaft mode that it was not made.',
  checks: ['TOP-052'],
  needs: ['zookeeper'],
  apis: { CreateTopics: 0, CreatePartitions: 0, DeleteTopics: 0 },
  axes: { timeoutMs: [0, -1] },

  async run({ client, expect, axis, topicName }) {
    // In ZooKeeper mode, create, grow and delete a topic with a timeout of 0 or less. Each request gets
    // REQUEST_TIMED_OUT, and is carried out all the same.
    const name = topicName();
    const version = client.version('Metadata', 12);
    const partitions = async (): Promise<number> => {
      const topic = topicNamed(
        await client.call('Metadata', version, metadataWithoutCreation(client, version, [name])),
        name,
      );
      return asList(topic?.partitions).length;
    };
    const changes: readonly (readonly [api: string, body: Tree, partitions: number])[] = [
      ['CreateTopics', { topics: [newTopic(name)] }, 1],
      ['CreatePartitions', { topics: [{ name, count: 2, assignments: null }] }, 2],
      ['DeleteTopics', { topicNames: [name] }, 0],
    ];
    for (const [api, body, wanted] of changes) {
      const answer = await client.request(api, client.version(api, 5), {
        ...body,
        timeoutMs: Number(axis.timeoutMs),
      });
      expect('TOP-052', firstErrorIn(answer), `error code of ${api}`).isError('REQUEST_TIMED_OUT');
      const found = await client.eventually(partitions, (count) => count === wanted);
      expect('TOP-052', found, `partitions after ${api}`).equals(wanted).orStop();
    }
  },
});

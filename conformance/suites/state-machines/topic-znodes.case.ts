import { defineCase } from '../../case.ts';
import { jsonOf, ZooKeeper } from '../../driver/client/zookeeper.ts';
import { eventualPartition } from '../../testkit/cluster/replicas.ts';
import { forceElection, storedController } from '../../testkit/cluster/zk-controller.ts';
import { readStateZnode } from '../../testkit/cluster/zk-topics.ts';

const malformedTopics = ['x', '{}', '{"version":1,"partitions":{"0":"1"}}'];
/** In this time a controller usually reads a new topic. */
const readMs = 1_000;

export default defineCase({
  id: 'state-machines/topic-znodes',
  why: 'Old tools create topics by writing znodes, and not every tool writes them correctly.',
  checks: ['STM-010', 'STM-011'],
  needs: ['zookeeper'],
  destructive: true,

  async run(context) {
    // Create a topic by writing its znode: it must get a leader and a topic id. Malformed topic znodes must
    // not stop the controller from creating later topics, or cause an election.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const zookeeper = await ZooKeeper.open(context);
    const before = await storedController(zookeeper);
    const create = async (name: string, data: string): Promise<void> =>
      await zookeeper.change({ create: `/brokers/topics/${name}`, data });
    const good = JSON.stringify({ version: 1, partitions: { 0: [node] } });

    const first = topicName('first');
    await create(first, good);
    const state = await eventualPartition(client, first, ({ leader }) => leader === node);
    expect('STM-010', state.leader, 'leader in Metadata', 'cluster-state').equals(node);
    const stored = await client.eventually(
      async () => jsonOf(await zookeeper.get(`/brokers/topics/${first}`)),
      ({ topic_id: id }) => id !== undefined,
    );
    expect('STM-010', stored.topic_id, 'topic id in the znode').equals(await client.topicId(first));

    const expectCreated = async (name: string, when: string): Promise<void> => {
      const topic = topicName(name);
      await create(topic, good);
      const { leader } = await eventualPartition(client, topic, (found) => found.leader === node);
      expect('STM-011', leader, `leader of a topic that was created ${when}`, 'cluster-state').equals(node);
    };
    const malformed = malformedTopics.map((data, at) => ({ name: topicName(`malformed-${at}`), data }));
    for (const [at, { name, data }] of malformed.entries()) {
      await create(name, data);
      // The controller may overlook this topic, if it reads it together with the malformed one.
      const next = topicName(`next-${at}`);
      await create(next, good);
      await client.within(readMs, async () => await readStateZnode(zookeeper, next), Boolean);
      await expectCreated(`later-${at}`, `after "${data}"`);
    }
    const after = await storedController(zookeeper);
    expect('STM-011', after?.epoch, 'controller epoch').equals(before?.epoch).orStop();

    await forceElection({ client, zookeeper });
    await zookeeper.change(...malformed.map(({ name }) => ({ delete: `/brokers/topics/${name}` })));
    await expectCreated('last', 'after an election and the deletion of the malformed znodes');
    await client.expectAlive();
  },
});

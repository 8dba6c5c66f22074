/**
 * Cuts the link between the controller and one broker, which keeps its ZooKeeper session. That broker stays
 * the leader of its partition, new topics reach another broker without it, and it learns of them when the
 * link is back.
 */
import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import { partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';
import { storedController } from '../../testkit/cluster/zk-controller.ts';
import { errorOfCreation, readStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

export default defineCase({
  id: 'leader-and-isr/silent-broker',
  why: 'A link between two brokers can fail while both reach ZooKeeper and their clients.',
  checks: ['CTL-005'],
  nodes: 3,
  needs: ['zookeeper', 'partition'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const zookeeper = await ZooKeeper.open(context);
    const controller = (await storedController(zookeeper))!.brokerId;
    const [silent, other] = cluster.nodes.filter((node) => node !== controller) as [number, number];
    const led = topicName('led');
    const created = ['first', 'second', 'third'].map(topicName);
    const leaderAt = async (node: number, topic: string): Promise<number> => {
      const connection = await client.connect(node);
      const read = async () => await partitionState(client, topic, { connection });
      return (await client.eventually(read, ({ leader }) => leader !== -1)).leader;
    };
    await client.createTopic(led, { replicas: [silent, other] });
    await untilInSync(client, led, [silent, other]);
    const producer = await IdempotentProducer.open(client, led);
    await producer.write(1, 'a');
    const before = await readStateZnode(zookeeper, led);

    await cluster.cut(controller, silent);
    await cluster.cut(silent, controller);
    const { errorCode } = await producer.write(1, 'b');
    expect('CTL-005', errorCode, 'error code of Produce at the silent broker').isError('NONE');
    for (const topic of created) {
      await errorOfCreation(client, topic, [[other]]);
      expect(
        'CTL-005',
        await leaderAt(other, topic),
        'leader of a new topic at another broker',
        'cluster-state',
      ).equals(other);
    }
    expect('CTL-005', await readStateZnode(zookeeper, led), 'partition of the silent broker').equals(before);

    await cluster.mend(controller, silent);
    await cluster.mend(silent, controller);
    await context.eachRequiredExample(created, async (topic) => {
      expect(
        'CTL-005',
        await leaderAt(silent, topic),
        'its leader at the silent broker later',
        'cluster-state',
      ).equals(other);
    });
  },
});

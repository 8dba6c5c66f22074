import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import { readUpTo, recordValues } from '../../testkit/cluster/replicas.ts';
import { withoutController } from '../../testkit/cluster/zk-controller.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

const deletionsPath = '/admin/delete_topics';

export default defineCase({
  id: 'state-machines/deletion-switched-off',
  why: 'A leftover deletion znode would delete its topic as soon as topic deletion is enabled.',
  checks: ['STM-021'],
  needs: ['zookeeper'],
  config: { 'delete.topic.enable': 'false' },
  destructive: true,

  async run(context) {
    // With delete.topic.enable=false, write a deletion znode: once for an active controller, and once before
    // an election. The controller must remove the znode and keep the topic.
    const { client, cluster, expect, topicName } = context;
    const zookeeper = await ZooKeeper.open(context);
    const topic = topicName();
    await client.createTopic(topic);
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(1, 'kept');
    const expectIgnored = async (when: string): Promise<void> => {
      const look = async (): Promise<string[]> => await zookeeper.children(deletionsPath);
      const left = await client.eventually(look, ({ length }) => length === 0);
      expect('STM-021', left, `children of ${deletionsPath} ${when}`).equals([]).orStop();
      expect('STM-021', await zookeeper.children('/brokers/topics'), `topics ${when}`)
        .holds((names: readonly string[]) => names.includes(topic), 'the topic stays')
        .orStop();
      expect('STM-021', recordValues(await readUpTo(client, topic, 1n)), `records ${when}`, 'log').equals([
        'kept0',
      ]);
    };

    await zookeeper.change({ create: `${deletionsPath}/${topic}` });
    await expectIgnored('with an active controller');

    await withoutController({ client, zookeeper }, cluster.nodes);
    await zookeeper.change({ create: `${deletionsPath}/${topic}` }, { delete: '/controller' });
    await expectIgnored('after an election');
  },
});

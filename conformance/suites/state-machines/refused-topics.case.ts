import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import { newTopic } from '../../testkit/admin/topics.ts';
import { expectNoEffect, firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { errorOfCreation } from '../../testkit/cluster/zk-topics.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'state-machines/refused-topics',
  why: 'The controller acts on any data in ZooKeeper, so a request must be validated before it is written.',
  checks: ['STM-039'],
  needs: ['zookeeper'],
  apis: { CreateTopics: 5, DeleteTopics: 6 },

  async run(context) {
    const { client, cluster, topicName } = context;
    const [node] = cluster.nodes as [number];
    const zookeeper = await ZooKeeper.open(context);
    const [name, existing, reserved] = [topicName('new'), topicName('existing'), '__cluster_metadata'];
    await client.createTopic(existing);
    const send = async (api: string, topic: Tree): Promise<number> =>
      firstErrorIn(await client.request(api, client.version(api, 7), { topics: [topic], timeoutMs: 30_000 }));
    const paths = [name, existing, reserved].flatMap((topic) =>
      ['/brokers/topics', '/config/topics', '/admin/delete_topics'].map((parent) => `${parent}/${topic}`),
    );
    const look = async (): Promise<unknown> =>
      await Promise.all(paths.map(async (path) => (await zookeeper.get(path))?.czxid));
    const id = 'STM-039';
    await expectNoEffect(context, look, [
      {
        id,
        what: 'CreateTopics for the metadata log',
        error: 'INVALID_REQUEST',
        send: async () => await send('CreateTopics', newTopic(reserved)),
      },
      {
        id,
        what: 'CreateTopics with a null value',
        error: 'INVALID_CONFIG',
        send: async () =>
          await send(
            'CreateTopics',
            newTopic(name, { configs: [{ name: 'leader.replication.throttled.replicas', value: null }] }),
          ),
      },
      {
        id,
        what: 'CreateTopics with different numbers of replicas',
        error: 'INVALID_REPLICA_ASSIGNMENT',
        send: async () => await errorOfCreation(client, name, [[node], [node, 999]]),
      },
      {
        id,
        what: 'DeleteTopics with name and id',
        error: 'INVALID_REQUEST',
        send: async () =>
          await send('DeleteTopics', { name: existing, topicId: await client.topicId(existing) }),
      },
    ]);
    await client.expectAlive();
  },
});

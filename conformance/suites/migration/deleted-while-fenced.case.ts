import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import { expectMetadataCopied, migrationEnabled, restartWith } from '../../testkit/admin/migration.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';

export default defineCase({
  id: 'migration/deleted-while-fenced',
  why: 'A KRaft controller deletes a topic without waiting for its brokers.',
  checks: ['MIG-021', 'MIG-014', 'MIG-023'],
  since: '3.7',
  until: '4.0',
  nodes: 2,
  controllers: 1,
  needs: ['zookeeper', 'migration', 'pause'],
  destructive: true,

  async run(context) {
    // During a migration, pause a broker until it is fenced, and delete a topic. After the broker has resumed
    // and the KRaft controller has restarted, the broker must no longer show the topic.
    const { client, cluster, expect, topicName } = context;
    const [first, absent] = cluster.nodes as [number, number];
    const kraft = cluster.controller!;
    const zookeeper = await ZooKeeper.open(context);
    const [topic, kept] = [topicName(), topicName('kept')];
    for (const name of [topic, kept]) await client.createTopic(name, { replicas: [first, absent] });
    await cluster.start(kraft, migrationEnabled);
    for (const node of cluster.nodes) await restartWith(context, node, migrationEnabled);
    await expectMetadataCopied(context, zookeeper);
    await untilInSync(client, topic, [first, absent]);
    // Metadata can name any broker as the controller, also the one that is paused.
    const running = await client.connect(first);
    // Metadata may list a fenced broker during a migration. Only the ISR shows that it is fenced.
    const untilInIsr = async (isInIsr: boolean) =>
      await client.eventually(
        async () => await partitionState(client, kept, { connection: running }),
        ({ isr }) => isr.includes(absent) === isInIsr,
      );
    await untilInIsr(true);

    await cluster.pause(absent);
    await untilInIsr(false);
    const deletion = await running.call('DeleteTopics', client.version('DeleteTopics', 5), {
      topicNames: [topic],
      timeoutMs: 30_000,
    });
    expect('MIG-014', firstErrorIn(deletion), 'error code of DeleteTopics').isError('NONE').orStop();
    await cluster.resume(absent);
    await untilInIsr(true);
    await cluster.restart(kraft, 'clean');
    const connection = await client.connect(absent);
    const { replicas } = await client.eventually(
      async () => await partitionState(client, topic, { connection }),
      (state) => state.replicas.length === 0,
    );
    expect('MIG-021', replicas, 'replicas of the deleted topic in Metadata of that broker').equals([]);
  },
});

import { defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { controllerOf } from '../../testkit/cluster/controllers.ts';
import { Partition, partitionApis, withoutError } from '../../testkit/cluster/partition-requests.ts';

/** The controller never sees the znode of a broker missing that restarts within this time. */
const lateMs = 3_000;

export default defineCase({
  id: 'zookeeper-membership/unnoticed-restart',
  why: 'A broker that restarts between two reads by the controller has no partitions until the controller sends them again.',
  checks: ['GUA-003'],
  nodes: 3,
  needs: ['zookeeper', 'partition', 'restart'],
  apis: partitionApis,
  // The controller must keep its session, and the broker must stop without waiting for it.
  config: { 'zookeeper.session.timeout.ms': '40000', 'controlled.shutdown.enable': 'false' },
  destructive: true,
  trigger: 'fault',

  async run(context) {
    // Delay the messages from ZooKeeper to the controller, and restart another broker meanwhile. Its
    // partition must accept records again, although the controller has never seen it absent.
    const { client, cluster, expect, topicName } = context;
    const brokers = new Brokers(context);
    const controller = await controllerOf(client);
    const restarted = brokers.others(controller)[0]!;
    const partition = new Partition(brokers, topicName());
    await client.createTopic(partition.topic, { replicas: [restarted] });
    const records = await partition.batchOf('a');
    await partition.deliver(partition.produceRequest(records));

    await cluster.slow(cluster.zookeeper!, controller, lateMs);
    await brokers.stop(restarted);
    await brokers.start(restarted);
    await cluster.mend(cluster.zookeeper!, controller);
    const row = await brokers.eventually(
      async () =>
        await partition.atLeader(async (leader) => withoutError(await partition.produce(leader, records))),
    );
    expect(
      'GUA-003',
      row !== undefined,
      'whether the partition of the restarted broker acknowledges records',
    ).equals(true);
  },
});

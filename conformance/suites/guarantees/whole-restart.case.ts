import { defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { askController, createTopic, durableTopicSettings } from '../../testkit/cluster/durable-topics.ts';
import { otherSettings } from '../../testkit/cluster/other-settings.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';
import { vanishedAmong } from '../../testkit/cluster/vanished-partitions.ts';
import { workingCommits } from '../../testkit/groups/commits.ts';
import { Traffic } from '../../testkit/records/traffic.ts';

const graceMs = 5_000;

/**
 * Whether the cluster has forgotten the partition. Loading topics may take long, so this creates a `newer`
 * topic, and takes the loading for complete when that topic has a leader.
 */
async function isLost(brokers: Brokers, partition: Partition, newer: Partition): Promise<boolean> {
  const isUnknown = async (): Promise<boolean> => (await vanishedAmong(brokers, [partition])).length > 0;
  const staysUnknown = async (): Promise<boolean> =>
    await brokers.client.within(graceMs, isUnknown, (is) => !is);
  const topics = [{ name: newer.topic, numPartitions: 1, replicationFactor: 3 }];
  const state = await brokers.eventually(async () => {
    if ((await partition.led()) !== undefined) return 'led';
    if (!(await isUnknown())) return undefined;
    if ((await newer.led()) !== undefined) return (await staysUnknown()) ? 'lost' : undefined;
    await askController(brokers, 'CreateTopics', brokers.client.version('CreateTopics', 7), {
      topics,
      timeoutMs: 1_000,
    });
    return undefined;
  });
  return state === undefined ? await isUnknown() : state === 'lost';
}

export default defineCase({
  id: 'guarantees/whole-restart',
  why: 'State that is replicated only in memory survives every failover, and is lost when all nodes restart.',
  checks: ['GUA-010', 'GUA-014'],
  nodes: 3,
  needs: ['kill'],
  apis: partitionApis,
  optionalConfig: otherSettings,
  destructive: true,

  async run(context) {
    // Kill all brokers and controllers, and start them again. The topic, its acknowledged records and the
    // committed offsets must still be there.
    const { cluster, expect, noteGap, topicName } = context;
    const brokers = new Brokers(context);
    const partition = new Partition(brokers, topicName());
    // All nodes return, so it does not matter which replicas are in sync.
    const shape = { partitions: 1, replicationFactor: 3 };
    await createTopic(brokers, { name: partition.topic, ...shape, optionalConfigs: durableTopicSettings });
    const traffic = await Traffic.begin(partition);
    const commits = await workingCommits(partition);
    if (!commits) noteGap('not-offered', 'committed offsets, which the subject does not serve', []);
    await traffic.write();

    await brokers.kill(...cluster.nodes, ...cluster.controllers);
    await brokers.start(...cluster.controllers);
    await brokers.start(...cluster.nodes);

    const isKnown = !(await isLost(brokers, partition, new Partition(brokers, topicName('newer'))));
    const what = 'whether any broker knows the topic after the restart of all nodes';
    expect('GUA-010.1', isKnown, what, 'lost-records').equals(true).orStop();
    expect('GUA-014', await traffic.finalLog(), 'acknowledged records').containsRecords(traffic.acknowledged);
    commits?.expectIn(await commits.fetch(), expect.undeclared, 'GUA-030', 'after the restart');
  },
});

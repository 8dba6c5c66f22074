import { defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { ofMetadataLog } from '../../testkit/cluster/controllers.ts';
import { createDurableTopic } from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis, withoutError } from '../../testkit/cluster/partition-requests.ts';
import { Traffic } from '../../testkit/records/traffic.ts';

/** Returns the leader of the metadata quorum, if a running broker names one. */
async function quorumLeader(brokers: Brokers): Promise<number | undefined> {
  if (!brokers.client.versions('DescribeQuorum')) return undefined;
  const response = await brokers.call(undefined, 'DescribeQuorum', ofMetadataLog, 1);
  return withoutError(response?.topics[0]?.partitions[0])?.leaderId;
}

/** Waits until a node other than the lost one leads the metadata quorum, as GUA-012 assumes. */
async function awaitOtherQuorumLeader(brokers: Brokers, lost: number): Promise<void> {
  await brokers.within(brokers.failoverMs, async () => {
    const leader = await quorumLeader(brokers);
    return leader === lost ? undefined : leader;
  });
}

export default defineCase({
  id: 'guarantees/empty-disk',
  why: 'A cluster that relies on the broker id alone elects a replica with an empty log, and the others follow it.',
  checks: ['GUA-012'],
  nodes: 3,
  needs: ['kill', 'wipe'],
  apis: partitionApis,
  destructive: true,
  minEvidence: { emptiedDisks: 1 },

  async run(context) {
    // Kill the leader, erase its disk and start it again. No acknowledged record may be lost, neither then
    // nor when the next leader is killed.
    const { cluster, expect, evidence, topicName, untestable } = context;
    const brokers = new Brokers(context);
    const partition = new Partition(brokers, topicName());
    await createDurableTopic(brokers, partition.topic);
    const traffic = await Traffic.begin(partition);
    const showsQuorum = (await quorumLeader(brokers)) !== undefined;

    // At once, so that the cluster may not yet have noticed that the leader was lost.
    const emptied = await traffic.killLeader();
    if (showsQuorum) await awaitOtherQuorumLeader(brokers, emptied);
    const { noEffect } = await cluster.wipe(emptied);
    await brokers.start(emptied);
    evidence('emptiedDisks');
    const afterWipe = await traffic.finalLog();
    expect('GUA-012', afterWipe, `acknowledged records after the loss of the disk of broker ${emptied}`)
      .containsRecords(traffic.acknowledged)
      .orStop();
    if (noEffect !== undefined) untestable(`the wipe removed nothing: ${noEffect}`);

    // The emptied broker may be elected now, and must have copied the records by then.
    const second = await traffic.killLeader();
    if ((await brokers.within(2 * brokers.failoverMs, traffic.tryWrite)) === undefined)
      await brokers.start(second);
    const log = await traffic.finalLog();
    expect('GUA-012', log, 'acknowledged records after the next election').containsRecords(
      traffic.acknowledged,
    );
  },
});

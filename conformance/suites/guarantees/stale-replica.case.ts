import { defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { createDurableTopic, readTopicView } from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';
import { Traffic } from '../../testkit/records/traffic.ts';

/** More batches than a leader that pushes sends to a follower that does not answer. */
const missed = 20;

export default defineCase({
  id: 'guarantees/stale-replica',
  why: 'A partition must stay offline rather than get a leader that lacks acknowledged records.',
  checks: ['GUA-018'],
  nodes: 3,
  needs: ['kill', 'pause'],
  apis: partitionApis,
  destructive: true,
  minEvidence: { missedRecords: missed },

  async run(context) {
    // A paused follower misses acknowledged records. It then runs alone, while the leader is killed and the
    // third replica is paused. When the cluster has recovered, no acknowledged record may be lost.
    const { expect, evidence, topicName } = context;
    const brokers = new Brokers(context);
    const partition = new Partition(brokers, topicName());
    const [placed] = (await createDurableTopic(brokers, partition.topic)).partitions;
    const traffic = await Traffic.begin(partition);
    const candidates = brokers.others(traffic.leader);
    const stale = placed!.replicas.find((node) => candidates.includes(node)) ?? candidates[0]!;

    await brokers.pause(stale);
    await traffic.write(missed);
    evidence('missedRecords', missed);

    const leader = await traffic.killLeader();
    const complete = brokers.running;
    await brokers.pause(...complete);
    await brokers.resume(stale);
    // The stale broker is the only one that runs. Where it needs a majority, the cluster decides nothing now.
    await brokers.within(brokers.failoverMs, async () => {
      const named = (await readTopicView(brokers, partition.topic, stale))?.partitions[0]?.leader;
      return named === stale || named === -1 || undefined;
    });
    if (await partition.led(stale)) await traffic.writeAt(stale, { timeoutMs: 1_000 });

    await brokers.resume(...complete);
    // A cluster may wait for the last leader, if it cannot tell that the others have all records.
    if ((await brokers.within(brokers.failoverMs, traffic.tryWrite)) === undefined)
      await brokers.start(leader);
    const log = await traffic.finalLog();
    expect('GUA-018', log, `acknowledged records after broker ${stale} was alone`).containsRecords(
      traffic.acknowledged,
    );
  },
});

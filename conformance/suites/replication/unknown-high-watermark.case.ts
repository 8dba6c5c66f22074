import { defineCase } from '../../case.ts';
import { reorderReplicas } from '../../testkit/admin/elections.ts';
import { electingApis, moveLeader } from '../../testkit/admin/move-leader.ts';
import { controllerOf } from '../../testkit/cluster/controllers.ts';
import { followerFetchMs, requireEffectiveCuts } from '../../testkit/cluster/held-followers.ts';
import {
  hasIsr,
  type PartitionState,
  partitionState,
  readUpTo,
  recordValues,
  untilInSync,
  untilLeader,
} from '../../testkit/cluster/replicas.ts';
import { storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { untilBatchesOnDisk } from '../../testkit/files/partition-directory.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

/** The longest wait for an election. It allows 900 Metadata requests. */
const electionMs = 89_900;

export default defineCase({
  id: 'replication/unknown-high-watermark',
  why: 'A follower learns later than its leader that a record is committed. It must keep the record when the leader changes.',
  checks: ['REP-001'],
  nodes: 3,
  needs: ['kill', 'partition', 'dataDir'],
  // A follower that gets nothing must stay in the ISR.
  config: { 'replica.lag.time.max.ms': '300000' },
  destructive: true,
  minEvidence: { committed: 1 },

  async run(context) {
    // The replica `last` stores a record, and is cut off before it learns that the record is committed. The
    // other two are killed in turn, so `last` follows a new leader and then leads. It must still have the
    // record.
    const { client, cluster, expect, evidence, topicName } = context;
    await requireEffectiveCuts(context);
    const [first, next, last] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes, configs: { 'min.insync.replicas': '1' } });
    await untilInSync(client, topic, cluster.nodes);
    await cluster.cut(first, next);
    await storeAtLeader(client, topic, 1, 'a');
    await untilBatchesOnDisk(context, last, topic);

    // The last replica has the record, and learns nothing more.
    await cluster.cut(first, last);
    await cluster.cut(next, last);
    await cluster.mend(first, next);
    const { highWatermark } = await client.eventually(
      async () => await client.fetch(topic, 0, 0n, { maxWaitMs: 0 }),
      (answer) => answer.highWatermark === 1n,
    );
    if (highWatermark === 1n) evidence('committed');

    await cluster.stop(first, 'kill');
    // In ZooKeeper mode the next leader may be the controller. Then the last replica does not learn of the
    // election.
    const isElected = ({ leader }: PartitionState): boolean => leader === next;
    await client.within(electionMs, async () => await partitionState(client, topic), isElected);
    const connection = await client.connect(last);
    await client.within(
      electionMs,
      async () => await partitionState(client, topic, { connection }),
      isElected,
    );
    await cluster.stop(next, 'kill');
    await untilLeader(context, topic, [last], 'ELE-001');
    const read = await readUpTo(client, topic, 1n, { connection: await client.connect(last) });
    expect('REP-001', recordValues(read), 'records at the last replica', 'records').equals(['a0']);
  },

  fallback: {
    nodes: 3,
    needs: ['kill', 'pause'],
    axes: { elections: [1, 2] },
    destructive: true,

    async run(context) {
      // Without network partitions, pauses keep `next` from learning that record `b` is committed.
      const { client, cluster, expect, axis, topicName, untestable } = context;
      const followsFirst = axis.elections === 2;
      if (followsFirst) for (const api of Object.keys(electingApis)) client.version(api);
      // A paused controller would delay the first of two elections.
      const controller = followsFirst ? await controllerOf(client) : undefined;
      const replicas = cluster.nodes.toSorted((a, b) => Number(b === controller) - Number(a === controller));
      const [first, next, last] = replicas as [number, number, number];
      const topic = topicName();
      await client.createTopic(topic, { replicas });
      await untilInSync(client, topic, replicas);
      await client.store(topic, 0, await oneRecordBatch(client, 'a'));
      if (followsFirst) await reorderReplicas(client, topic, [next, ...replicas.filter((id) => id !== next)]);
      const connection = await client.connect(first);
      await cluster.pause(last);
      await storeAtLeader(client, topic, 1, 'b');
      await client.sleep(followerFetchMs);

      // The next leader has the record, and learns nothing more.
      await cluster.pause(next);
      await client.sleep(followerFetchMs);
      await cluster.resume(last);
      const committed = recordValues(await readUpTo(client, topic, 2n, { connection }));
      if (committed.length < 2 || !hasIsr(cluster.nodes)(await partitionState(client, topic)))
        untestable('the record was not committed while all replicas were in the ISR');
      // With two elections it first follows a leader from which it gets nothing.
      if (followsFirst) await moveLeader(context, topic, last);
      const killed = followsFirst ? last : first;
      await cluster.stop(killed, 'kill');
      await cluster.resume(next);
      await untilLeader(
        context,
        topic,
        replicas.filter((id) => id !== killed),
        'ELE-001',
      );
      const { baseOffset } = await client.store(topic, 0, await oneRecordBatch(client, 'c'));
      const read = recordValues(await readUpTo(client, topic, baseOffset + 1n));
      expect('REP-001', read, 'records at the new leader', 'log').equals([...committed, 'c']);
    },
  },
});

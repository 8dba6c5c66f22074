import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { longSessionSettings } from '../../testkit/admin/move-leader.ts';
import { requireEffectiveCuts } from '../../testkit/cluster/held-followers.ts';
import { untilInSync, untilLeader, untilLeaderKnown } from '../../testkit/cluster/replicas.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

/** The next leader learns of its election this much later than its follower. */
const lateMs = 700;

export default defineCase({
  id: 'replication/late-leader',
  why: 'A follower that learns of an election before the new leader gets UNKNOWN_LEADER_EPOCH, and must try again.',
  checks: ['GUA-013'],
  nodes: 3,
  controllers: 1,
  needs: ['controllers', 'partition', 'restart'],
  optionalConfig: {
    // The slow link must not end a session. A heartbeat times out after one interval.
    ...longSessionSettings,
    'broker.heartbeat.interval.ms': '2000',
    // A follower that has given up would begin again when it leaves the ISR.
    'replica.lag.time.max.ms': '3600000',
  },
  destructive: true,

  async run(context) {
    // Delay the messages from the controller to the next leader, and stop the old one. The follower then
    // fetches too early and is refused. It must try again, or no Produce with acks=all could succeed.
    const { client, cluster, expect, topicName, untestable } = context;
    await requireEffectiveCuts(context);
    const [follower, next, old] = cluster.nodes as [number, number, number];
    const [topic, replicas] = [topicName(), [old, next, follower]];
    await client.createTopic(topic, { replicas, configs: { 'min.insync.replicas': '2' } });
    await client.store(topic, 0, await oneRecordBatch(client));
    await untilInSync(client, topic, replicas);

    await cluster.slow(cluster.controller!, next, lateMs);
    await cluster.stop(old, 'clean');
    const { leader } = await untilLeader(context, topic, [next, follower], 'GUA-013');
    await untilLeaderKnown(client, await client.connect(follower), topic, leader);
    await client.sleep(lateMs); // No client can observe the refused Fetch.
    await cluster.mend(cluster.controller!, next);
    const { errorCode } = await client.eventually(
      async () => await client.produce(topic, 0, await oneRecordBatch(client), { timeoutMs: 1_000 }),
      (row) => row.errorCode === NONE,
      { intervalMs: 1_000, timeoutMs: 45_000 },
    );
    expect('GUA-013', errorCode, 'error code of Produce at the new leader').isError('NONE').orStop();
    if (leader !== next) untestable('the broker with the slow link was not elected');
  },
});

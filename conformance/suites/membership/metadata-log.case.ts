import { defineCase } from '../../case.ts';
import { untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { FakeBroker, uuidOf } from '../../testkit/peers/fake-broker.ts';

export default defineCase({
  id: 'membership/metadata-log',
  why: 'Brokers learn of topics and leaders only by fetching the metadata log, and must begin with the right one.',
  checks: ['REG-010', 'REG-011'],
  nodes: 3,
  // The controller writes no NoOpRecords, which would end the wait of a Fetch.
  config: { 'metadata.max.idle.interval.ms': '0' },
  destructive: true,
  minEvidence: { refused: 3, records: 1 },

  async run(context) {
    // A fake broker fetches the metadata log. A wrong leader epoch or cluster id is refused, and a Fetch that
    // waits at the end of the log returns when a topic is created.
    const { client, expect, evidence, topicName } = context;
    const broker = await FakeBroker.open(context, 71);
    const old = await broker.fetchMetadata({ offset: 0n, leaderEpoch: 0 });
    expect('REG-010', old.errorCode, 'error code for an old leader epoch').isError('FENCED_LEADER_EPOCH');
    const { leaderId, leaderEpoch } = old.partition.currentLeader ?? {};
    expect('REG-010', leaderId, 'leader in the response').equals((await untilQuorumLeader(context)).leader);
    const current = Number(leaderEpoch);
    await independently(context, async () => {
      const later = await broker.fetchMetadata({ offset: 0n, leaderEpoch: current + 1 });
      expect('REG-010', later.errorCode, 'error code for a later leader epoch').isError(
        'UNKNOWN_LEADER_EPOCH',
      );
    });
    await independently(context, async () => {
      const clusterId = uuidOf('another cluster');
      const foreign = await broker.fetchMetadata({ offset: 0n, leaderEpoch: current, clusterId });
      expect('REG-010', foreign.errorCode, 'error code for another cluster').isError(
        'INCONSISTENT_CLUSTER_ID',
      );
    });
    evidence('refused', 3);

    const topic = topicName();
    const { partition } = await broker.fetchMetadata({ offset: 0n, leaderEpoch: current });
    const offset = partition.highWatermark!;
    const { monotonicMs } = await client.now();
    // Much longer than the client waits for a response.
    const asked = { offset, leaderEpoch: current, maxWaitMs: 600_000 };
    const answer = await broker.fetchMetadata({
      ...asked,
      meanwhile: async () => await client.createTopic(topic),
    });
    const waitedMs = (await client.now()).monotonicMs - monotonicMs;
    expect('REG-011', waitedMs, 'milliseconds until the response', 'duration').atMost(20_000);
    expect('REG-011', answer.errorCode, 'error code at the end of the log').isError('NONE');
    // Apache Kafka sometimes answers without the records; they are there for the next Fetch.
    const next = await broker.fetchMetadata({ offset, leaderEpoch: current });
    expect('REG-011', next.partition.records?.length, 'bytes of records').atLeast(1);
    evidence('records');
  },
});

import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { absentBroker } from '../../testkit/admin/leader-epochs.ts';
import { metadataRequest, topicNamed } from '../../testkit/cluster/metadata.ts';
import { sortedIds, untilPartition } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, FakeBroker, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import type { Tree } from '../../wire/tree.ts';
import { describedPartitions, describeTopics } from './topic-partitions.ts';

export default defineCase({
  id: 'metadata/unreachable-replicas',
  why: 'Clients must not choose a leader or a replica that they cannot reach, and tools show why a partition is offline.',
  checks: ['META-029', 'META-030'],
  controllers: 1,
  apis: { Metadata: 5 },
  config: fakeBrokerConfig,

  async run(context) {
    // Put replicas on fake brokers that clients cannot reach: `fenced` was never unfenced, `lost` is fenced
    // later, and `hidden` has no listeners. Metadata must list these replicas as offline. If such a broker
    // was the leader, the partition has LEADER_NOT_AVAILABLE (5), or from v6 on LISTENER_NOT_FOUND (72) for
    // `hidden`.
    const { client, expect, topicName } = context;
    const [serving, lost] = [await FakeBroker.join(context), await FakeBroker.join(context)];
    const fenced = await absentBroker(context);
    const hidden = await FakeBroker.open(context);
    await hidden.register('first', { listeners: [] });
    await hidden.untilUnfenced();

    const [led, leaderless, unlisted] = [topicName('led'), topicName('leaderless'), topicName('unlisted')];
    await createOnBrokers(context, led, [serving.id, fenced, hidden.id], [serving.id, hidden.id]);
    await createOnBrokers(context, unlisted, [hidden.id, serving.id]);
    await createOnBrokers(context, leaderless, [lost.id]);
    await lost.heartbeat({ wantFence: true });
    await untilPartition(
      client,
      leaderless,
      ({ leader, offline }) => leader === -1 && offline.length > 0,
      promised('META-029', 'an offline replica and no leader'),
    );

    const stateIn = (
      answer: { readonly topics: readonly (Tree & { readonly name: string | null })[] },
      name: string,
    ): unknown[] => {
      const [row] = describedPartitions(topicNamed(answer, name));
      return [row?.errorCode, row?.leaderId, sortedIds(row?.offlineReplicas ?? [])];
    };
    const what = 'error code, leader and offline replicas';
    const ofLed = [0, serving.id, sortedIds([fenced, hidden.id])];
    await context.eachExample(
      new Set([5, client.version('Metadata', 6), client.version('Metadata', 12)]),
      async (version) => {
        const answer = await client.call(
          'Metadata',
          version,
          metadataRequest(version, [led, leaderless, unlisted]),
        );
        expect('META-029', stateIn(answer, led), `${what} in v${version}`).equals(ofLed);
        expect(
          'META-029',
          stateIn(answer, leaderless),
          `${what} without a leader in v${version}`,
          'cluster-state',
        ).equals([5, -1, [lost.id]]);
        expect(
          'META-030',
          stateIn(answer, unlisted),
          `${what} if the leader lacks the listener in v${version}`,
          'cluster-state',
        ).equals([version >= 6 ? 72 : 5, -1, [hidden.id]]);
      },
    );
    const described =
      client.versions('DescribeTopicPartitions') && (await describeTopics(client, [led, leaderless]));
    await hidden.heartbeat({ wantFence: true });
    if (described === undefined) return;
    expect(
      'META-029',
      [led, leaderless].map((name) => stateIn(described, name).at(-1)),
      'offline replicas in DescribeTopicPartitions',
      { compares: 'cluster-state', api: 'DescribeTopicPartitions' },
    ).equals([ofLed.at(-1), [lost.id]]);
  },
});

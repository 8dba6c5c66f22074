import { defineCase } from '../../case.ts';
import { fetchStableOffset } from '../../testkit/groups/committed-offsets.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  openConsumersOnTopic,
} from '../../testkit/groups/consumer-member.ts';
import { describeConsumers } from './described.ts';
import { untilToldToRevoke } from './revoking.ts';

export default defineCase({
  id: 'consumer-groups/state-after-a-kill',
  why: 'A coordinator that restarts during a rebalance must still know the owner of each partition.',
  checks: ['CGP-026'],
  apis: { ...consumerApis, ConsumerGroupHeartbeat: 1, ConsumerGroupDescribe: 0 },
  since: consumerProtocolRelease,
  needs: ['restart', 'kill'],
  destructive: true,

  async run(context) {
    // Kill the coordinator while `a` has been told to give up partitions to `b`. Afterwards the group is
    // described as before, and `b` gets its partitions only when `a` confirms.
    const { client, cluster, expect } = context;
    const rebalanceTimeoutMs = 600_000;
    const [topic, a, b, gone] = (await openConsumersOnTopic(context, 3, 4, { rebalanceTimeoutMs })) as [
      string,
      Consumer,
      Consumer,
      Consumer,
    ];
    a.options = { topics: [topic], instanceId: 'one', assignor: 'range', rebalanceTimeoutMs };
    b.options = { expression: topic.replaceAll('.', '[.]'), rebalanceTimeoutMs };
    await gone.beat();
    await gone.mustLeave();
    await untilToldToRevoke(context, [a, b], 4);
    await b.beat({ rackId: 'west' });
    const { groupId } = a;
    const before = await describeConsumers(client, groupId);

    await cluster.restart(await client.coordinatorOf('group', groupId), 'kill');
    for (const member of [a, b, gone]) member.followCoordinator();
    // A new coordinator may describe an older state until it has answered with RequireStable (AMB-GOF-2).
    await fetchStableOffset(client, groupId, topic);
    expect(
      'CGP-026.1',
      await describeConsumers(client, groupId),
      'ConsumerGroupDescribe after the kill',
    ).equals(before);

    const short = {
      rebalanceTimeoutMs: -1,
      subscribedTopicNames: null,
      subscribedTopicRegex: null,
      topicPartitions: null,
    };
    for (const member of [a, b, a, b])
      expect('CGP-026.1', (await member.beat(short)).errorCode, 'error code of a short heartbeat')
        .isError('NONE')
        .orStop();
    expect('CGP-026.2', b.has(), 'partitions of the new member before the first member has confirmed').equals(
      [],
    );
    await heartbeatUntilStable(context, [a, b], 4);
    expect(
      'CGP-026.2',
      [a.has().length, b.has().length],
      'numbers of partitions after the confirmation',
    ).equals([2, 2]);
    // This join comes last, because it replaces the first member if the broker accepts it.
    expect(
      'CGP-026.1',
      (await gone.beat({ instanceId: 'one' })).errorCode,
      'join with the instance id of the first member',
    ).isError('UNRELEASED_INSTANCE_ID');
  },
});

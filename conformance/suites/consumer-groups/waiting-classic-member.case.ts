import { defineCase } from '../../case.ts';
import { schemaVersionOf } from '../../testkit/cluster/internal-topics.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  namesOfPartitions,
  openConsumersOnTopic,
  untilOwned,
} from '../../testkit/groups/consumer-member.ts';
import { decodeAssignment, subscriptionWith } from './classic-bytes.ts';
import { describeConsumers } from './described.ts';

export default defineCase({
  id: 'consumer-groups/waiting-classic-member',
  why: 'A consumer with the classic protocol gets partitions only when it is told to join again.',
  checks: ['CGP-046'],
  apis: {
    ...groupApis,
    ...consumerApis,
    JoinGroup: 5,
    SyncGroup: 3,
    Heartbeat: 3,
    OffsetCommit: 8,
    ConsumerGroupDescribe: 0,
  },
  since: consumerProtocolRelease,

  async run(context) {
    // A classic member joins while `modern`, which has the consumer protocol, holds both partitions and
    // ignores new assignments. The classic member is told to join again only when its partition is free. Its
    // assignment has the version of its subscription.
    const { client, expect, untestable } = context;
    const [topic, modern, newcomer] = (await openConsumersOnTopic(context, 2, 2)) as [
      string,
      Consumer,
      Consumer,
    ];
    await untilOwned(context, modern, namesOfPartitions(topic, 2));
    const group = await findGroup(context);
    const classic = await group.member({
      protocols: [{ name: 'range', metadata: encodeSubscription(topic) }],
    });
    const untilTargets = async (): Promise<void> => {
      const look = async (): Promise<boolean> => {
        await modern.beat();
        const { groupEpoch, assignmentEpoch } = await describeConsumers(client, group.id);
        return groupEpoch === assignmentEpoch;
      };
      if (!(await client.eventually(look, (isDone) => isDone)))
        untestable('the members get no target assignment (CGP-003)');
    };
    const rejoin = async (): Promise<readonly unknown[]> => {
      await classic.mustJoin();
      const { errorCode, assignment } = await classic.sync();
      expect('CGP-046', errorCode, 'error code of SyncGroup').isError('NONE').orStop();
      return [schemaVersionOf(assignment as Uint8Array), decodeAssignment(assignment as Uint8Array).length];
    };

    modern.hangs = true;
    await classic.mustJoin();
    await untilTargets();
    expect('CGP-046', await rejoin(), 'version and size of the assignment while the other member has all', [
      'other',
      'other',
    ]).equals([0, 0]);
    expect('CGP-046', await classic.heartbeat(), 'Heartbeat meanwhile').equals(0);
    modern.hangs = false;
    await modern.beat();
    await modern.beat();
    expect('CGP-046', await classic.heartbeat(), 'Heartbeat when its partition is free').isError(
      'REBALANCE_IN_PROGRESS',
    );
    expect('CGP-046', await rejoin(), 'version and size of the next assignment', ['other', 'other']).equals([
      0, 1,
    ]);
    expect('CGP-046', await classic.heartbeat(), 'Heartbeat with its partition').equals(0);

    classic.options = { protocols: [{ name: 'range', metadata: subscriptionWith(topic, [], 'west') }] };
    expect('CGP-046', await rejoin(), 'version and size of the assignment for a subscription in version 3', [
      'other',
      'other',
    ]).equals([3, 1]);
    await classic.mustJoin();
    await newcomer.beat();
    await untilTargets();
    expect('CGP-046', (await classic.sync()).errorCode, 'SyncGroup after a third member has joined').isError(
      'REBALANCE_IN_PROGRESS',
    );
  },
});

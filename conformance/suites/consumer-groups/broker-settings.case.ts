import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
} from '../../testkit/groups/consumer-member.ts';
import { describeConsumers } from './described.ts';

export default defineCase({
  id: 'consumer-groups/broker-settings',
  why: 'An operator restricts the assignors and the changes of the protocol.',
  checks: ['CGP-049', 'CGP-050'],
  apis: { ...groupApis, ...consumerApis, DescribeGroups: 0, ConsumerGroupDescribe: 0 },
  since: consumerProtocolRelease,
  needs: ['config'],
  config: { 'group.consumer.migration.policy': 'downgrade', 'group.consumer.assignors': 'range' },

  async run(context) {
    // The broker offers only the range assignor, and converts groups only to the classic protocol. So a
    // classic member can join a consumer group, but once that has become classic, the other member cannot
    // return.
    const { client, expect } = context;
    const [topic, modern] = (await openConsumersOnTopic(context, 1, 2)) as [string, Consumer];
    expect(
      'CGP-050',
      (await modern.beat({ serverAssignor: 'uniform' })).errorCode,
      'join with the uniform assignor',
    ).isError('UNSUPPORTED_ASSIGNOR');
    expect('CGP-050', (await modern.beat()).errorCode, 'join without an assignor')
      .isError('NONE')
      .orStop();
    expect(
      'CGP-050',
      (await describeConsumers(client, modern.groupId)).assignorName,
      'assignor of the group',
    ).equals('range');

    const group = await findGroup(context);
    const classic = await group.member({
      protocols: [{ name: 'range', metadata: encodeSubscription(topic) }],
    });
    expect('CGP-049', (await classic.join()).errorCode, 'JoinGroup in a consumer group')
      .isError('NONE')
      .orStop();
    await modern.mustLeave();
    const ids = asList((await group.describe()).members).map(({ memberId }) => memberId);
    expect('CGP-049', ids, 'members in DescribeGroups after the other one has left', 'cluster-state').equals([
      classic.id,
    ]);
    expect('CGP-049', (await modern.beat()).errorCode, 'later join with the consumer protocol').isError(
      'GROUP_ID_NOT_FOUND',
    );
  },
});

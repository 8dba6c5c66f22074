import { NONE, TOPIC_AUTHORIZATION_FAILED } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { consumerApis } from '../../testkit/groups/consumer-member.ts';
import { Acls, aclApis, allow, metadataErrorOf, valuesAt } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/subscriptions',
  why: 'A regular expression must not assign topics that the member may not know.',
  checks: ['ACL-029'],
  needs: ['acls'],
  apis: { ...aclApis, ...consumerApis, ConsumerGroupHeartbeat: 1, ConsumerGroupDescribe: 0 },
  since: '4.1',

  async run(context) {
    const { client, security, expect, topicName } = context;
    const [shown, hidden] = [topicName('shown'), topicName('hidden')];
    const { topicId } = await client.createTopic(shown);
    await client.createTopic(hidden);
    const groupId = topicName('group');
    const bob = await security.user();
    const ann = await security.user();
    const acls = new Acls(context);

    await acls.set(
      allow(ann, 'Read', 'Group', groupId),
      allow(ann, 'Describe', 'Topic', shown),
      allow(bob, 'Describe', 'Group', groupId),
    );
    await client.waitFor(
      promised('ACL-008', 'the Allow to take effect'),
      () => metadataErrorOf(security.as(ann), shown),
      (errorCode) => errorCode === NONE,
    );
    const member = { groupId, memberId: 'ktck-member', memberEpoch: 0 };
    const subscription = {
      rebalanceTimeoutMs: 60_000,
      subscribedTopicRegex: `(${shown}|${hidden})`,
      topicPartitions: [],
    };
    const beat = async () => {
      const response = await security
        .as(ann)
        .call('ConsumerGroupHeartbeat', 1, { ...member, ...subscription });
      if (response.errorCode === NONE) member.memberEpoch = Number(response.memberEpoch);
      return valuesAt(response, 'assignment.topicPartitions.topicId');
    };
    expect(
      'ACL-029.1',
      await client.eventually(beat, (ids) => ids.length > 0),
      'ids of the assigned topics',
    ).equals([topicId]);
    const described = await security.as(bob).call('ConsumerGroupDescribe', { groupIds: [groupId] });
    expect(
      'ACL-029.2',
      valuesAt(described, 'groups.errorCode'),
      'error code of ConsumerGroupDescribe without Describe on the topic',
      'error',
    ).equals([TOPIC_AUTHORIZATION_FAILED]);
    expect('ACL-029.2', valuesAt(described, 'groups.members'), 'members in this response').equals([]);
    await client.call('ConsumerGroupHeartbeat', 1, { ...member, memberEpoch: -1 });
  },
});

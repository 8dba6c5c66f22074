import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import type { Member } from '../../testkit/groups/classic-member.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';
import { decodeAssignment } from './classic-bytes.ts';
import { describeConsumers } from './described.ts';

export default defineCase({
  id: 'consumer-groups/static-protocol-change',
  why: 'A static member keeps its partitions when a restart changes its protocol.',
  checks: ['CGP-048'],
  apis: {
    ...groupApis,
    ...consumerApis,
    JoinGroup: 5,
    SyncGroup: 3,
    Heartbeat: 3,
    DescribeGroups: 0,
    ConsumerGroupDescribe: 0,
  },
  since: consumerProtocolRelease,

  async run(context) {
    // A static member restarts with the classic protocol, and then with the consumer protocol again. Then
    // both members restart as classic ones, which converts the group. Each always keeps its partitions.
    const { client, expect } = context;
    const [topic, a, b, next] = (await openConsumersOnTopic(context, 3, 4)) as [
      string,
      Consumer,
      Consumer,
      Consumer,
    ];
    for (const member of [a, next]) member.options = { topics: [topic], instanceId: 'one' };
    b.options = { topics: [topic], instanceId: 'two' };
    await untilAssigned(context, [a, b], 4);
    const [ofA, ofB] = [a.has(), b.has()];
    const group = await findGroup(context);
    const protocols = [{ name: 'range', metadata: encodeSubscription(topic) }];
    const restartAsClassic = async (member: Consumer, partitions: readonly string[]): Promise<Member> => {
      await member.mustLeave(-2);
      const old = await group.member({ instanceId: member.options.instanceId!, protocols });
      expect('CGP-048', (await old.join()).errorCode, 'error code of JoinGroup')
        .isError('NONE')
        .orStop();
      const { errorCode, assignment } = await old.sync();
      expect('CGP-048', errorCode, 'error code of SyncGroup').isError('NONE').orStop();
      expect(
        'CGP-048',
        decodeAssignment(assignment as Uint8Array),
        'partitions with the classic protocol',
      ).equals(partitions);
      return old;
    };

    await restartAsClassic(a, ofA);
    expect('CGP-048', (await next.beat()).errorCode, 'join with the consumer protocol')
      .isError('NONE')
      .orStop();
    expect('CGP-048', next.has(), 'partitions with the consumer protocol').equals(ofA);
    const ids = asList((await describeConsumers(client, group.id)).members).map(({ memberId }) => memberId);
    expect('CGP-048', ids, 'members afterwards', 'cluster-state').equals([b.id, next.id]);

    const classic = [await restartAsClassic(next, ofA), await restartAsClassic(b, ofB)];
    const { groupState, members } = await group.describe();
    expect('CGP-048', groupState, 'state as a classic group', 'cluster-state').equals('Stable');
    const shown = classic.map(
      ({ id }) => asList(members).find(({ memberId }) => memberId === id)?.memberAssignment,
    );
    expect(
      'CGP-048',
      shown.map((each) => each && decodeAssignment(each as Uint8Array)),
      'partitions in DescribeGroups',
    ).equals([ofA, ofB]);
  },
});

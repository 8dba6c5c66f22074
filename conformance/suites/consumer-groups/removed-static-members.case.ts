import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntil,
  namesOfPartitions,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';
import { describeConsumers } from './described.ts';

export default defineCase({
  id: 'consumer-groups/removed-static-members',
  why: 'The partitions of a static member that will not come back have to be read by another one.',
  checks: ['CGP-035', 'CGP-036'],
  apis: { ...consumerApis, LeaveGroup: 3, ConsumerGroupDescribe: 0 },
  since: consumerProtocolRelease,

  async run(context) {
    // A static member leaves for good (epoch −1), which frees its instance id for `next`. Another leaves
    // temporarily (epoch −2). LeaveGroup then removes both instance ids, and gives an unknown one
    // UNKNOWN_MEMBER_ID (25). The last member gets all partitions.
    const { client, expect } = context;
    const [topic, former, next, away, other] = (await openConsumersOnTopic(context, 4, 3)) as [
      string,
      Consumer,
      Consumer,
      Consumer,
      Consumer,
    ];
    const { groupId } = former;
    for (const member of [former, next]) member.options = { topics: [topic], instanceId: 'one' };
    away.options = { topics: [topic], instanceId: 'two' };
    await untilAssigned(context, [former, away, other], 3);

    const memberEpoch = former.epoch;
    expect('CGP-035.1', await former.leave(), 'error code when a static member leaves permanently').isError(
      'NONE',
    );
    expect('CGP-035', (await former.beat({ memberEpoch })).errorCode, 'its next heartbeat').isError(
      'UNKNOWN_MEMBER_ID',
    );
    expect('CGP-035.1', (await next.beat()).errorCode, 'join with its instance id')
      .isError('NONE')
      .orStop();
    await context.eachExample([-1, -2], async (epoch) => {
      expect('CGP-035', await former.leave(epoch), `epoch ${epoch} with the former member id`).isError(
        'FENCED_INSTANCE_ID',
      );
      expect('CGP-035.2', (await next.beat()).errorCode, 'heartbeat of the new member after it').isError(
        'NONE',
      );
    });

    await untilAssigned(context, [next, away, other], 3);
    await away.mustLeave(-2);
    const members = ['one', 'unknown', 'two'].map((groupInstanceId) => ({ memberId: '', groupInstanceId }));
    const answer = await other.connection.call('LeaveGroup', {
      groupId,
      members,
    });
    const codes = asList(answer.members).map((row) => `${row.groupInstanceId}: ${row.errorCode}`);
    expect('CGP-036.1', codes.sort(), 'error codes of LeaveGroup').equals([
      'one: 0',
      'two: 0',
      'unknown: 25',
    ]);
    const left = asList((await describeConsumers(client, groupId)).members).map(({ memberId }) => memberId);
    expect('CGP-036.1', left, 'members after it', 'cluster-state').equals([other.id]).orStop();
    const all = namesOfPartitions(topic, 3);
    expect('CGP-036.2', await heartbeatUntil(context, other, all), 'partitions of the last member').equals(
      all,
    );
  },
});

import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  namesOfPartitions,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';
import { smallRecordSettings, tooManyBytes } from '../../testkit/groups/record-limit.ts';
import { describeConsumers } from './described.ts';

const nameBytes = 200;

export default defineCase({
  id: 'consumer-groups/too-large',
  why: 'A group that differs from its records changes when its coordinator restarts.',
  checks: ['CGP-030', 'CGP-053'],
  since: consumerProtocolRelease,
  apis: { ...consumerApis, JoinGroup: 5, ConsumerGroupDescribe: 0 },
  config: smallRecordSettings,

  async run(context) {
    // Subscribe to so many topics that the record of the member exceeds message.max.bytes. The request fails,
    // with either protocol, and the group stays as it was.
    const { client, expect } = context;
    const [topic, member, newcomer] = await openConsumersOnTopic(context, 2, 2);
    await untilAssigned(context, [member!], 2);
    // After a failed write Apache Kafka 4.3.1 may list a member twice, with equal fields.
    const look = async (): Promise<unknown> => {
      const { members, ...group } = await describeConsumers(client, member!.groupId);
      return { ...group, members: [...new Map(asList(members).map((one) => [one.memberId, one])).values()] };
    };
    const before = await look();

    const others = Array.from({ length: tooManyBytes / nameBytes }, (_, at) =>
      String(at).padEnd(nameBytes, 'x'),
    );

    await context.eachExample(
      [
        ['a member', member!],
        ['a new member', newcomer!],
      ] as const,
      async ([who, consumer]) => {
        const { errorCode } = await consumer.beat({ subscribedTopicNames: [topic, ...others] });
        expect('CGP-030', errorCode, `error code of the large heartbeat of ${who}`, 'error').notEquals(0);
        expect('CGP-030', await look(), 'group after it').equals(before);
      },
    );
    const protocols = [{ name: 'range', metadata: encodeSubscription(topic, ...others) }];
    const old = await (await findGroup(context)).member({ instanceId: 'old', protocols });
    expect('CGP-053', (await old.join()).errorCode, 'error code of a large JoinGroup', 'error').notEquals(0);
    expect('CGP-053', await look(), 'group after it').equals(before);
    await heartbeatUntilStable(context, [member!, newcomer!], 2);
    const assigned = [...member!.has(), ...newcomer!.has()].sort();
    expect('CGP-030', assigned, 'partitions of both members later').equals(namesOfPartitions(topic, 2));
  },
});

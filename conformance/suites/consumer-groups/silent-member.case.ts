import { defineCase } from '../../case.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  namesOfPartitions,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';

export default defineCase({
  id: 'consumer-groups/silent-member',
  why: 'The partitions of a crashed consumer have to be read by another one.',
  checks: ['CGP-006'],
  needs: ['config'],
  apis: consumerApis,
  since: consumerProtocolRelease,
  config: {
    'group.consumer.min.session.timeout.ms': '1000',
    'group.consumer.session.timeout.ms': '4000',
    'group.consumer.min.heartbeat.interval.ms': '500',
    'group.consumer.heartbeat.interval.ms': '500',
  },

  async run(context) {
    // The group has three members. `a` stops its heartbeats, and a static member leaves temporarily (epoch
    // −2). After the session timeout both are removed, and `b` has all partitions.
    const { expect } = context;
    const [topic, a, b, away] = await openConsumersOnTopic(context, 3, 3);
    away!.options = { topics: [topic], instanceId: 'away' };
    await untilAssigned(context, [a!, b!, away!], 3);
    await away!.mustLeave(-2);
    await heartbeatUntilStable(context, [b!], 3);
    expect('CGP-006', b!.has(), 'partitions of the member that sends heartbeats').equals(
      namesOfPartitions(topic, 3),
    );
    expect('CGP-006', (await a!.beat()).errorCode, 'heartbeat of the silent member').isError(
      'UNKNOWN_MEMBER_ID',
    );
  },
});

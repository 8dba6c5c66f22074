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
  id: 'consumer-groups/leaving',
  why: 'The other consumers take over the work of one that is shut down.',
  checks: ['CGP-005'],
  apis: consumerApis,
  since: consumerProtocolRelease,

  async run(context) {
    const { expect } = context;
    const [topic, a, b] = await openConsumersOnTopic(context, 2, 4);
    await untilAssigned(context, [a!, b!], 4);
    const { epoch } = a!;
    expect('CGP-005.1', await a!.leave(), 'error code when a member leaves').isError('NONE');
    const late = await a!.beat({ memberEpoch: epoch });
    expect('CGP-005.1', late.errorCode, 'heartbeat of the member that has left').isError('UNKNOWN_MEMBER_ID');
    await heartbeatUntilStable(context, [b!], 4);
    expect('CGP-005.2', b!.has(), 'partitions of the other member').equals(namesOfPartitions(topic, 4));
  },
});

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
  id: 'consumer-groups/kept-partitions',
  why: 'A consumer whose processing hangs still sends heartbeats from another thread.',
  checks: ['CGP-007'],
  apis: consumerApis,
  since: consumerProtocolRelease,

  async run(context) {
    // Member `a` owns both partitions, and ignores the assignment that gives one to `b`. After its rebalance
    // timeout it is removed, and `b` gets both.
    const { client, expect } = context;
    const [topic, a, b] = await openConsumersOnTopic(context, 2, 2, { rebalanceTimeoutMs: 3_000 });
    await untilAssigned(context, [a!], 2);
    a!.hangs = true;
    let code: unknown = 0;
    for (let beat = 0; beat < 80 && code === 0; beat++) {
      await b!.beat();
      code = (await a!.beat()).errorCode;
      await client.sleep(250);
    }
    expect('CGP-007', code, 'heartbeat of a member that keeps its partitions').isError('UNKNOWN_MEMBER_ID');
    await heartbeatUntilStable(context, [b!], 2);
    expect('CGP-007', b!.has(), 'partitions of the other member').equals(namesOfPartitions(topic, 2));
  },
});

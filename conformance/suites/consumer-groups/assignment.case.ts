import { defineCase } from '../../case.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  namesOfPartitions,
  openConsumers,
  sharedPartitions,
} from '../../testkit/groups/consumer-member.ts';

export default defineCase({
  id: 'consumer-groups/assignment',
  why: 'Consumers share the partitions of their topics, and no two of them process the same records.',
  checks: ['CGP-001', 'CGP-002', 'CGP-003'],
  apis: consumerApis,
  since: consumerProtocolRelease,
  minEvidence: { heartbeats: 6 },

  async run(context) {
    // The first member gets all five partitions. While it ignores new assignments (`hangs`), a second member
    // gets none. Then three members share them, and no partition ever has two owners.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { partitions: 5 });
    const all = namesOfPartitions(topic, 5);
    const [a, b, c] = await openConsumers(context, 3, { topics: [topic] });
    const first = await a!.beat();
    expect('CGP-001.1', first.errorCode, 'error code of the first heartbeat').isError('NONE').orStop();
    expect('CGP-001.1', first.memberId, 'member id').equals(a!.id);
    expect('CGP-001.1', first.memberEpoch, 'member epoch', 'cluster-state').atLeast(1);
    expect('CGP-001.1', first.heartbeatIntervalMs, 'heartbeat interval').atLeast(1);
    await heartbeatUntilStable(context, [a!], 5);
    expect('CGP-001.2', a!.has(), 'partitions of the only member').equals(all);

    a!.hangs = true;
    for (let beat = 0; beat < 12; beat++) {
      for (const member of [b!, a!]) await member.beat();
      expect('CGP-002', b!.has(), 'partitions of a new member while the first one lists all of them').equals(
        [],
      );
      evidence('heartbeats');
      await client.sleep(250);
    }
    a!.hangs = false;
    const members = [a!, b!, c!];
    const settled = await heartbeatUntilStable(context, members, 5, () => {
      expect('CGP-002', sharedPartitions(members), 'partitions with two members').equals([]);
    });
    expect(
      'CGP-003',
      settled,
      'all partitions are assigned, and the members have one epoch',
      'cluster-state',
    ).equals(true);
    expect('CGP-003', members.flatMap((member) => member.has()).sort(), 'partitions of all members').equals(
      all,
    );
  },
});

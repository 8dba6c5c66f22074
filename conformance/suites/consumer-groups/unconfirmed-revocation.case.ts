import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  namesOfPartitions,
  openConsumersOnTopic,
} from '../../testkit/groups/consumer-member.ts';
import { describeConsumers } from './described.ts';
import { untilToldToRevoke } from './revoking.ts';

const beats = 6;
const beatMs = 250;

export default defineCase({
  id: 'consumer-groups/unconfirmed-revocation',
  why: 'A consumer sends heartbeats without partitions while it still processes those that it is to give up.',
  checks: ['CGP-002', 'CGP-013'],
  apis: { ...consumerApis, ConsumerGroupDescribe: 0 },
  since: consumerProtocolRelease,

  async run(context) {
    // Member `a` is told to give up partitions to `b`. Its heartbeats then list null, or all partitions but
    // one. `b` must not get a partition that `a` still holds.
    const { client, expect } = context;
    const [topic, a, b] = (await openConsumersOnTopic(context, 2, 4)) as [string, Consumer, Consumer];
    await untilToldToRevoke(context, [a, b], 4);
    const topicId = await client.topicId(topic);
    const kept = a.has();
    const all = [0, 1, 2, 3];
    const oneMore = all.filter((number) => number !== all.find((each) => !kept.includes(`${topic}-${each}`)));
    const unconfirmed = [
      ['null as partitions', null, []],
      [
        'all partitions but one',
        [{ topicId, partitions: oneMore }],
        oneMore.map((number) => `${topic}-${number}`),
      ],
    ] as const;

    const { groupState, members } = await describeConsumers(client, a.groupId);
    const targets = asList(members).flatMap(({ targetAssignment }) => targetAssignment as readonly string[]);
    expect(
      'CGP-013.1',
      [groupState, targets.sort()],
      'state and target partitions of the members',
      'cluster-state',
    ).equals(['Reconciling', namesOfPartitions(topic, 4)]);
    for (const [what, topicPartitions, listed] of unconfirmed) {
      const held: readonly string[] = topicPartitions === null ? namesOfPartitions(topic, 4) : listed;
      for (let beat = 0; beat < beats; beat++) {
        await a.beat({ topicPartitions });
        await b.beat();
        await client.sleep(beatMs);
      }
      expect(
        'CGP-002',
        b.has().filter((name) => held.includes(name)),
        `partitions of both after heartbeats with ${what}`,
      )
        .equals([])
        .orStop();
    }

    await heartbeatUntilStable(context, [a, b], 4);
    expect('CGP-002', [...a.has(), ...b.has()].sort(), 'partitions after the confirmation').equals(
      namesOfPartitions(topic, 4),
    );
  },
});

import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { commitOffsets } from '../../testkit/groups/committed-offsets.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntil,
  namesOfPartitions,
  openConsumersOnTopic,
  untilOwned,
} from '../../testkit/groups/consumer-member.ts';
import { decodeAssignment, encodeAssignment, subscriptionWith } from './classic-bytes.ts';
import { describeConsumers } from './described.ts';

export default defineCase({
  id: 'consumer-groups/cooperative-upgrade',
  why: 'A consumer with the classic protocol reads its partitions until it reports that it has revoked them.',
  checks: ['CGP-045'],
  apis: {
    ...groupApis,
    ...consumerApis,
    JoinGroup: 5,
    SyncGroup: 3,
    Heartbeat: 3,
    OffsetCommit: 8,
    ConsumerGroupDescribe: 0,
  },
  since: consumerProtocolRelease,

  async run(context) {
    // A cooperative classic member owns four partitions when a member with the consumer protocol joins. It is
    // told to keep two. The newcomer gets the others only after it has joined again without them.
    const { client, expect } = context;
    const [topic, modern] = (await openConsumersOnTopic(context, 1, 4)) as [string, Consumer];
    const all = namesOfPartitions(topic, 4);
    // Shows that the coordinator knows the topic.
    await untilOwned(context, modern, all);
    await modern.mustLeave();
    const group = await findGroup(context);
    const old = await group.member();
    const own = (names: readonly string[]): void => {
      const metadata = subscriptionWith(
        topic,
        names.map((name) => all.indexOf(name)),
        'west',
      );
      old.options = { instanceId: 'old', protocols: [{ name: 'cooperative-sticky', metadata }] };
    };
    const joinWith = async (names: readonly string[]): Promise<string[]> => {
      own(names);
      await old.mustJoin();
      const { errorCode, assignment } = await old.sync();
      expect('CGP-045', errorCode, 'error code of SyncGroup').isError('NONE').orStop();
      return decodeAssignment(assignment as Uint8Array);
    };
    own([]);
    await group.gather([old]);
    await old.mustSync({ [old.id]: encodeAssignment(topic, [0, 1, 2, 3]) });
    const { generation } = old;

    expect('CGP-045', (await modern.beat()).errorCode, 'join with the consumer protocol')
      .isError('NONE')
      .orStop();
    const shown = asList((await describeConsumers(client, group.id)).members).find(
      ({ memberId }) => memberId === old.id,
    );
    expect(
      'CGP-045',
      {
        memberEpoch: shown?.memberEpoch,
        instanceId: shown?.instanceId,
        rackId: shown?.rackId,
        assignment: shown?.assignment,
      },
      'epoch, instance id, rack and partitions of the first member',
      'other',
    ).equals({ memberEpoch: generation, instanceId: 'old', rackId: 'west', assignment: all });
    const beat = async (): Promise<unknown> => {
      await modern.beat();
      return await old.heartbeat();
    };
    expect('CGP-045', await client.eventually(beat, (code) => code !== 0), 'its Heartbeat').isError(
      'REBALANCE_IN_PROGRESS',
    );

    const kept = await joinWith(all);
    expect('CGP-045', kept.length, 'number of partitions that it is to keep').equals(2).orStop();
    expect('CGP-045', await beat(), 'Heartbeat while it has all partitions').isError('REBALANCE_IN_PROGRESS');
    expect('CGP-045', modern.has(), 'partitions of the other member meanwhile').equals([]);
    const version8 = async (epoch: number): Promise<unknown> => {
      const name = { memberId: old.id, generationIdOrMemberEpoch: epoch };
      return (await commitOffsets(client, group.id, [{ topic, offset: 1n }], 8, name))[0];
    };
    expect('CGP-045', await version8(generation), 'OffsetCommit meanwhile').equals(0);
    expect('CGP-045', await version8(generation + 1), 'OffsetCommit with a later generation').isError(
      'ILLEGAL_GENERATION',
    );

    expect('CGP-045', await joinWith(kept), 'its partitions after it has given up the others').equals(kept);
    expect('CGP-045', await old.heartbeat(), 'Heartbeat afterwards').equals(0);
    const rest = all.filter((name) => !kept.includes(name));
    expect(
      'CGP-045',
      await heartbeatUntil(context, modern, rest),
      'partitions of the other member afterwards',
    ).equals(rest);
  },
});

import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
} from '../../testkit/groups/consumer-member.ts';

export default defineCase({
  id: 'consumer-groups/back-to-classic',
  why: 'An application rolls back to the classic protocol with a rolling restart.',
  checks: ['CGP-023'],
  apis: { ...groupApis, ...consumerApis, OffsetCommit: 2 },
  since: consumerProtocolRelease,

  async run(context) {
    // A group has one member of each protocol, and the one with the consumer protocol leaves. The classic
    // member is told to join again, and can still commit with its generation before it does.
    const { client, expect, untestable } = context;
    const [topic, consumer] = await openConsumersOnTopic(context, 1, 2);
    const group = await findGroup(context);
    const classic = await group.member({
      protocols: [{ name: 'range', metadata: encodeSubscription(topic) }],
    });
    await group.gather([classic]);
    await classic.mustSync({ [classic.id]: new Uint8Array(0) });
    if ((await consumer!.beat()).errorCode !== 0) untestable('the protocols cannot share a group (CGP-016)');
    const follow = async (): Promise<boolean> => {
      await consumer!.beat();
      await classic.tryRebalance();
      return classic.generation === consumer!.epoch && (await classic.heartbeat()) === 0;
    };
    if (!(await client.eventually(follow, (isLatest) => isLatest)))
      untestable('the members do not reach the same epoch (CGP-016)');

    await consumer!.mustLeave();
    expect('CGP-023', await classic.heartbeat(), 'Heartbeat after the other member has left').isError(
      'REBALANCE_IN_PROGRESS',
    );
    expect('CGP-023', await classic.commit(topic, 1n), 'OffsetCommit before the next JoinGroup').equals(0);
  },
});

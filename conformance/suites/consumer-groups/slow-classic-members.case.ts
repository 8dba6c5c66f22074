import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import type { Member } from '../../testkit/groups/classic-member.ts';
import { encodeSubscription, type MemberOptions } from '../../testkit/groups/classic-requests.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';
import { shortSessionMs } from '../../testkit/groups/heartbeats.ts';
import { describeConsumers } from './described.ts';

const beatMs = 1_000;
const mostBeats = 25;
const rebalanceTimeoutMs = 4_000;

export default defineCase({
  id: 'consumer-groups/slow-classic-members',
  why: 'A consumer with the classic protocol that hangs must lose its partitions even in a group with both protocols.',
  checks: ['CGP-028'],
  apis: { ...groupApis, ...consumerApis, JoinGroup: 1, ConsumerGroupDescribe: 0 },
  since: consumerProtocolRelease,

  async run(context) {
    // Five classic members join a group with the consumer protocol. Four of them each miss a timeout, and are
    // removed. The fifth joins again on every REBALANCE_IN_PROGRESS (27), and stays.
    const { client, expect } = context;
    const [topic, modern] = (await openConsumersOnTopic(context, 1, 4)) as [string, Consumer];
    await untilAssigned(context, [modern], 4);
    const group = await findGroup(context);
    const protocols = [{ name: 'range', metadata: encodeSubscription(topic) }];
    const join = async (options: MemberOptions, syncs: boolean): Promise<Member> => {
      const member = await group.member({ protocols, ...options });
      await member.mustJoin();
      if (syncs) await member.mustSync();
      return member;
    };
    const members = {
      'does not join again': await join({ rebalanceTimeoutMs }, true),
      'is silent': await join({ sessionTimeoutMs: shortSessionMs }, true),
      'is silent after JoinGroup': await join({ sessionTimeoutMs: shortSessionMs }, false),
      'sends no SyncGroup': await join({ rebalanceTimeoutMs }, false),
      'does as it is told': await join({ rebalanceTimeoutMs: 2 * rebalanceTimeoutMs }, true),
    };
    const left = async (): Promise<string[]> => {
      const ids = asList((await describeConsumers(client, group.id)).members).map(({ memberId }) => memberId);
      return Object.entries(members).flatMap(([what, { id }]) => (ids.includes(id) ? [what] : []));
    };

    const obedient = members['does as it is told'];
    for (
      let beat = 0;
      beat < mostBeats && (beat * beatMs <= 2 * rebalanceTimeoutMs || (await left()).length > 1);
      beat++
    ) {
      await modern.beat();
      await members['does not join again'].heartbeat();
      if ((await obedient.heartbeat()) === 27) {
        await obedient.tryRebalance();
      }
      await client.sleep(beatMs);
    }
    expect(
      'CGP-028',
      await left(),
      'members with the classic protocol that are left',
      'cluster-state',
    ).equals(['does as it is told']);
  },
});

import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription, encodeText } from '../../testkit/groups/classic-requests.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  openConsumers,
} from '../../testkit/groups/consumer-member.ts';
import { encodeAssignment } from './classic-bytes.ts';

export default defineCase({
  id: 'consumer-groups/refused-upgrade',
  why: 'An application with an assignor of its own must not lose its assignments to one misconfigured consumer.',
  checks: ['CGP-047'],
  apis: { ...groupApis, ...consumerApis },
  since: consumerProtocolRelease,

  async run(context) {
    // A classic group has a subscription or an assignment that the coordinator cannot convert. A member with
    // the consumer protocol cannot join it, and the classic member is not disturbed.
    const { client, expect } = context;
    const topic = context.topicName();
    await client.createTopic(topic);
    const [readable, cut] = [encodeAssignment(topic, [0]), 7];
    const examples = [
      [
        'user data in an assignment',
        encodeSubscription(topic),
        encodeAssignment(topic, [0], encodeText('state')),
      ],
      ['an assignment that ends early', encodeSubscription(topic), readable.slice(0, cut)],
      ['a subscription that ends early', encodeSubscription(topic).slice(0, cut), readable],
    ] as const;
    // Each example has a group of its own, because a join that is accepted converts it.
    await context.eachExample(examples.entries(), async ([at, [what, metadata, assignment]]) => {
      const name = `group-${at}`;
      const [modern] = (await openConsumers(context, 1, { topics: [topic], group: name })) as [Consumer];
      const group = await findGroup(context, name);
      const old = await group.member({ protocols: [{ name: 'own', metadata }] });
      await group.gather([old]);
      await old.mustSync({ [old.id]: assignment });
      expect('CGP-047', (await modern.beat()).errorCode, `join of a group with ${what}`).isError(
        'GROUP_ID_NOT_FOUND',
      );
      expect('CGP-047', await old.heartbeat(), 'Heartbeat of its member').equals(0);
    });
    await client.expectAlive();
  },
});

/**
 * Two consumers share four partitions, and then send heartbeats with null for everything that has not
 * changed. They keep their subscriptions and partitions. When one leaves, the other gets all four.
 */
import { defineCase } from '../../case.ts';
import {
  type Consumer,
  consumerApis,
  openConsumers,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';

const beatMs = 250;
const mostBeats = 160;
/** Longer than the broker waits between two assignments by default. */
const calmBeats = 6;

export default defineCase({
  id: 'consumer-groups/short-heartbeats',
  why: 'Nearly all heartbeats of a real client have only the member id and the epoch.',
  checks: ['CGP-021'],
  apis: consumerApis,
  since: '4.0',
  axes: { subscription: ['names', 'expression'] },

  async run(context) {
    const { client, axis, expect, topicName, untestable } = context;
    const hasExpressions = client.version('ConsumerGroupHeartbeat') >= 1;
    if (axis.subscription === 'expression' && !hasExpressions) untestable('version 0 has no expressions');

    const topic = topicName();
    await client.createTopic(topic, { partitions: 4 });
    const subscription =
      axis.subscription === 'names' ? { topics: [topic] } : { expression: topic.replaceAll('.', '[.]') };
    const members = await openConsumers(context, 2, { named: [topic], ...subscription });
    await untilAssigned(context, members, 4);
    const [staying, leaving] = members as [Consumer, Consumer];
    const short = {
      rebalanceTimeoutMs: -1,
      subscribedTopicNames: null,
      topicPartitions: null,
      ...(hasExpressions ? { subscribedTopicRegex: null } : {}),
    };

    const before = members.map((member) => member.has());
    for (let beat = 0; beat < calmBeats; beat++) {
      for (const member of members)
        expect('CGP-021.1', (await member.beat(short)).errorCode, 'error code of a short heartbeat')
          .isError('NONE')
          .orStop();
      await client.sleep(beatMs);
    }
    const after = members.map((member) => member.has());
    expect('CGP-021.1', after, 'partitions after short heartbeats').equals(before).orStop();

    // Only a member that is still subscribed gets the partitions of the other one.
    await leaving.mustLeave();
    for (let beat = 0; beat < mostBeats && staying.has().length < 4; beat++) {
      await staying.beat(short);
      await client.sleep(beatMs);
    }
    const all = [0, 1, 2, 3].map((partition) => `${topic}-${partition}`);
    expect('CGP-021.2', staying.has(), 'partitions after the other member has left').equals(all);
  },
});

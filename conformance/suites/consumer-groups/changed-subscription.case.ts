import { defineCase } from '../../case.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntil,
  openConsumers,
  untilOwned,
} from '../../testkit/groups/consumer-member.ts';

export default defineCase({
  id: 'consumer-groups/changed-subscription',
  why: 'A consumer changes its subscription without leaving the group.',
  checks: ['CGP-038'],
  apis: { ...consumerApis, ConsumerGroupHeartbeat: 1 },
  since: consumerProtocolRelease,

  async run(context) {
    // A member changes either its topic names or its regular expression, and sends null for the other. It
    // then owns the topics of both together.
    const { client, expect, topicName } = context;
    const [one, other, matching] = [topicName('one'), topicName('other'), topicName('matching')];
    const named = [one, other, matching];
    for (const topic of named) await client.createTopic(topic);
    const [member] = (await openConsumers(context, 1, { named, topics: named })) as [Consumer];
    await untilOwned(
      context,
      member,
      named.map((topic) => `${topic}-0`),
    );
    const unchanged = { rebalanceTimeoutMs: -1, subscribedTopicNames: null, subscribedTopicRegex: null };
    const look = async (): Promise<string[]> => {
      await member.beat(unchanged);
      return member.has();
    };

    for (const [what, changes, topics] of [
      ['fewer names', { subscribedTopicNames: [one] }, [one]],
      ['an expression', { subscribedTopicRegex: matching.replaceAll('.', '[.]') }, [one, matching]],
      ['another name', { subscribedTopicNames: [other] }, [other, matching]],
      ['an empty expression', { subscribedTopicRegex: '' }, [other]],
      ['an empty list of names', { subscribedTopicNames: [] }, []],
    ] as const) {
      const had = member.has();
      const { errorCode } = await member.beat({ ...unchanged, ...changes });
      expect('CGP-038', errorCode, `error code of a heartbeat with ${what}`).isError('NONE').orStop();
      const after = context.recentExchanges();
      const wanted = topics.map((topic) => `${topic}-0`).sort();
      const has = await client.eventually(look, (found) => found.join() === wanted.join());
      const isIgnored = has.join() === had.join();
      expect(isIgnored ? 'CGP-038' : 'CGP-038.2', has, `partitions after a heartbeat with ${what}`, { after })
        .equals(wanted)
        .orStop();
    }

    // Clients join with an empty text where they have no expression.
    const [joining] = await openConsumers(context, 1, {
      named,
      topics: [one],
      expression: '',
      group: 'second',
    });
    const owned = await heartbeatUntil(context, joining!, [`${one}-0`]);
    expect('CGP-038.2', owned, 'partitions after a join with an empty expression').equals([`${one}-0`]);
  },
});

/**
 * Kills the active controller three times. Each time another one leads in a higher epoch, knows all topics
 * and creates a new one, and the killed controller catches up after its restart.
 */
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { quorumLedByOneOf, untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { listedTopics } from './listed-topics.ts';

const rounds = 3;

export default defineCase({
  id: 'quorum/killed-leader',
  why: 'Administrators must be able to work while controllers fail, as long as a majority is left.',
  checks: ['QUO-062'],
  controllers: 3,
  needs: ['kill'],
  destructive: true,
  minEvidence: { replaced: rounds },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const topics = [topicName('0')];
    await client.createTopic(topics[0]!);
    let before = await untilQuorumLeader(context);
    for (let round = 1; round <= rounds; round++) {
      const killed = before.leader;
      await cluster.stop(killed, 'kill');
      const others = cluster.controllers.filter((id) => id !== killed);
      const elected = await quorumLedByOneOf(context, others);
      expect('QUO-062', elected?.leader, 'leader of the quorum after a kill', 'cluster-state')
        .oneOf(others)
        .orStop();
      const topic = topicName(String(round));
      topics.push(topic);
      await client.createTopic(topic);
      const after = await untilQuorumLeader(
        context,
        others,
        promised('QUO-062', 'another active controller'),
      );
      expect('QUO-062', after.epoch, 'epoch after a kill', 'cluster-state').atLeast(before.epoch + 1);
      expect('QUO-062', after.highWatermark, 'high watermark after a kill').atLeast(
        before.highWatermark + 1n,
      );
      const listed = await client.eventually(
        async () => await listedTopics(client, topics),
        (found) => found.length === topics.length,
      );
      expect('QUO-062', listed, 'topics after a kill').equals(topics);
      evidence('replaced');

      await cluster.start(killed);
      const end = after.highWatermark;
      before = await client.eventually(
        async () => await untilQuorumLeader(context),
        ({ voters }) => (voters.get(killed) ?? -1n) >= end,
      );
      expect('QUO-062', before.voters.get(killed), 'log end offset of the restarted controller').atLeast(end);
    }
  },
});

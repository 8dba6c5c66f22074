/**
 * Pauses the active controller and sends it CreateTopics, while the others elect a new leader. When it
 * continues, it must answer NOT_CONTROLLER, and the topic must not exist.
 */
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { newTopic } from '../../testkit/admin/topics.ts';
import {
  ControllerConnection,
  describeQuorum,
  untilQuorumLeader,
} from '../../testkit/cluster/controllers.ts';
import { followersOf } from '../../testkit/peers/voters.ts';
import type { Tree } from '../../wire/tree.ts';
import { listedTopics } from './listed-topics.ts';

export default defineCase({
  id: 'quorum/frozen-leader',
  why: 'A process can stall for seconds at any point without noticing.',
  checks: ['QUO-063'],
  controllers: 3,
  needs: ['pause'],
  destructive: true,
  minEvidence: { refused: 1 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const before = await untilQuorumLeader(context);
    const followers = followersOf(context, before);
    const [late, next] = [topicName('late'), topicName('next')];
    const frozen = await client.connect(before.leader);
    await cluster.pause(before.leader);
    const version = 7;
    await frozen.send('CreateTopics', version, { topics: [newTopic(late)], timeoutMs: 60_000 });
    const after = await untilQuorumLeader(
      context,
      followers,
      promised('QUO-062', 'another active controller'),
    );
    expect('QUO-063', after.leader, 'leader while the former one is frozen', 'cluster-state').oneOf(
      followers,
    );

    await cluster.resume(before.leader);
    const reply = await frozen.receive(60_000);
    expect('QUO-063', reply, 'reply of the frozen controller to CreateTopics').isAnswer().orStop();
    const [result] = ((reply as { body: Tree }).body.topics ?? []) as readonly Tree[];
    expect('QUO-063', result?.errorCode, 'error code of CreateTopics').isError('NOT_CONTROLLER');
    evidence('refused');

    await client.createTopic(next);
    expect('QUO-063', await listedTopics(client, [late, next]), 'topics afterwards').equals([next]);
    const former = await ControllerConnection.open(context, before.leader);
    const quorum = await client.eventually(
      async () => await untilQuorumLeader(context),
      ({ voters, highWatermark }) => (voters.get(before.leader) ?? -1n) >= highWatermark,
    );
    expect('QUO-063', quorum.epoch, 'epoch after the former leader resumed', 'cluster-state').atLeast(
      after.epoch,
    );
    const state = await describeQuorum(former);
    if (quorum.leader !== before.leader)
      expect('QUO-063', state, 'response of the former leader to DescribeQuorum').isError(
        'NOT_LEADER_OR_FOLLOWER',
      );
  },
});

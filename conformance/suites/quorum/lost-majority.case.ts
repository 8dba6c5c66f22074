import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { newTopic } from '../../testkit/admin/topics.ts';
import {
  ControllerConnection,
  describeQuorum,
  untilQuorumLeader,
} from '../../testkit/cluster/controllers.ts';
import { followersOf } from '../../testkit/peers/voters.ts';

export default defineCase({
  id: 'quorum/lost-majority',
  why: 'A controller that is cut off cannot know whether the others have elected a new one.',
  checks: ['QUO-064'],
  controllers: 3,
  needs: ['pause'],
  destructive: true,
  minEvidence: { unacknowledged: 1 },

  async run(context) {
    // Pause both followers, and send the leader CreateTopics. It must resign, and must not acknowledge the
    // topic.
    const { client, cluster, expect, evidence, topicName } = context;
    const before = await untilQuorumLeader(context);
    const followers = followersOf(context, before);
    const leader = await ControllerConnection.open(context, before.leader);
    const creating = await client.connect(before.leader);
    for (const follower of followers) await cluster.pause(follower);

    // A leader that keeps its epoch may never answer, so its state is checked first.
    await creating.send('CreateTopics', 7, { topics: [newTopic(topicName())], timeoutMs: 30_000 });
    const state = await client.eventually(
      async () => await describeQuorum(leader),
      (found) => typeof found === 'number',
    );
    expect('QUO-064.2', state, 'response of the leader to DescribeQuorum').isError('NOT_LEADER_OR_FOLLOWER');
    const reply = await creating.receive(60_000);
    const result = reply.kind === 'answer' ? asList(reply.body.topics)[0] : undefined;
    expect(
      'QUO-064.1',
      result?.errorCode,
      'error code of CreateTopics without a majority',
      'error',
    ).notEquals(NONE);
    evidence('unacknowledged');

    for (const follower of followers) await cluster.resume(follower);
    const after = await untilQuorumLeader(context);
    expect('QUO-064.2', after.epoch, 'epoch when the majority is back', 'cluster-state').atLeast(
      before.epoch + 1,
    );
  },
});

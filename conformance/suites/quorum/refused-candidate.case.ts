import { defineCase } from '../../case.ts';
import {
  ControllerConnection,
  describeQuorum,
  quorumLedByOneOf,
  untilQuorumLeader,
} from '../../testkit/cluster/controllers.ts';
import { epochAt, followersOf } from '../../testkit/peers/voters.ts';
import { listedTopics } from './listed-topics.ts';

const quick = { 'controller.quorum.fetch.timeout.ms': '2000' };
/** A voter with these timeouts never asks for votes. */
const passive = {
  'controller.quorum.fetch.timeout.ms': '600000',
  'controller.quorum.election.timeout.ms': '600000',
};
/** Together the samples last for several elections. */
const samples = 16;
const pauseMs = 500;

export default defineCase({
  id: 'quorum/refused-candidate',
  why: 'A voter that lacks committed records requests votes like any other, and must handle getting none.',
  checks: ['QUO-072', 'QUO-007'],
  controllers: 3,
  needs: ['kill', 'config'],
  destructive: true,

  async run(context) {
    // Run only two voters: one that lacks a committed topic and asks for votes, and one that has it and never
    // asks. The first must not be elected or keep raising the epoch. With the third voter back, the topic
    // must still exist.
    const { client, cluster, expect, topicName } = context;
    const first = await untilQuorumLeader(context);
    const [behind] = followersOf(context, first);
    await cluster.stop(behind, 'kill');
    const topic = topicName();
    await client.createTopic(topic);
    const [refusing, away] = followersOf(context, { leader: behind });
    for (const node of [refusing, away]) await cluster.stop(node, 'kill');
    await cluster.start(refusing, passive);
    await cluster.start(behind, quick);

    const epochs = [Number(await epochAt(context, behind)), Number(await epochAt(context, refusing))];
    const candidate = await ControllerConnection.open(context, behind);
    for (let sample = 0; sample < samples; sample++) {
      await client.sleep(pauseMs);
      expect('QUO-072', await describeQuorum(candidate), 'response of the candidate to DescribeQuorum')
        .isError('NOT_LEADER_OR_FOLLOWER')
        .orStop();
    }
    // A voter that has led before its restart begins one epoch without an election.
    const voters = [
      [behind, 'whose pre-votes are refused'],
      [refusing, 'that refuses them'],
    ] as const;
    await context.eachExample(voters, async ([node, which]) => {
      expect('QUO-007', await epochAt(context, node), `epoch of the voter ${which}`).atMost(
        Math.max(...epochs) + 1,
      );
    });

    await cluster.start(away);
    const elected = await quorumLedByOneOf(context, cluster.controllers);
    expect('QUO-072', elected?.leader, 'leader when the third voter is back', 'cluster-state').oneOf(
      cluster.controllers,
    );
    expect('QUO-072', await listedTopics(client, [topic]), 'topics afterwards').equals([topic]);
  },
});

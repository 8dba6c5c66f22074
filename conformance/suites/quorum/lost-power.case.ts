import { defineCase } from '../../case.ts';
import { quorumLedByOneOf, untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { FakeVoter } from '../../testkit/peers/fake-voter.ts';
import { followersOf } from '../../testkit/peers/voters.ts';
import type { Tree } from '../../wire/tree.ts';

/** A power loss takes whole blocks of 4 KiB, and the names alone fill two. */
const [topics, nameLength] = [40, 220];
/** The id of a node that is no voter. */
const observer = 99;

export default defineCase({
  id: 'quorum/lost-power',
  why: 'After a power loss of all voters, the two former followers are a majority, and may elect one of them.',
  checks: ['QUO-095'],
  controllers: 3,
  needs: ['kill', 'powerLoss'],
  destructive: true,

  async run(context) {
    // Commit many topics, cut the power of all controllers, and start only the two followers. Their new
    // leader must still have every committed record.
    const { client, cluster, expect, topicName, untestable } = context;
    for (let count = 0; count < topics; count++)
      await client.createTopic(topicName(`${count}-`).padEnd(nameLength, 'x'));
    const before = await untilQuorumLeader(context);
    for (const node of cluster.controllers) await cluster.stop(node, 'kill', 'cut');
    const followers = followersOf(context, before);
    await Promise.all(followers.map((node) => cluster.start(node)));
    const { leader, epoch } =
      (await quorumLedByOneOf(context, followers)) ?? untestable('the two voters elect no leader');

    const atLeader = await FakeVoter.open(context, { id: observer, node: leader });
    // The response to a Fetch far beyond the log says where the former epoch ends.
    const beyond = {
      currentLeaderEpoch: epoch,
      lastFetchedEpoch: before.epoch,
      fetchOffset: before.highWatermark + 1_000_000n,
    };
    const { endOffset } = (await atLeader.fetch(beyond)).partition.divergingEpoch as Tree;
    expect('QUO-095', endOffset, 'end of the former epoch in the log of the new leader').atLeast(
      before.highWatermark,
    );
    await cluster.start(before.leader);
  },
});

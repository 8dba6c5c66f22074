import { NONE, NOT_CONTROLLER } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { preparation, promised } from '../../driver/waits.ts';
import { assignedTopic, newTopic } from '../../testkit/admin/topics.ts';
import {
  ControllerConnection,
  describeQuorum,
  type Quorum,
  untilQuorumLeader,
} from '../../testkit/cluster/controllers.ts';
import { followersOf, longQuorumTimeouts } from '../../testkit/peers/voters.ts';
import { listedTopics } from './listed-topics.ts';

const quick = { 'controller.quorum.fetch.timeout.ms': '3000' };

export default defineCase({
  id: 'quorum/uncommitted-records',
  why: 'A leader that fails with unreplicated records rejoins a quorum that has different records at those offsets.',
  checks: ['QUO-073', 'QUO-003'],
  controllers: 3,
  needs: ['kill', 'config'],
  // The leader must not give up before it has appended the records.
  config: longQuorumTimeouts,
  destructive: true,

  async run(context) {
    // With its followers down, the leader appends the topic `lost`, and is killed. The followers elect a
    // successor, which creates `next`. The former leader must drop its uncommitted records when it returns.
    const { client, cluster, expect, topicName, untestable } = context;
    const [kept, lost, next] = [topicName('kept'), topicName('lost'), topicName('next')];
    await client.createTopic(kept);
    const { leader } = await untilQuorumLeader(context);
    const followers = followersOf(context, { leader });
    for (const follower of followers) await cluster.stop(follower, 'kill');
    const atLeader = await ControllerConnection.open(context, leader);
    const endOf = async (): Promise<bigint> => {
      const quorum = await describeQuorum(atLeader);
      return typeof quorum === 'number'
        ? untestable('the leader resigned before it had appended the topic')
        : (quorum.voters.get(leader) ?? -1n);
    };
    const partitions = 100;
    const before = await endOf();
    await (await client.connect(leader)).send('CreateTopics', 7, {
      topics: [newTopic(lost, { numPartitions: partitions })],
      timeoutMs: 60_000,
    });
    await client.waitFor(
      preparation('the records of the topic in the log of the leader'),
      endOf,
      (end) => end > before + BigInt(partitions),
    );

    await cluster.restart(leader, 'kill');
    const alone = await describeQuorum(await ControllerConnection.open(context, leader));
    expect('QUO-003', alone, 'response of the restarted leader to DescribeQuorum').isError(
      'NOT_LEADER_OR_FOLLOWER',
    );
    await cluster.stop(leader, 'kill');
    await Promise.all(followers.map(async (follower) => await cluster.start(follower, quick)));
    // No broker is asked: it has copied the lost records too, and may be unable to remove them.
    const successor = await ControllerConnection.open(
      context,
      (await untilQuorumLeader(context, followers, promised('QUO-062', 'another active controller'))).leader,
    );
    const create = async (): Promise<unknown> =>
      asList(
        (
          await successor.call('CreateTopics', {
            topics: [assignedTopic(next, [[0, cluster.nodes]])],
            timeoutMs: 30_000,
          })
        ).topics,
      )[0]?.errorCode;
    await client.waitFor(
      promised('QUO-062', 'a successor that serves CreateTopics'),
      create,
      (errorCode) => errorCode !== NOT_CONTROLLER,
    );
    const { highWatermark } = await untilQuorumLeader(context, followers);
    await cluster.start(leader, quick);

    const hasCaughtUp = ({ voters }: Quorum): boolean => (voters.get(leader) ?? -1n) >= highWatermark;
    const after = await client.eventually(async () => await untilQuorumLeader(context), hasCaughtUp);
    expect('QUO-073', after.voters.get(leader), 'log end offset of the former leader')
      .atLeast(highWatermark)
      .orStop();
    const names = [kept, lost, next];
    const former = await ControllerConnection.open(context, leader);
    const knownToFormer = async (): Promise<unknown[]> => {
      const resources = names.map((resourceName) => ({
        resourceType: 2,
        resourceName,
        configurationKeys: [],
      }));
      const results = asList((await former.request('DescribeConfigs', { resources })).results);
      return names.filter((name) =>
        results.some((row) => row.resourceName === name && row.errorCode === NONE),
      );
    };
    expect(
      'QUO-073',
      await client.eventually(knownToFormer, (found) => found.includes(next)),
      'topics at the former leader',
    ).equals([kept, next]);
    expect(
      'QUO-073',
      await client.eventually(
        async () => await listedTopics(client, names),
        (found) => found.includes(next),
      ),
      'topics at a broker',
    ).equals([kept, next]);
  },
});

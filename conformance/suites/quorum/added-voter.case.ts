/**
 * Removes one of three voters, sends invalid requests to add, remove and update voters, and adds the voter
 * again. When another voter is then killed, the leader needs the added one for its majority.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { newTopic } from '../../testkit/admin/topics.ts';
import { removeVoterRequest, VoterAdministrator } from '../../testkit/admin/voter-administrator.ts';
import { ControllerConnection, metadataTopic, untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { expectNoEffect, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import { uuidOf } from '../../testkit/peers/fake-broker.ts';
import { followersOf, longQuorumTimeouts } from '../../testkit/peers/voters.ts';
import type { Tree } from '../../wire/tree.ts';

const noDirectory = 'AAAAAAAAAAAAAAAAAAAAAA';

export default defineCase({
  id: 'quorum/added-voter',
  why: 'A controller that is added must count for the majority, and one that cannot follow must not be added.',
  checks: ['QUO-077', 'QUO-078'],
  since: '4.1',
  controllers: 3,
  config: longQuorumTimeouts,
  needs: ['kill'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName, untestable } = context;
    const { leader, epoch } = await untilQuorumLeader(context);
    const [returning, other] = followersOf(context, { leader });
    const administrator = await VoterAdministrator.open(context, leader);
    const [atLeader, atFollower] = [
      await ControllerConnection.open(context, leader),
      await ControllerConnection.open(context, other),
    ];
    const untilAccepted = async (ask: () => Promise<unknown>): Promise<unknown> =>
      await client.eventually(ask, (errorCode) => errorCode === NONE);
    if ((await untilAccepted(async () => await administrator.setVersion(1))) !== 0)
      untestable('kraft.version does not become 1 (QUO-069)');

    // One follower is removed, and so becomes an observer.
    const topics = [{ topicName: metadataTopic, partitions: [{ partitionIndex: 0 }] }];
    const nodes = asList((await atLeader.request('DescribeQuorum', { topics })).nodes);
    const listenersOf = (id: number): readonly Tree[] =>
      asList(nodes.find(({ nodeId }) => nodeId === id)?.listeners);
    const keys = await administrator.voters();
    const [key, otherKey] = [returning, other].map(
      (wanted) => keys.find(({ id }) => id === wanted) ?? untestable('DescribeQuorum lacks a voter'),
    );
    if ((await untilAccepted(async () => await administrator.remove(key!))) !== 0)
      untestable('no voter can be removed (QUO-010)');

    // These requests are valid. Each refusal changes one of their fields, or their receiver.
    const addition = {
      ...removeVoterRequest(key!),
      timeoutMs: 10_000,
      listeners: listenersOf(returning),
      ackWhenCommitted: true,
    };
    const { clusterId } = await client.call('Metadata', client.version('Metadata', 12), { topics: [] });
    const update = {
      ...removeVoterRequest(otherKey!),
      clusterId: clusterId!,
      currentLeaderEpoch: epoch,
      listeners: listenersOf(returning),
      kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
    };
    const bodies: Readonly<Record<string, Tree>> = {
      AddRaftVoter: addition,
      RemoveRaftVoter: removeVoterRequest(otherKey!),
      UpdateRaftVoter: update,
    };
    const refusal = (
      api: string,
      what: string,
      error: string,
      changes: Tree,
      receiver = atLeader,
    ): Refusal => ({
      id: 'QUO-078',
      what: `${api} ${what}`,
      error,
      send: async () => (await receiver.request(api, { ...bodies[api], ...changes })).errorCode,
    });
    const voters = async (): Promise<unknown> =>
      asList((await atLeader.request('DescribeQuorum', { topics })).nodes);
    await expectNoEffect(context, voters, [
      ...Object.keys(bodies).flatMap((api) => [
        refusal(api, 'for another cluster', 'INCONSISTENT_CLUSTER_ID', {
          clusterId: uuidOf('another cluster'),
        }),
        refusal(api, 'at a follower', 'NOT_LEADER_OR_FOLLOWER', {}, atFollower),
      ]),
      refusal('AddRaftVoter', 'without a directory id', 'INVALID_REQUEST', { voterDirectoryId: noDirectory }),
      refusal('AddRaftVoter', 'without a listener', 'INVALID_REQUEST', { listeners: [] }),
      refusal('AddRaftVoter', 'for a replica that has never fetched', 'REQUEST_TIMED_OUT', { voterId: 70 }),
      refusal('UpdateRaftVoter', 'with an earlier epoch', 'FENCED_LEADER_EPOCH', {
        currentLeaderEpoch: epoch - 1,
      }),
      refusal('UpdateRaftVoter', 'with a later epoch', 'UNKNOWN_LEADER_EPOCH', {
        currentLeaderEpoch: epoch + 1,
      }),
      refusal('UpdateRaftVoter', 'without a listener', 'INVALID_REQUEST', { listeners: [] }),
      refusal('UpdateRaftVoter', 'for a node that is not a voter', 'VOTER_NOT_FOUND', { voterId: 70 }),
      refusal('UpdateRaftVoter', 'for another directory of a voter', 'VOTER_NOT_FOUND', {
        voterDirectoryId: administrator.anotherDirectory,
      }),
    ]);

    const added = await untilAccepted(
      async () => (await atLeader.request('AddRaftVoter', addition)).errorCode,
    );
    expect('QUO-077', added, 'error code of AddRaftVoter for an observer that has caught up')
      .isError('NONE')
      .orStop();
    expect(
      'QUO-077',
      sortedIds((await administrator.voters()).map(({ id }) => id)),
      'voters afterwards',
    ).equals(sortedIds(cluster.controllers));

    await cluster.stop(other, 'kill');
    const { topics: created } = await atLeader.request(
      'CreateTopics',
      { topics: [newTopic(topicName())], timeoutMs: 30_000 },
      { timeoutMs: 60_000 },
    );
    expect(
      'QUO-077',
      asList(created)[0]?.errorCode,
      'error code of CreateTopics when the majority needs the added voter',
    ).isError('NONE');
  },
});

/** Fake voters at chosen controllers, and quorums in a state that cases need. */

import type { CaseContext } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import type { Tree } from '../../wire/tree.ts';
import { ControllerConnection, type Quorum, untilQuorumLeader } from '../cluster/controllers.ts';
import { FakeVoter } from './fake-voter.ts';

/** The timeouts of a quorum that a busy machine must not disturb. */
export const longQuorumTimeouts = {
  'controller.quorum.fetch.timeout.ms': '20000',
  'controller.quorum.request.timeout.ms': '10000',
};

/** The controllers that follow this leader. */
export const followersOf = (
  { cluster }: Pick<CaseContext, 'cluster'>,
  { leader }: Pick<Quorum, 'leader'>,
): [number, number] => cluster.controllers.filter((id) => id !== leader) as [number, number];

/** Makes a fake with the id of another voter, and connects it to the leader or to the first follower. */
export async function connectFakeVoter(
  context: CaseContext,
  quorum: Quorum,
  isLeader: boolean,
): Promise<FakeVoter> {
  const [first, second] = followersOf(context, quorum);
  return await FakeVoter.open(context, { id: second, node: isLeader ? quorum.leader : first });
}

/** The epoch of a controller in any role: it names it when it refuses a Fetch of epoch 0. */
export async function epochAt(context: CaseContext, node: number): Promise<unknown> {
  const observer = await FakeVoter.open(context, { id: 99, node });
  return ((await observer.fetch({})).partition.currentLeader as Tree | undefined)?.leaderEpoch;
}

/** Waits until the quorum's log grows no more: all controllers have registered, and have all records. */
export async function quorumAtRest(context: CaseContext): Promise<Quorum> {
  const { client, cluster } = context;
  const { leader } = await untilQuorumLeader(context);
  const controller = await ControllerConnection.open(context, leader);
  const body = { includeClusterAuthorizedOperations: false, endpointType: 2, includeFencedBrokers: false };
  if (controller.version('DescribeCluster') > 0)
    await client.waitFor(
      preparation('the registration of all controllers'),
      async () => await controller.call('DescribeCluster', body),
      ({ brokers }) => brokers.length === cluster.controllers.length,
    );
  await controller.close();
  return await client.waitFor(
    preparation('voters that have all records'),
    async () => await untilQuorumLeader(context),
    ({ voters, highWatermark }) => [...voters.values()].every((end) => end === highWatermark),
  );
}

/** Returns the quorum in epoch 2 or later, so that it has earlier epochs. It may cause an election. */
export async function leaderOfLaterEpoch(context: CaseContext): Promise<Quorum> {
  const quorum = await untilQuorumLeader(context);
  return quorum.epoch > 1 ? quorum : await afterEmptyEpoch(context, quorum);
}

/**
 * Sends the leader a Vote of the next epoch from a candidate with an empty log. Nobody is elected in that
 * epoch. Returns the quorum after the election that follows.
 */
export async function afterEmptyEpoch(context: CaseContext, quorum: Quorum): Promise<Quorum> {
  const voter = await connectFakeVoter(context, quorum, true);
  await voter.vote({ replicaEpoch: quorum.epoch + 1 });
  return await untilQuorumLeader(context);
}

/**
 * The steps of `quorum/played-followers` in which the real controller stands for election, loses its
 * leadership, and votes. It is `quorum.node`; `quorum.voters` are two fake voters, whose responses the case
 * chooses, and which fetch only while `follows` is set.
 */

import {
  FENCED_LEADER_EPOCH,
  INVALID_TOPIC_EXCEPTION,
  INVALID_VOTER_KEY,
  NONE,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import { preparation } from '../../driver/waits.ts';
import { removeVoterRequest } from '../../testkit/admin/voter-administrator.ts';
import { ControllerConnection, metadataFetch, observerId } from '../../testkit/cluster/controllers.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import { uuidOf } from '../../testkit/peers/fake-broker.ts';
import { type FakeQuorum, nodeIdsOf } from '../../testkit/peers/fake-quorum.ts';
import {
  electionAnswer,
  type FakeQuorumMember,
  type Received,
} from '../../testkit/peers/fake-quorum-member.ts';
import type { Tree } from '../../wire/tree.ts';
import { expectQuorumStateFile } from './stored-election.ts';
import {
  addPartitionsRequest,
  awaitErrorCodes,
  createTopicRequest,
  deleteTopicRequest,
  leaderEndOffset,
  sendAll,
  sendUntilAppended,
} from './uncommitted-changes.ts';
import { expectNoChanges } from './voter-requests.ts';

const isPreVote = ({ partition }: Received): boolean => partition.preVote === true;
const isVote = (request: Received): boolean => !isPreVote(request);

/** The voter answers pre-votes and votes with these fields. */
function votes(voter: FakeQuorumMember, preVote: Tree, vote: Tree): void {
  voter.answers = { Vote: (request) => electionAnswer(request, isPreVote(request) ? preVote : vote) };
}

const [granted, refused] = [{ voteGranted: true }, { voteGranted: false }];

/**
 * Refused pre-votes do not raise the controller's epoch, refused votes do not make it the leader, and it
 * takes a later epoch from a response.
 */
export async function loseElections(context: CaseContext, quorum: FakeQuorum): Promise<void> {
  const { expect } = context;
  const { node, log } = quorum;
  const [first, second] = quorum.voters;
  const epochs = new Set<unknown>();
  for (let round = 0; round < 3; round++) {
    const { partition } = (await quorum.next(first, 'Vote')) ?? {};
    expect('QUO-007', partition?.preVote, 'pre_vote while all pre-votes are refused').equals(true).orStop();
    epochs.add(partition?.replicaEpoch);
  }
  expect('QUO-007', epochs.size, 'number of epochs in these pre-votes').equals(1);

  votes(first, granted, refused);
  votes(second, refused, { ...granted, errorCode: INVALID_VOTER_KEY });
  const from = first.received.length;
  const { body = {}, partition = {} } = (await quorum.next(first, 'Vote', isVote)) ?? {};
  const epoch = Number(partition.replicaEpoch);
  expect(
    'QUO-072',
    {
      replicaId: partition.replicaId,
      voterId: body.voterId,
      voterDirectoryId: partition.voterDirectoryId,
      lastOffsetEpoch: partition.lastOffsetEpoch,
      lastOffset: partition.lastOffset,
    },
    'candidate, voter, its directory and end of the log in the Vote after a granted pre-vote',
  )
    .equals({
      replicaId: node,
      voterId: first.id,
      voterDirectoryId: first.directoryId,
      lastOffsetEpoch: log.end.epoch,
      lastOffset: log.end.endOffset,
    })
    .orStop();
  await expectQuorumStateFile(context, 'of a candidate', { epoch, field: 'votedId', id: node });
  const rival = {
    replicaEpoch: epoch,
    replicaDirectoryId: first.directoryId,
    lastOffsetEpoch: epoch - 1,
    lastOffset: 1_000_000n,
  };
  expect(
    'QUO-055',
    (await first.sender.vote(rival)).partition.voteGranted,
    'vote of a candidate for another candidate',
  ).equals(false);
  await expectPreVotes(context, quorum, epoch, 'a candidate');

  const next = await quorum.next(
    first,
    'Vote',
    (request) => isVote(request) && request.partition.replicaEpoch !== epoch,
  );
  expect('QUO-072', next?.partition.replicaEpoch, 'epoch of the next Vote')
    .atLeast(epoch + 1)
    .orStop();
  const hasLed = first.received.slice(from).some(({ api }) => api === 'BeginQuorumEpoch');
  expect('QUO-072', hasLed, 'whether it became leader with one rejection and one vote with an error')
    .equals(false)
    .orStop();

  const later = epoch + 100;
  const isLater = (request: Received): boolean => Number(request.partition.replicaEpoch) >= later;
  const fenced = { ...refused, errorCode: FENCED_LEADER_EPOCH, leaderEpoch: later };
  for (const voter of quorum.voters)
    voter.answers = { Vote: (request) => electionAnswer(request, isLater(request) ? refused : fenced) };
  const learnt = await quorum.next(first, 'Vote', isLater);
  expect('QUO-082', learnt?.partition.replicaEpoch, 'epoch of a Vote after a response with a later one')
    .equals(later)
    .orStop();
}

/** Lets the real controller be elected with the vote of the first fake voter. */
async function elect({ expect }: CaseContext, quorum: FakeQuorum): Promise<void> {
  const [first, second] = quorum.voters;
  votes(first, granted, granted);
  votes(second, refused, refused);
  const begun = await quorum.next(first, 'BeginQuorumEpoch');
  expect('QUO-072', begun?.partition.leaderId, 'leader with the votes of a majority', 'cluster-state')
    .equals(quorum.node)
    .orStop();
  quorum.leader = undefined;
  quorum.epoch = Number(begun?.partition.leaderEpoch);
}

/**
 * The elected controller has no high watermark and refuses voter changes until it commits its LeaderChange
 * record.
 */
export async function winElection(context: CaseContext, quorum: FakeQuorum): Promise<void> {
  const { expect } = context;
  const { node, log } = quorum;
  const [first, second] = quorum.voters;
  await elect(context, quorum);
  await expectQuorumStateFile(context, 'of a leader', { epoch: quorum.epoch, field: 'leaderId', id: node });
  await expectNoChanges(context, quorum, 'before the first commit');
  expect('QUO-081', (await quorum.describe()).highWatermark, 'high watermark before the first commit').equals(
    -1n,
  );

  const silent =
    asList((await quorum.describe()).currentVoters).find(({ replicaId }) => replicaId === second.id) ?? {};
  expect(
    'QUO-081',
    [silent.logEndOffset, silent.lastFetchTimestamp, silent.lastCaughtUpTimestamp],
    'offset and times of a voter that has not fetched in this epoch',
    ['other', 'time', 'time'],
  ).equals([-1n, -1n, -1n]);

  const before = log.records.length;
  first.endOffset = log.end.endOffset;
  first.follows = true;
  await quorum.untilCopied();
  const { name, fields = {} } = log.records[before] ?? {};
  expect(
    'QUO-084',
    {
      type: name,
      leaderId: fields.leaderId,
      voters: nodeIdsOf(fields.voters, 'voterId'),
      grantingVoters: nodeIdsOf(fields.grantingVoters, 'voterId'),
    },
    'type, leader, voters and granting voters of the first record of the epoch',
    'other',
  ).equals({
    type: 'LEADER_CHANGE',
    leaderId: node,
    voters: sortedIds([node, first.id, second.id]),
    grantingVoters: sortedIds([node, first.id]),
  });
}

/**
 * Another voter takes over while changes of topics, the removal of a voter and a Fetch wait at the leader.
 * All must fail, the topic changes with NOT_CONTROLLER (41), and leave no trace when the controller leads
 * again.
 */
export async function loseChanges(context: CaseContext, quorum: FakeQuorum): Promise<void> {
  const { client, expect } = context;
  const { node, log } = quorum;
  const [first, second] = quorum.voters;
  first.follows = false;
  const { epoch, endOffset } = log.end;
  const lost: Connection[] = [];
  for (const request of [
    deleteTopicRequest('a.b'),
    createTopicRequest('c.d'),
    addPartitionsRequest('grown', 4),
  ])
    lost.push(await sendUntilAppended(context, quorum, request));
  const removal = await client.connect(node);
  await removal.send('RemoveRaftVoter', 0, removeVoterRequest(second));
  await quorum.waitFor(
    preparation('the removal of a voter'),
    async () => asList((await quorum.describe()).currentVoters).length === 2,
  );

  const position = {
    currentLeaderEpoch: epoch,
    lastFetchedEpoch: epoch,
    fetchOffset: await leaderEndOffset(quorum),
    highWatermark: endOffset,
  };
  const observer = await ControllerConnection.open(context, node);
  const held = await observer.callDuring(
    'Fetch',
    metadataFetch(observerId, position, { maxWaitMs: 5_000 }),
    async () => {
      await client.sleep(100);
      await quorum.lead(first);
    },
  );
  expect(
    'QUO-058',
    firstErrorIn(held),
    'error code of a Fetch that waits when the leadership ends',
  ).isOneOfErrors(['NOT_LEADER_OR_FOLLOWER', 'FENCED_LEADER_EPOCH']);
  const reply = await quorum.replyOn(removal);
  expect(
    'QUO-011',
    reply.kind === 'answer' ? reply.body.errorCode : 0,
    'error code of the removal',
    'error',
  ).notEquals(NONE);

  await quorum.next(first, 'Fetch', ({ partition }) => partition.fetchOffset === endOffset);
  const preferredCandidates = [{ candidateId: node, candidateDirectoryId: first.directoryId }];
  await first.sender.endEpoch({ leaderEpoch: quorum.epoch, preferredCandidates });
  quorum.leader = undefined;
  await elect(context, quorum);
  expect(
    'QUO-011',
    nodeIdsOf((await quorum.describe()).currentVoters, 'replicaId'),
    'voters after the truncation',
  ).equals(sortedIds([node, first.id, second.id]));
  expect(
    'QUO-089',
    await awaitErrorCodes(quorum, lost),
    'error codes of the changes that were lost',
    'error',
  ).equals(lost.map(() => 41));

  first.endOffset = endOffset;
  first.follows = true;
  const isActive = async (): Promise<boolean> =>
    (await awaitErrorCodes(quorum, await sendAll(context, quorum, [createTopicRequest('new')])))[0] !== 41;
  await quorum.waitFor(preparation('an active controller'), isActive);
  // `a_b` collides with `a.b`, whose deletion was lost. `c_d` is free, because the creation of `c.d` was
  // lost.
  const later = await sendAll(context, quorum, [
    createTopicRequest('a_b'),
    createTopicRequest('c_d'),
    addPartitionsRequest('grown', 4),
  ]);
  expect(
    'QUO-089',
    await awaitErrorCodes(quorum, later),
    'error codes of requests that depend on them',
    'error',
  ).equals([INVALID_TOPIC_EXCEPTION, NONE, NONE]);
  first.follows = false;
}

/** A restarted leader does not lead again in its epoch, but sends EndQuorumEpoch. */
export async function restartLeader({ expect }: CaseContext, quorum: FakeQuorum): Promise<void> {
  const { node, epoch } = quorum;
  // It stays in its first role until the fake voters answer.
  await quorum.restart({ 'controller.quorum.election.timeout.ms': '600000' });
  const ended = await quorum.next(quorum.voters[0], 'EndQuorumEpoch');
  expect(
    'QUO-083',
    [ended?.partition.leaderId, ended?.partition.leaderEpoch],
    'EndQuorumEpoch after a restart',
  ).equals([node, epoch]);
}

/**
 * The controller must refuse a pre-vote for an empty log and grant one for a longer log. The check is skipped
 * if it has reached a later epoch meanwhile.
 */
async function expectPreVotes(
  { expect }: CaseContext,
  quorum: FakeQuorum,
  replicaEpoch: number,
  role: string,
): Promise<void> {
  const [{ sender, directoryId }] = quorum.voters;
  const ballot = { replicaEpoch, replicaDirectoryId: directoryId, preVote: true };
  for (const [lastOffsetEpoch, lastOffset, isGranted] of [
    [0, 0n, false],
    [replicaEpoch, 1_000_000n, true],
  ] as const) {
    const { partition } = await sender.vote({ ...ballot, lastOffsetEpoch, lastOffset });
    if (partition.leaderEpoch !== replicaEpoch) return;
    expect(
      'QUO-091',
      partition.voteGranted,
      `pre-vote of ${role} for a log that ends at ${lastOffset}`,
    ).equals(isGranted);
  }
}

/**
 * The restarted controller, which begins no election, grants one vote in the next epoch, and refuses requests
 * that are meant for another voter or directory.
 */
export async function voteWithoutLeader(context: CaseContext, quorum: FakeQuorum): Promise<void> {
  const { expect } = context;
  const { epoch } = quorum;
  const [first, second] = quorum.voters;
  await expectPreVotes(context, quorum, epoch, 'a former leader');

  const other = uuidOf('a new disk');
  const ballot = {
    replicaEpoch: epoch + 1,
    replicaDirectoryId: second.directoryId,
    lastOffsetEpoch: epoch,
    lastOffset: 1_000_000n,
  };
  const misdirected = await second.sender.vote({ ...ballot, voterDirectoryId: other });
  expect('QUO-053', misdirected.errorCode, 'error code of a Vote for another directory').isError(
    'INVALID_VOTER_KEY',
  );
  const grants = async (replicaDirectoryId: string): Promise<unknown> =>
    (await second.sender.vote({ ...ballot, replicaDirectoryId })).partition.voteGranted;
  expect(
    'QUO-055',
    {
      candidate: await grants(second.directoryId),
      otherDirectory: await grants(other),
      candidateAgain: await grants(second.directoryId),
    },
    'votes for a candidate, its id with another directory, and the candidate again',
  ).equals({ candidate: true, otherDirectory: false, candidateAgain: true });
  await expectQuorumStateFile(context, 'after a vote', { epoch: epoch + 1, field: 'votedId', id: second.id });
  await expectPreVotes(context, quorum, epoch + 1, 'a voter that has voted');

  const begin = async (partition: Tree, request: Tree): Promise<number> =>
    (
      await second.sender.beginEpoch(
        { leaderEpoch: epoch + 1, ...partition },
        { leaderEndpoints: second.endpoints, ...request },
      )
    ).errorCode;
  expect(
    'QUO-053',
    {
      otherVoter: await begin({}, { voterId: first.id }),
      otherDirectory: await begin({ voterDirectoryId: other }, {}),
      thisVoter: await begin({}, {}),
    },
    'error codes of BeginQuorumEpoch for another voter, another directory, and this voter',
    'error',
  ).equals({ otherVoter: INVALID_VOTER_KEY, otherDirectory: INVALID_VOTER_KEY, thisVoter: NONE });
}

import { type CaseContext, defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client.ts';
import type { Tree } from '../../wire/tree.ts';
import { aTopic } from '../controller/topics.ts';
import { rowsOf } from '../guarantees/brokers.ts';
import { ControllerConnection, metadataFetch } from '../support/controllers.ts';
import { firstErrorIn } from '../support/no-effect.ts';
import { uuidOf } from '../support/puppet-broker.ts';
import { sorted } from '../support/replicas.ts';
import { fetchTimeoutMs, PlayedQuorum, withPlayedQuorum } from './played-quorum.ts';
import { electionAnswer, type PlayedVoter, type Received } from './played-voter.ts';
import { expectStored } from './stored-election.ts';
import { removalOf } from './voter-administrator.ts';

const isPreVote = ({ partition }: Received): boolean => partition.preVote === true;
const isVote = (request: Received): boolean => !isPreVote(request);
const idsOf = (rows: unknown, field: string): number[] => sorted(rowsOf(rows).map((row) => row[field]));

export default defineCase({
  id: 'quorum/played-followers',
  why: 'Real followers copy everything at once and grant every vote, so they never show what a leader does without them.',
  checks: [
    'QUO-001',
    'QUO-007',
    'QUO-010',
    'QUO-011',
    'QUO-053',
    'QUO-055',
    'QUO-058',
    'QUO-072',
    'QUO-077',
    'QUO-080',
    'QUO-081',
    'QUO-082',
    'QUO-083',
    'QUO-084',
    'QUO-085',
    'QUO-089',
    'QUO-091',
  ],
  ...withPlayedQuorum,
  needs: ['listen', 'disk', 'crash'],

  async run(context) {
    const quorum = await PlayedQuorum.open(context);
    await expectStored(context, 'of the only voter', {
      epoch: quorum.epoch,
      field: 'leaderId',
      id: quorum.node,
    });
    await addVoters(context, quorum);
    await holdFetches(context, quorum);
    await decideBeforeCommit(context, quorum);
    await countReplicas(context, quorum);
    await loseMajority(context, quorum);
    await loseElections(context, quorum);
    await winElection(context, quorum);
    await loseChanges(context, quorum);
    await restartLeader(context, quorum);
    await voteWithoutLeader(context, quorum);
  },
});

async function addVoters({ expect }: CaseContext, quorum: PlayedQuorum): Promise<void> {
  const [first, second] = quorum.voters;
  const range = (name: string, minVersion: number, maxVersion: number): Tree[] => [
    { name, minVersion, maxVersion },
  ];
  await quorum.fetch(first, 0n);
  expect('QUO-080', await quorum.add(first), 'error code for a node that is behind').isError(
    'REQUEST_TIMED_OUT',
  );
  first.follows = true;
  await quorum.untilCopied();
  for (const [what, features] of [
    ['no kraft.version', range('metadata.version', 1, 30)],
    ['only an earlier kraft.version', range('kraft.version', 0, 0)],
    ['only a later kraft.version', range('kraft.version', 2, 3)],
  ] as const) {
    first.answers = { ApiVersions: () => quorum.versions(features) };
    expect('QUO-080', await quorum.add(first), `error code for a node with ${what}`).isError(
      'INVALID_REQUEST',
    );
  }
  expect('QUO-080', idsOf((await quorum.describe()).currentVoters, 'replicaId'), 'voters afterwards')
    .equals([quorum.node])
    .orStop();

  first.answers = { ApiVersions: () => quorum.versions(range('kraft.version', 1, 1)) };
  expect('QUO-077', await quorum.add(first), 'error code for the second voter')
    .equals(0)
    .orStop();
  second.follows = true;
  await quorum.untilCopied();
  expect('QUO-077', await quorum.add(second), 'error code for the third voter')
    .equals(0)
    .orStop();
  await quorum.untilCopied();
}

/** An observer asks at the end of the log. */
async function holdFetches({ client, expect }: CaseContext, quorum: PlayedQuorum): Promise<void> {
  const { epoch, endOffset } = quorum.log.end;
  const waitedMs = async (highWatermark: bigint, maxWaitMs: number): Promise<number> => {
    const { monotonicMs } = await client.now();
    const position = {
      currentLeaderEpoch: epoch,
      lastFetchedEpoch: epoch,
      fetchOffset: endOffset,
      highWatermark,
    };
    const answer = await quorum.controller.request('Fetch', metadataFetch(99, position, { maxWaitMs }));
    expect('QUO-085', firstErrorIn(answer), 'error code at the end of the log').equals(0);
    return (await client.now()).monotonicMs - monotonicMs;
  };
  expect('QUO-085', await waitedMs(endOffset, 1_000), 'milliseconds of a wait of 1,000 without news').atLeast(
    900,
  );
  const longMs = fetchTimeoutMs;
  expect('QUO-085', await waitedMs(endOffset - 1n, longMs), 'milliseconds with an old high watermark').atMost(
    0.9 * longMs,
  );
}

type Request = readonly [api: string, version: number, body: Tree];
const timeoutMs = 60_000;
/** The cluster is the case's own, so its topics need no prefix. */
const creation = (name: string): Request => ['CreateTopics', 7, { topics: [aTopic(name)], timeoutMs }];
const deletion = (name: string): Request => ['DeleteTopics', 5, { topicNames: [name], timeoutMs }];
const growth = (name: string, count: number): Request => [
  'CreatePartitions',
  3,
  { topics: [{ name, count, assignments: null }], timeoutMs },
];

async function leaderEnd(quorum: PlayedQuorum): Promise<bigint> {
  const own = rowsOf((await quorum.describe()).currentVoters).find(
    ({ replicaId }) => replicaId === quorum.node,
  );
  return (own?.logEndOffset ?? -1n) as bigint;
}

/** Sends a request on a connection of its own, and waits until the leader has appended records for it. */
async function append({ client }: CaseContext, quorum: PlayedQuorum, request: Request): Promise<Connection> {
  const before = await leaderEnd(quorum);
  const connection = await client.connect(quorum.node);
  await connection.send(...request);
  await quorum.until(async () => (await leaderEnd(quorum)) !== before);
  return connection;
}

async function errorsOn(quorum: PlayedQuorum, connections: readonly Connection[]): Promise<unknown[]> {
  const codes: unknown[] = [];
  for (const connection of connections) {
    const reply = await quorum.replyOn(connection);
    codes.push(reply.kind === 'answer' ? firstErrorIn(reply.body) : reply.kind);
  }
  return codes;
}

async function sendAll(
  { client }: CaseContext,
  quorum: PlayedQuorum,
  requests: readonly Request[],
): Promise<Connection[]> {
  const connections: Connection[] = [];
  for (const request of requests) {
    connections.push(await client.connect(quorum.node));
    await connections.at(-1)!.send(...request);
  }
  return connections;
}

async function decideBeforeCommit(context: CaseContext, quorum: PlayedQuorum): Promise<void> {
  await errorsOn(quorum, await sendAll(context, quorum, ['old', 'again', 'grown', 'a.b'].map(creation)));
  await quorum.untilCopied();
  for (const voter of quorum.voters) voter.follows = false;
  const changes = [
    creation('new'),
    growth('new', 2),
    growth('grown', 3),
    deletion('old'),
    deletion('again'),
    creation('again'),
  ];
  const changed: Connection[] = [];
  for (const request of changes) changed.push(await append(context, quorum, request));
  const everyElection = { electionType: 0, topicPartitions: null, timeoutMs };
  const refused = await sendAll(context, quorum, [
    creation('new'),
    growth('new', 2),
    growth('grown', 3),
    ['ElectLeaders', 2, everyElection],
  ]);
  await context.client.sleep(200);
  for (const voter of quorum.voters) voter.follows = true;
  context
    .expect('QUO-089', await errorsOn(quorum, changed), 'error codes of changes that build on each other')
    .equals(changes.map(() => 0));
  context
    .expect('QUO-089', await errorsOn(quorum, refused), 'error codes of repetitions, and of an election')
    .equals([36, 37, 37, 0]);
  await quorum.untilCopied();
}

/** Leaves the first played voter with all of the log, and the second one behind. */
async function countReplicas(context: CaseContext, quorum: PlayedQuorum): Promise<void> {
  const { client, expect, topicName } = context;
  const [first, second] = quorum.voters;
  for (const voter of quorum.voters) voter.follows = false;
  const committed = quorum.log.end.endOffset;
  const connections = [await client.connect(quorum.node), await client.connect(quorum.node)];
  const ends: bigint[] = [];
  for (const [at, connection] of connections.entries()) {
    const before = quorum.log.end.endOffset;
    await connection.send('CreateTopics', 7, { topics: [aTopic(topicName(`${at}`))], timeoutMs: 60_000 });
    const copy = async (): Promise<bigint> => {
      await quorum.fetch(first, committed);
      return quorum.log.end.endOffset;
    };
    ends.push(await quorum.until(copy, (end) => end > before));
  }
  const [middle, end] = ends as [bigint, bigint];

  const replaced = { replicaDirectoryId: uuidOf('a new disk') };
  const steps = [
    ['another directory of a voter has everything', first, end, replaced, committed],
    ['a voter has the first topic', second, middle, {}, middle],
  ] as const;
  for (const [what, voter, offset, fields, wanted] of steps) {
    await quorum.fetch(voter, offset, fields);
    expect('QUO-081', (await quorum.describe()).highWatermark, `high watermark when ${what}`)
      .equals(wanted)
      .orStop();
  }
  const { currentVoters, observers } = await quorum.describe();
  const rows = (all: unknown): unknown[] =>
    [first, second].flatMap(({ id }) =>
      rowsOf(all)
        .filter(({ replicaId }) => replicaId === id)
        .map(({ replicaDirectoryId, logEndOffset }) => [id, replicaDirectoryId, logEndOffset]),
    );
  expect('QUO-081', rows(currentVoters), 'id, directory and log end offset of the played voters').equals([
    [first.id, first.directoryId, committed],
    [second.id, second.directoryId, middle],
  ]);
  expect('QUO-081', rows(observers), 'the same of played observers').equals([
    [first.id, replaced.replicaDirectoryId, end],
  ]);
  expect('QUO-081', await quorum.replyOn(connections[0]!), 'reply about the committed topic').isAnswer();
  expect('QUO-081', (await connections[1]!.receive(200)).kind, 'reply about the other topic').equals(
    'timeout',
  );

  await quorum.fetch(first, end);
  expect('QUO-081', await quorum.replyOn(connections[1]!), 'reply when a majority has that one').isAnswer();
}

async function loseMajority(context: CaseContext, quorum: PlayedQuorum): Promise<void> {
  const { client, expect } = context;
  const { node, epoch } = quorum;
  const [first, second] = quorum.voters;
  // Only the first one fetches, for longer than a leader waits for a majority.
  const nowMs = async (): Promise<number> => (await client.now()).monotonicMs;
  const beganMs = await nowMs();
  const from = second.received.length;
  const announced = (): readonly Received[] =>
    second.received.slice(from).filter(({ api }) => api === 'BeginQuorumEpoch');
  let fetchedMs = beganMs;
  await quorum.until(async () => {
    await client.sleep(500);
    fetchedMs = await nowMs();
    const { errorCode } = await quorum.fetch(first, quorum.log.end.endOffset);
    return errorCode !== 0 || fetchedMs - beganMs > 1.7 * fetchTimeoutMs;
  });
  expect('QUO-083', (await quorum.describe()).leaderEpoch, 'epoch of a leader with one follower')
    .equals(epoch)
    .orStop();
  const { body = {}, partition = {} } = announced()[1] ?? {};
  expect(
    'QUO-082',
    [
      partition.leaderId,
      partition.leaderEpoch,
      body.voterId,
      partition.voterDirectoryId,
      rowsOf(body.leaderEndpoints).length,
    ],
    'leader, epoch, voter, its directory and number of endpoints in the second BeginQuorumEpoch to the silent voter',
  ).equals([node, epoch, second.id, second.directoryId, 1]);

  // An observer is no part of a majority.
  const ended = async (): Promise<readonly Tree[]> => {
    await quorum.fetch(first, quorum.log.end.endOffset, { replicaDirectoryId: uuidOf('a new disk') });
    await client.sleep(100);
    const firsts = quorum.voters.map(({ received }) => received.find(({ api }) => api === 'EndQuorumEpoch'));
    return firsts.flatMap((request) => (request ? [request.partition] : []));
  };
  const ends = await quorum.until(ended, (found) => found.length === 2);
  const named = ends.map(({ leaderId, leaderEpoch, preferredCandidates }) => [
    leaderId,
    leaderEpoch,
    rowsOf(preferredCandidates).map(({ candidateId }) => candidateId),
  ]);
  const wanted = [node, epoch, [first.id, second.id]];
  expect('QUO-083', named, 'leader, epoch and successors in EndQuorumEpoch to each voter')
    .equals([wanted, wanted])
    .orStop();
  expect('QUO-083', (await nowMs()) - fetchedMs, 'milliseconds since the last Fetch of a voter').atLeast(
    fetchTimeoutMs,
  );
}

/** The voter answers pre-votes and votes with these fields. */
function votes(voter: PlayedVoter, preVote: Tree, vote: Tree): void {
  voter.answers = { Vote: (request) => electionAnswer(request, isPreVote(request) ? preVote : vote) };
}

const [granted, refused] = [{ voteGranted: true }, { voteGranted: false }];

async function loseElections(context: CaseContext, quorum: PlayedQuorum): Promise<void> {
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
  votes(second, refused, { ...granted, errorCode: 125 });
  const from = first.received.length;
  const { body = {}, partition = {} } = (await quorum.next(first, 'Vote', isVote)) ?? {};
  const epoch = Number(partition.replicaEpoch);
  expect(
    'QUO-072',
    [
      partition.replicaId,
      body.voterId,
      partition.voterDirectoryId,
      partition.lastOffsetEpoch,
      partition.lastOffset,
    ],
    'candidate, voter, its directory and end of the log in the Vote after a granted pre-vote',
  )
    .equals([node, first.id, first.directoryId, log.end.epoch, log.end.endOffset])
    .orStop();
  await expectStored(context, 'of a candidate', { epoch, field: 'votedId', id: node });
  const rival = {
    replicaEpoch: epoch,
    replicaDirectoryId: first.directoryId,
    lastOffsetEpoch: epoch - 1,
    lastOffset: 1_000_000n,
  };
  expect(
    'QUO-055',
    (await first.sender.vote(rival)).partition.voteGranted,
    'vote of a candidate for another',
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
  expect('QUO-072', hasLed, 'whether it has led with one refusal and one vote that has an error')
    .equals(false)
    .orStop();

  const later = epoch + 100;
  const isLater = (request: Received): boolean => Number(request.partition.replicaEpoch) >= later;
  const fenced = { ...refused, errorCode: 74, leaderEpoch: later };
  for (const voter of quorum.voters)
    voter.answers = { Vote: (request) => electionAnswer(request, isLater(request) ? refused : fenced) };
  const learnt = await quorum.next(first, 'Vote', isLater);
  expect('QUO-082', learnt?.partition.replicaEpoch, 'epoch of a Vote after a response with a later one')
    .equals(later)
    .orStop();
}

/** Lets the real controller be elected with the vote of the first played voter. */
async function elect({ expect }: CaseContext, quorum: PlayedQuorum): Promise<void> {
  const [first, second] = quorum.voters;
  votes(first, granted, granted);
  votes(second, refused, refused);
  const begun = await quorum.next(first, 'BeginQuorumEpoch');
  expect('QUO-072', begun?.partition.leaderId, 'leader with the votes of a majority')
    .equals(quorum.node)
    .orStop();
  quorum.leader = undefined;
  quorum.epoch = Number(begun?.partition.leaderEpoch);
}

async function winElection(context: CaseContext, quorum: PlayedQuorum): Promise<void> {
  const { expect } = context;
  const { node, log } = quorum;
  const [first, second] = quorum.voters;
  await elect(context, quorum);
  await expectStored(context, 'of a leader', { epoch: quorum.epoch, field: 'leaderId', id: node });
  const early = await quorum.controller.request('RemoveRaftVoter', removalOf(second));
  expect('QUO-010', early.errorCode, 'error code of RemoveRaftVoter before the first commit').isError(
    'REQUEST_TIMED_OUT',
  );
  expect('QUO-081', (await quorum.describe()).highWatermark, 'high watermark before the first commit').equals(
    -1n,
  );

  const silent =
    rowsOf((await quorum.describe()).currentVoters).find(({ replicaId }) => replicaId === second.id) ?? {};
  expect(
    'QUO-081',
    [silent.logEndOffset, silent.lastFetchTimestamp, silent.lastCaughtUpTimestamp],
    'offset and times of a voter that has not fetched in this epoch',
  ).equals([-1n, -1n, -1n]);

  const before = log.records.length;
  first.endOffset = log.end.endOffset;
  first.follows = true;
  await quorum.untilCopied();
  const { name, fields = {} } = log.records[before] ?? {};
  expect(
    'QUO-084',
    [name, fields.leaderId, idsOf(fields.voters, 'voterId'), idsOf(fields.grantingVoters, 'voterId')],
    'type, leader, voters and granting voters of the first record of the epoch',
  ).equals(['LEADER_CHANGE', node, sorted([node, first.id, second.id]), sorted([node, first.id])]);
}

/** Another voter takes over while changes of topics, the removal of a voter and a Fetch wait at the leader. */
async function loseChanges(context: CaseContext, quorum: PlayedQuorum): Promise<void> {
  const { client, expect } = context;
  const { node, log } = quorum;
  const [first, second] = quorum.voters;
  first.follows = false;
  const { epoch, endOffset } = log.end;
  const lost: Connection[] = [];
  for (const request of [deletion('a.b'), creation('c.d'), growth('grown', 4)])
    lost.push(await append(context, quorum, request));
  const removal = await client.connect(node);
  await removal.send('RemoveRaftVoter', 0, removalOf(second));
  await quorum.until(async () => rowsOf((await quorum.describe()).currentVoters).length === 2);

  const position = {
    currentLeaderEpoch: epoch,
    lastFetchedEpoch: epoch,
    fetchOffset: await leaderEnd(quorum),
    highWatermark: endOffset,
  };
  const observer = await ControllerConnection.open(context, node);
  const held = await observer.requestDuring(
    'Fetch',
    metadataFetch(99, position, { maxWaitMs: 5_000 }),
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
  ).notEquals(0);

  await quorum.next(first, 'Fetch', ({ partition }) => partition.fetchOffset === endOffset);
  const preferredCandidates = [{ candidateId: node, candidateDirectoryId: first.directoryId }];
  await first.sender.endEpoch({ leaderEpoch: quorum.epoch, preferredCandidates });
  quorum.leader = undefined;
  await elect(context, quorum);
  expect(
    'QUO-011',
    idsOf((await quorum.describe()).currentVoters, 'replicaId'),
    'voters after the truncation',
  ).equals(sorted([node, first.id, second.id]));
  expect('QUO-089', await errorsOn(quorum, lost), 'error codes of the changes that were lost').equals(
    lost.map(() => 41),
  );

  first.endOffset = endOffset;
  first.follows = true;
  const isActive = async (): Promise<boolean> =>
    (await errorsOn(quorum, await sendAll(context, quorum, [creation('new')])))[0] !== 41;
  await quorum.until(isActive);
  const later = await sendAll(context, quorum, [creation('a_b'), creation('c_d'), growth('grown', 4)]);
  expect('QUO-089', await errorsOn(quorum, later), 'error codes of requests that depend on them').equals([
    17, 0, 0,
  ]);
  first.follows = false;
}

async function restartLeader({ expect }: CaseContext, quorum: PlayedQuorum): Promise<void> {
  const { node, epoch } = quorum;
  // It stays in its first role until the played voters answer.
  await quorum.restart({ 'controller.quorum.election.timeout.ms': '600000' });
  const ended = await quorum.next(quorum.voters[0], 'EndQuorumEpoch');
  expect(
    'QUO-083',
    [ended?.partition.leaderId, ended?.partition.leaderEpoch],
    'EndQuorumEpoch after a restart',
  ).equals([node, epoch]);
}

/** A voter that has reached a later epoch meanwhile says so, and is not judged. */
async function expectPreVotes(
  { expect }: CaseContext,
  quorum: PlayedQuorum,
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

/** The restarted controller begins no election. */
async function voteWithoutLeader(context: CaseContext, quorum: PlayedQuorum): Promise<void> {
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
    [await grants(second.directoryId), await grants(other), await grants(second.directoryId)],
    'votes for a candidate, its id with another directory, and the candidate again',
  ).equals([true, false, true]);
  await expectStored(context, 'after a vote', { epoch: epoch + 1, field: 'votedId', id: second.id });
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
    [
      await begin({}, { voterId: first.id }),
      await begin({ voterDirectoryId: other }, {}),
      await begin({}, {}),
    ],
    'error codes of BeginQuorumEpoch for another voter, another directory, and this voter',
  ).equals([125, 125, 0]);
}

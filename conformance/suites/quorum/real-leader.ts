/**
 * The steps of `quorum/played-followers` in which the real controller leads: it adds voters, commits, and
 * loses its majority. It is `quorum.node`; `quorum.voters` are two fake voters, which fetch by themselves
 * only while `follows` is set.
 */

import {
  INVALID_PARTITIONS,
  NONE,
  TOPIC_ALREADY_EXISTS,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import { preparation } from '../../driver/waits.ts';
import { newTopic } from '../../testkit/admin/topics.ts';
import { metadataFetch, observerId } from '../../testkit/cluster/controllers.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { uuidOf } from '../../testkit/peers/fake-broker.ts';
import { type FakeQuorum, fetchTimeoutMs, nodeIdsOf } from '../../testkit/peers/fake-quorum.ts';
import type { Received } from '../../testkit/peers/fake-quorum-member.ts';
import type { Tree } from '../../wire/tree.ts';

import {
  addPartitionsRequest,
  awaitErrorCodes,
  createTopicRequest,
  deleteTopicRequest,
  sendAll,
  sendUntilAppended,
  timeoutMs,
} from './uncommitted-changes.ts';

/** The leader adds a voter only if it has caught up and supports the quorum's kraft.version. */
export async function addVoters({ expect }: CaseContext, quorum: FakeQuorum): Promise<void> {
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
  expect('QUO-080', nodeIdsOf((await quorum.describe()).currentVoters, 'replicaId'), 'voters afterwards')
    .equals([quorum.node])
    .orStop();

  first.answers = { ApiVersions: () => quorum.versions(range('kraft.version', 1, 1)) };
  expect('QUO-077', await quorum.add(first), 'error code for the second voter')
    .isError('NONE')
    .orStop();
  second.follows = true;
  await quorum.untilCopied();
  expect('QUO-077', await quorum.add(second), 'error code for the third voter')
    .isError('NONE')
    .orStop();
  await quorum.untilCopied();
}

/** A Fetch at the end of the log waits, unless its sender has an old high watermark. */
export async function holdFetches({ client, expect }: CaseContext, quorum: FakeQuorum): Promise<void> {
  const { epoch, endOffset } = quorum.log.end;
  const waitedMs = async (highWatermark: bigint, maxWaitMs: number): Promise<number> => {
    const { monotonicMs } = await client.now();
    const position = {
      currentLeaderEpoch: epoch,
      lastFetchedEpoch: epoch,
      fetchOffset: endOffset,
      highWatermark,
    };
    const answer = await quorum.controller.call('Fetch', metadataFetch(observerId, position, { maxWaitMs }));
    expect('QUO-085', firstErrorIn(answer), 'error code at the end of the log').isError('NONE');
    return (await client.now()).monotonicMs - monotonicMs;
  };
  expect(
    'QUO-085',
    await waitedMs(endOffset, 1_000),
    'milliseconds of a 1,000 ms wait without changes',
    'duration',
  ).atLeast(900);
  const longMs = fetchTimeoutMs;
  expect(
    'QUO-085',
    await waitedMs(endOffset - 1n, longMs),
    'milliseconds with an old high watermark',
    'duration',
  ).atMost(0.9 * longMs);
}

/**
 * While nothing commits, the leader must decide each request as if its earlier, uncommitted changes were
 * made. The topic `a.b` stays for `loseChanges`.
 */
export async function decideBeforeCommit(context: CaseContext, quorum: FakeQuorum): Promise<void> {
  await awaitErrorCodes(
    quorum,
    await sendAll(context, quorum, ['old', 'again', 'grown', 'a.b'].map(createTopicRequest)),
  );
  await quorum.untilCopied();
  for (const voter of quorum.voters) voter.follows = false;
  const changes = [
    createTopicRequest('new'),
    addPartitionsRequest('new', 2),
    addPartitionsRequest('grown', 3),
    deleteTopicRequest('old'),
    deleteTopicRequest('again'),
    createTopicRequest('again'),
  ];
  const changed: Connection[] = [];
  for (const request of changes) changed.push(await sendUntilAppended(context, quorum, request));
  const everyElection = { electionType: 0, topicPartitions: null, timeoutMs };
  const refused = await sendAll(context, quorum, [
    createTopicRequest('new'),
    addPartitionsRequest('new', 2),
    addPartitionsRequest('grown', 3),
    ['ElectLeaders', 2, everyElection],
  ]);
  await context.client.sleep(200);
  for (const voter of quorum.voters) voter.follows = true;
  context
    .expect(
      'QUO-089',
      await awaitErrorCodes(quorum, changed),
      'error codes of changes that build on each other',
      'error',
    )
    .equals(changes.map(() => NONE));
  context
    .expect(
      'QUO-089',
      await awaitErrorCodes(quorum, refused),
      'error codes of repetitions, and of an election',
      'error',
    )
    .equals([TOPIC_ALREADY_EXISTS, INVALID_PARTITIONS, INVALID_PARTITIONS, NONE]);
  await quorum.untilCopied();
}

/**
 * The high watermark follows the majority, and a voter's id with another directory does not count. Leaves the
 * first fake voter with all of the log, and the second one behind.
 */
export async function countReplicas(context: CaseContext, quorum: FakeQuorum): Promise<void> {
  const { client, expect, topicName } = context;
  const [first, second] = quorum.voters;
  for (const voter of quorum.voters) voter.follows = false;
  const committed = quorum.log.end.endOffset;
  const connections = [await client.connect(quorum.node), await client.connect(quorum.node)];
  const ends: bigint[] = [];
  for (const [at, connection] of connections.entries()) {
    const before = quorum.log.end.endOffset;
    await connection.send('CreateTopics', 7, { topics: [newTopic(topicName(`${at}`))], timeoutMs: 60_000 });
    const copy = async (): Promise<bigint> => {
      await quorum.fetch(first, committed);
      return quorum.log.end.endOffset;
    };
    ends.push(await quorum.eventually(copy, (end) => end > before));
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
      asList(all)
        .filter(({ replicaId }) => replicaId === id)
        .map(({ replicaDirectoryId, logEndOffset }) => [id, replicaDirectoryId, logEndOffset]),
    );
  expect('QUO-081', rows(currentVoters), 'id, directory and log end offset of the fake voters').equals([
    [first.id, first.directoryId, committed],
    [second.id, second.directoryId, middle],
  ]);
  expect('QUO-081', rows(observers), 'id, directory and log end offset of the fake observers').equals([
    [first.id, replaced.replicaDirectoryId, end],
  ]);
  expect('QUO-081', await quorum.replyOn(connections[0]!), 'reply about the committed topic').isAnswer();
  expect('QUO-081', (await connections[1]!.receive(200)).kind, 'reply about the other topic').equals(
    'timeout',
  );

  await quorum.fetch(first, end);
  expect(
    'QUO-081',
    await quorum.replyOn(connections[1]!),
    'reply when a majority has the other topic',
  ).isAnswer();
}

/**
 * The leader stays while one of the two followers fetches, and resigns with EndQuorumEpoch when neither does.
 */
export async function loseMajority(context: CaseContext, quorum: FakeQuorum): Promise<void> {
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
  await quorum.waitFor(preparation('the time in which one voter fetches'), async () => {
    await client.sleep(500);
    fetchedMs = await nowMs();
    const { errorCode } = await quorum.fetch(first, quorum.log.end.endOffset);
    return errorCode !== NONE || fetchedMs - beganMs > 1.7 * fetchTimeoutMs;
  });
  expect(
    'QUO-083',
    (await quorum.describe()).leaderEpoch,
    'epoch of a leader with one follower',
    'cluster-state',
  )
    .equals(epoch)
    .orStop();
  const { body = {}, partition = {} } = announced()[1] ?? {};
  expect(
    'QUO-082',
    {
      leaderId: partition.leaderId,
      leaderEpoch: partition.leaderEpoch,
      voterId: body.voterId,
      voterDirectoryId: partition.voterDirectoryId,
      endpoints: asList(body.leaderEndpoints).length,
    },
    'leader, epoch, voter, its directory and number of endpoints in the second BeginQuorumEpoch to the silent voter',
    'other',
  ).equals({
    leaderId: node,
    leaderEpoch: epoch,
    voterId: second.id,
    voterDirectoryId: second.directoryId,
    endpoints: 1,
  });

  // An observer is no part of a majority.
  const ended = async (): Promise<readonly Tree[]> => {
    await quorum.fetch(first, quorum.log.end.endOffset, { replicaDirectoryId: uuidOf('a new disk') });
    await client.sleep(100);
    const firsts = quorum.voters.map(({ received }) => received.find(({ api }) => api === 'EndQuorumEpoch'));
    return firsts.flatMap((request) => (request ? [request.partition] : []));
  };
  const ends = await quorum.eventually(ended, (found) => found.length === 2);
  const named = ends.map(({ leaderId, leaderEpoch, preferredCandidates }) => [
    leaderId,
    leaderEpoch,
    asList(preferredCandidates).map(({ candidateId }) => candidateId),
  ]);
  const wanted = [node, epoch, [first.id, second.id]];
  expect('QUO-083', named, 'leader, epoch and successors in EndQuorumEpoch to each voter')
    .equals([wanted, wanted])
    .orStop();
  expect(
    'QUO-083',
    (await nowMs()) - fetchedMs,
    'milliseconds since the last Fetch of a voter',
    'duration',
  ).atLeast(fetchTimeoutMs);
}

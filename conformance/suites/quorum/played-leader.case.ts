/**
 * One real controller follows two fake voters, which lead in turn. The case writes the leader's log
 * (`quorum.log`), sets its high watermark, and watches what the real controller and broker fetch and apply.
 * Changes of topic settings show which records they have applied.
 */
import { NOT_CONTROLLER, UNKNOWN_SERVER_ERROR } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { describeConfigs, SET, TOPIC } from '../../testkit/admin/configs.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { FakeBroker } from '../../testkit/peers/fake-broker.ts';
import { configRecord, metadataRecord } from '../../testkit/peers/fake-metadata-log.ts';
import { FakeQuorum, fetchTimeoutMs, withFakeQuorum } from '../../testkit/peers/fake-quorum.ts';
import { electionAnswer, type Received } from '../../testkit/peers/fake-quorum-member.ts';
import { noAnswer } from '../../testkit/peers/fake-zk-broker.ts';
import { concat, flipBit } from '../../testkit/records/batches.ts';
import { parseBatches } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';
import {
  answerOnce,
  appliedSettings,
  changedValue,
  committedKey,
  expectCopied,
  removedKey,
  untilApplied,
} from './real-follower.ts';
import { expectOwnSnapshots, loadSnapshot, removedBroker } from './real-snapshots.ts';
import { expectQuorumStateFile } from './stored-election.ts';

const laterKey = 'flush.ms';
const noDirectory = 'AAAAAAAAAAAAAAAAAAAAAA';

export default defineCase({
  id: 'quorum/played-leader',
  why: 'A real leader commits at once and sends whole batches, so it never shows what a follower does in between.',
  checks: [
    'QUO-001',
    'QUO-007',
    'QUO-073',
    'QUO-074',
    'QUO-086',
    'QUO-087',
    'QUO-088',
    'QUO-090',
    'SNP-001',
    'SNP-006',
    'SNP-009',
  ],
  ...withFakeQuorum,
  needs: ['listen', 'dataDir', 'kill'],

  async run(context) {
    const { client, topicName } = context;
    for (const suffix of ['kept', 'plain', 'deleted'])
      await client.createTopic(topicName(suffix), { subjectDefaults: true });
    await FakeBroker.join(context, removedBroker);
    const quorum = await FakeQuorum.join(context);
    await follow(context, quorum);
    await takeDamagedResponses(context, quorum);
    await diverge(context, quorum);
    await loadSnapshot(context, quorum);
    await missLeader(context, quorum);
    // It knows the voters only from the snapshot now, and writes its own whenever it can.
    await quorum.restart({ 'metadata.log.max.record.bytes.between.snapshots': '1' });
    await expectCopied(context, quorum, 'SNP-009');
    await leaveTransactionOpen(context, quorum);
    await expectOwnSnapshots(context, quorum);
  },
});

/** The follower copies two records, and applies only the one that is committed. */
async function follow(context: CaseContext, quorum: FakeQuorum): Promise<void> {
  const { client, expect, topicName } = context;
  const { log, node } = quorum;
  const [leader, other] = quorum.voters;
  const { currentVoters } = await quorum.describe();
  const directoryId = asList(currentVoters).find(({ replicaId }) => replicaId === node)?.replicaDirectoryId;
  const { clusterId } = await client.call('Metadata', client.version('Metadata', 12), { topics: [] });
  quorum.highWatermark = log.end.endOffset;
  await quorum.lead(leader);
  await expectQuorumStateFile(context, 'after BeginQuorumEpoch', {
    epoch: quorum.epoch,
    field: 'leaderId',
    id: leader.id,
  });
  const { body = {}, partition = {} } = (await quorum.next(leader, 'Fetch')) ?? {};
  expect(
    'QUO-086',
    {
      clusterId: body.clusterId,
      currentLeaderEpoch: partition.currentLeaderEpoch,
      replicaDirectoryId: partition.replicaDirectoryId,
      fetchOffset: partition.fetchOffset,
      lastFetchedEpoch: partition.lastFetchedEpoch,
    },
    'cluster id, epoch, directory, offset and last epoch of the first Fetch',
  )
    .equals({
      clusterId,
      currentLeaderEpoch: quorum.epoch,
      replicaDirectoryId: directoryId,
      fetchOffset: log.end.endOffset,
      lastFetchedEpoch: log.end.epoch,
    })
    .orStop();

  log.append(quorum.epoch, configRecord(TOPIC, topicName('kept'), committedKey, changedValue));
  log.append(quorum.epoch, configRecord(TOPIC, topicName('kept'), removedKey, changedValue));
  await expectCopied(context, quorum, 'QUO-086');
  for (let more = 0; more < 4; more++) await quorum.next(leader, 'Fetch');
  expect(
    'QUO-087',
    await appliedSettings(context, quorum),
    'uncommitted settings at controller and broker',
  ).equals([[], []]);
  quorum.highWatermark += 1n;
  expect('QUO-087', await untilApplied(context, quorum, committedKey), 'settings when the first is committed')
    .equals([[committedKey], [committedKey]])
    .orStop();
  const known = await quorum.next(leader, 'Fetch');
  expect('QUO-086', known?.partition.highWatermark, 'high watermark in the next Fetch').equals(
    quorum.highWatermark,
  );
  const strays = other.received.filter(({ api, replicaId }) => api === 'Fetch' && replicaId === node);
  expect('QUO-086', strays.length, 'Fetch requests at the voter that does not lead').equals(0);
}

/**
 * The follower appends only whole, valid batches. Each row ends with the number of records that it must take.
 */
async function takeDamagedResponses(context: CaseContext, quorum: FakeQuorum): Promise<void> {
  const { log, highWatermark } = quorum;
  const responses: readonly (readonly [string, (one: Uint8Array, two: Uint8Array) => Tree, bigint])[] = [
    ['a batch and a part of the next', (one, two) => ({ records: concat(one, two.subarray(0, -1)) }), 1n],
    ['a batch with a wrong checksum', (one) => ({ records: flipBit(one, one.length - 1, 0) }), 0n],
    ['records beside an error', (one) => ({ records: one, errorCode: UNKNOWN_SERVER_ERROR }), 0n],
  ];
  for (const [what, fields, taken] of responses) {
    const { endOffset } = log.end;
    log.append(quorum.epoch);
    log.append(quorum.epoch);
    const [one, two] = log.batches.slice(-2).map(({ bytes }) => bytes) as [Uint8Array, Uint8Array];
    const next = await answerOnce(quorum, 'Fetch', (request) =>
      quorum.fetchAnswer(request, { highWatermark, ...fields(one, two) }),
    );
    context
      .expect('QUO-086', next?.partition.fetchOffset, `offset of the Fetch after ${what}`)
      .equals(endOffset + taken)
      .orStop();
    await expectCopied(context, quorum, 'QUO-086');
  }
}

/**
 * The follower has an epoch that the next leader lacks, and that leader has an epoch that the follower lacks.
 * The follower must truncate step by step to the shared offset, and then copy the leader's log.
 */
async function diverge(context: CaseContext, quorum: FakeQuorum): Promise<void> {
  const { cluster, expect } = context;
  const { log, node, epoch, highWatermark: shared } = quorum;
  const [first, second] = quorum.voters;
  const firstEnd = log.end.endOffset;
  await quorum.lead(first, epoch + 2);
  log.append(epoch + 2);
  await expectCopied(context, quorum, 'QUO-086');

  log.truncate(shared);
  while (log.end.endOffset < firstEnd + 3n) log.append(epoch + 1);
  log.append(epoch + 3);
  // The former leader names the next one, which sends no BeginQuorumEpoch.
  quorum.leader = second;
  quorum.epoch = epoch + 3;
  await expectCopied(context, quorum, 'QUO-073');
  await expectQuorumStateFile(context, 'after a response that names a leader', {
    epoch: epoch + 3,
    field: 'leaderId',
    id: second.id,
  });
  const fetches = second.received.filter(
    ({ replicaId, partition }) => replicaId === node && partition.currentLeaderEpoch === quorum.epoch,
  );
  expect(
    'QUO-073',
    [...new Set(fetches.map(({ partition }) => partition.fetchOffset))],
    'offsets of its Fetch requests',
  ).equals([firstEnd + 1n, firstEnd, shared, log.end.endOffset]);
  const segment = await cluster.disk(node).read(`__cluster_metadata-0/${'0'.repeat(20)}.log`);
  const [stored, wanted] = [parseBatches(segment, { tolerant: true }), log.batches].map((batches) =>
    batches.map(
      ({ baseOffset, partitionLeaderEpoch, crc }) => `${baseOffset} ${partitionLeaderEpoch} ${crc}`,
    ),
  );
  expect('QUO-073', stored, 'offset, epoch and checksum of the batches on its disk').equals(wanted);
  quorum.highWatermark = log.end.endOffset;
  await quorum.next(second, 'Fetch', ({ partition }) => partition.highWatermark === log.end.endOffset);
}

/**
 * The leader goes silent. After its fetch timeout the follower asks for pre-votes, and follows again when
 * they are refused.
 */
async function missLeader({ client, expect }: CaseContext, quorum: FakeQuorum): Promise<void> {
  const { node, epoch, log } = quorum;
  const [other, leader] = quorum.voters;
  const nowMs = async (): Promise<number> => (await client.now()).monotonicMs;
  const ballot = {
    replicaEpoch: epoch,
    replicaDirectoryId: other.directoryId,
    lastOffsetEpoch: epoch,
    preVote: true,
  };
  const grants = async (lastOffset: bigint): Promise<unknown> =>
    (await other.sender.vote({ ...ballot, lastOffset })).partition.voteGranted;
  const hasAsked = other.received.some(({ api }) => api === 'Vote');
  expect('QUO-088', hasAsked, 'whether it requested a vote while its leaders responded').equals(false);

  const answeredMs = await nowMs();
  await answerOnce(quorum, 'Fetch', (request) =>
    quorum.fetchAnswer(request, { highWatermark: quorum.highWatermark }),
  );
  leader.answers = { Fetch: () => noAnswer, Vote: () => noAnswer };
  other.answers = { Vote: () => noAnswer };
  const { partition = {} } = (await quorum.next(other, 'Vote')) ?? {};
  expect(
    'QUO-088',
    [partition.preVote, partition.lastOffset],
    'pre_vote and end of the log in its Vote to a voter of the snapshot',
  )
    .equals([true, log.end.endOffset])
    .orStop();
  expect('QUO-088', (await nowMs()) - answeredMs, 'milliseconds since the last response', 'duration').atLeast(
    0.95 * fetchTimeoutMs,
  );
  expect(
    'QUO-088',
    [await grants(log.end.endOffset - 1n), await grants(log.end.endOffset)],
    'its pre-votes for a shorter log and for an equal one',
  ).equals([false, true]);

  const refuse = (request: Received): Tree => electionAnswer(request, { leaderId: leader.id });
  for (const voter of quorum.voters) voter.answers = { Vote: refuse };
  const fetch = await quorum.next(leader, 'Fetch');
  expect(
    'QUO-007',
    [fetch?.replicaId, fetch?.partition.currentLeaderEpoch],
    'its Fetch after refused pre-votes',
  ).equals([node, epoch]);
}

/**
 * The fake leader completes one metadata transaction, and the real controller is elected in the middle of the
 * next. It must abort that one, and the broker must never apply it.
 */
async function leaveTransactionOpen(
  { client, expect, topicName }: CaseContext,
  quorum: FakeQuorum,
): Promise<void> {
  const { log, node } = quorum;
  const [other, leader] = quorum.voters;
  const topic = topicName('plain');
  const keys = [committedKey, removedKey, laterKey];
  const applied = async (): Promise<string[]> => {
    const entries = await describeConfigs(client, TOPIC, topic, keys);
    return keys.filter((key) => entries.get(key)?.value === changedValue);
  };
  const begin = metadataRecord('BeginTransactionRecord', {});
  for (const record of [
    begin,
    configRecord(TOPIC, topic, committedKey, changedValue),
    metadataRecord('EndTransactionRecord', {}),
    begin,
    configRecord(TOPIC, topic, removedKey, changedValue),
  ])
    log.append(quorum.epoch, record);
  quorum.highWatermark = log.end.endOffset;
  await expectCopied({ expect }, quorum, 'QUO-086');
  expect(
    'QUO-090',
    await quorum.eventually(applied, (found) => found.length > 0),
    'settings at the broker',
  ).equals([committedKey]);

  other.answers = {};
  leader.answers = { Vote: (request) => electionAnswer(request, { voteGranted: true }) };
  const preferredCandidates = [other.id, node].map((candidateId) => ({
    candidateId,
    candidateDirectoryId: noDirectory,
  }));
  const leftMs = (await client.now()).monotonicMs;
  await leader.sender.endEpoch({ leaderEpoch: quorum.epoch, preferredCandidates });
  quorum.leader = undefined;
  await quorum.next(leader, 'Vote');
  expect(
    'QUO-074',
    (await client.now()).monotonicMs - leftMs,
    'milliseconds until the second candidate sends a Vote',
    'duration',
  ).atLeast(450);
  quorum.epoch = Number((await quorum.next(leader, 'BeginQuorumEpoch'))?.partition.leaderEpoch ?? 0);
  leader.endOffset = log.end.endOffset;
  leader.follows = true;
  const isAborted = await quorum.eventually(() =>
    log.records.some(({ name }) => name === 'AbortTransactionRecord'),
  );
  expect('QUO-090', isAborted, 'whether the next controller aborts the transaction').equals(true).orStop();
  const connection = await client.connect(node);
  const resources = [
    {
      resourceType: TOPIC,
      resourceName: topic,
      configs: [{ name: laterKey, configOperation: SET, value: changedValue }],
    },
  ];
  const change = async (): Promise<unknown> => {
    await connection.send('IncrementalAlterConfigs', 1, { resources });
    const reply = await quorum.replyOn(connection);
    return reply.kind === 'answer' ? firstErrorIn(reply.body) : reply.kind;
  };
  expect(
    'QUO-090',
    await quorum.eventually(change, (errorCode) => errorCode !== NOT_CONTROLLER),
    'error code of a later change',
  )
    .isError('NONE')
    .orStop();
  expect(
    'QUO-090',
    await quorum.eventually(applied, (found) => found.length > 1),
    'settings after a later change',
  ).equals([committedKey, laterKey]);
}

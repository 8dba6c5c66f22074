/**
 * The snapshots of a real controller among fake voters: the one that it fetches, and those that it writes.
 */
import { SNAPSHOT_NOT_FOUND, UNKNOWN_SERVER_ERROR } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { BROKER, TOPIC } from '../../testkit/admin/configs.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import {
  configRecord,
  FakeMetadataLog,
  type LoggedRecord,
  metadataRecord,
} from '../../testkit/peers/fake-metadata-log.ts';
import type { FakeQuorum } from '../../testkit/peers/fake-quorum.ts';
import type { Answer, Received } from '../../testkit/peers/fake-quorum-member.ts';
import { closeConnection } from '../../testkit/peers/fake-zk-broker.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { sizedBatch } from '../../testkit/records/batches.ts';
import type { Tree } from '../../wire/tree.ts';
import {
  answerOnce,
  changedValue,
  committedKey,
  expectCopied,
  removedKey,
  snapshotKey,
  untilApplied,
} from './real-follower.ts';

/** The id of a fake broker that registers before the snapshot, but is absent from it. */
export const removedBroker = 80;

/**
 * Fails FetchSnapshot in three ways after the first chunk; the real controller must still complete the
 * download. `endOffset` is the end of its log.
 */
async function interruptSnapshot(context: CaseContext, quorum: FakeQuorum, endOffset: bigint): Promise<void> {
  const isInside = ({ replicaId, partition }: Received): boolean =>
    replicaId === quorum.node && partition.position !== 0n;
  const again = await answerOnce(quorum, 'FetchSnapshot', (request) =>
    isInside(request) ? quorum.snapshotAnswer(request, { errorCode: SNAPSHOT_NOT_FOUND }) : undefined,
  );
  context
    .expect('SNP-009', again?.partition.fetchOffset, 'offset of the Fetch after SNAPSHOT_NOT_FOUND')
    .equals(endOffset)
    .orStop();

  const faults: ((request: Received) => Answer)[] = [
    () => closeConnection,
    (request) => quorum.snapshotAnswer(request, { errorCode: UNKNOWN_SERVER_ERROR }),
  ];
  quorum.leader!.answers = {
    FetchSnapshot: (request) => (isInside(request) ? faults.shift()?.(request) : undefined),
  };
  await expectCopied(context, quorum, 'SNP-009');
}

/**
 * The fake leader replaces its log by a snapshot that lacks a topic and a broker, and has other settings and
 * a later leader epoch. The running controller and broker must load it and apply each difference.
 */
export async function loadSnapshot(context: CaseContext, quorum: FakeQuorum): Promise<void> {
  const { client, cluster, expect, topicName } = context;
  const { log } = quorum;
  const [broker] = cluster.nodes as [number];
  const [kept, plain, deleted] = [topicName('kept'), topicName('plain'), topicName('deleted')];
  const [keptId, deletedId] = [await client.topicId(kept), await client.topicId(deleted)];
  const before = log.end.endOffset;
  const id = { epoch: quorum.epoch, endOffset: before + 100n };
  const isKept = ({ fields }: LoggedRecord): boolean =>
    fields.topicId !== deletedId && fields.resourceName !== deleted && fields.brokerId !== removedBroker;
  log.replaceBySnapshot(id, isKept, [
    configRecord(TOPIC, kept, snapshotKey, changedValue),
    configRecord(BROKER, '', 'message.max.bytes', '2000'),
    metadataRecord('PartitionChangeRecord', { topicId: keptId, partitionId: 0, leader: broker }),
  ]);
  quorum.highWatermark = id.endOffset;

  await interruptSnapshot(context, quorum, before);

  const both = [committedKey, snapshotKey];
  expect('SNP-009', await untilApplied(context, quorum, snapshotKey), 'settings at controller and broker')
    .equals([both, both])
    .orStop();
  const listed = await quorum.eventually(
    async () => (await client.call('Metadata', { topics: [] })).brokers.map(({ nodeId }) => nodeId),
    (ids) => !ids.includes(removedBroker),
  );
  expect('SNP-009', sortedIds(listed), 'brokers in Metadata', 'cluster-state').equals(
    sortedIds(cluster.nodes),
  );
  const name = `${String(id.endOffset).padStart(20, '0')}-${String(id.epoch).padStart(10, '0')}.checkpoint`;
  const files = await cluster.disk(quorum.node).list('__cluster_metadata-0');
  expect('SNP-009', files.find((file) => file.name === name)?.sizeBytes, 'size of its file').equals(
    log.snapshot?.bytes.length,
  );

  const now = await wallClock(client);
  const effects = async (): Promise<unknown[]> => [
    (await client.produce(kept, 0, sizedBatch(1_500, now))).errorCode,
    (await client.produce(plain, 0, sizedBatch(2_500, now))).errorCode,
    (await client.listOffset(kept, 0, -1n)).leaderEpoch,
    (await cluster.disk(broker).list('')).some((entry) => entry.name === `${deleted}-0`),
  ];
  // Both batches exceed the new limits, of the topic and of the broker, and get MESSAGE_TOO_LARGE (10).
  const wanted = [10, 10, 1, false];
  const found = await quorum.eventually(effects, (all) => all.join() === wanted.join());
  expect(
    'SNP-009',
    found,
    'errors of two large batches, leader epoch, and whether the deleted topic has a log',
    'error',
  ).equals(wanted);

  log.append(quorum.epoch, configRecord(TOPIC, kept, removedKey, changedValue));
  quorum.highWatermark = log.end.endOffset;
  const all = [committedKey, removedKey, snapshotKey];
  expect(
    'SNP-009',
    await untilApplied(context, quorum, removedKey),
    'settings after a further record',
  ).equals([all, all]);
}

/**
 * The controller's own snapshots never end inside a metadata transaction, and the last one contains the
 * voters.
 */
export async function expectOwnSnapshots(
  { cluster, expect }: CaseContext,
  quorum: FakeQuorum,
): Promise<void> {
  const { node, log, voters } = quorum;
  const disk = cluster.disk(node);
  const endOf = (name: string | undefined): number => Number.parseInt(name ?? '', 10);
  const snapshots = async (): Promise<string[]> =>
    (await disk.list('__cluster_metadata-0'))
      .map(({ name }) => name)
      .filter((name) => name.endsWith('.checkpoint'))
      .sort();
  const names = await quorum.eventually(
    snapshots,
    (found) => endOf(found.at(-1)) === Number(log.end.endOffset),
  );
  expect('SNP-006', endOf(names.at(-1)), 'end offset of its last snapshot')
    .equals(Number(log.end.endOffset))
    .orStop();
  const isInTransaction = (name: string): boolean => {
    const before = log.records.slice(0, endOf(name) - Number(log.snapshot?.id.endOffset));
    return (
      before.findLast((record) => record.name.endsWith('TransactionRecord'))?.name ===
      'BeginTransactionRecord'
    );
  };
  const own = names.filter((name) => endOf(name) > Number(log.snapshot?.id.endOffset));
  expect('SNP-006', own.filter(isInTransaction), 'snapshots that end within a transaction').equals([]);

  const stored = new FakeMetadataLog();
  stored.copy(await disk.read(`__cluster_metadata-0/${names.at(-1)}`));
  const fieldsOf = (type: string): Tree => stored.records.find(({ name }) => name === type)?.fields ?? {};
  expect(
    'SNP-001',
    [
      fieldsOf('KRAFT_VERSION').kRaftVersion,
      sortedIds(asList(fieldsOf('KRAFT_VOTERS').voters).map(({ voterId }) => voterId)),
    ],
    'kraft.version and voters in that snapshot',
  ).equals([1, sortedIds([node, ...voters.map(({ id }) => id)])]);
}

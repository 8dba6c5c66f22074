/**
 * Builds cases from *crash images*, each of which is a damage to the files of a broker with the state that is
 * required after it. A case writes the log, stops the broker, damages the files, starts it again, and checks
 * responses and files.
 *
 * Shape   each image has its own topic. All topics are damaged before the same start, because starts take
 *         long. Messages contain the id of the image in brackets.
 * Errors  if the broker refuses to start once the damage is undone, the case ends as a crash of the subject.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, type CaseDefinition, defineCase } from '../../case.ts';
import { CaseEnded, OperationFailed } from '../../driver/endings.ts';
import type { Cluster, NodeDisk } from '../../driver/subject/cluster.ts';
import { independently } from '../cluster/independent-steps.ts';
import { metadataRequest, topicNamed } from '../cluster/metadata.ts';
import {
  checkpointBytes,
  partitionFiles,
  readSegments,
  readText,
  recoveryPointFile,
} from '../files/partition-directory.ts';
import { expectAppended, expectRefused } from '../records/appends.ts';
import { type Content, contents } from '../records/batches.ts';
import { offsetSpec, untilServed } from '../records/list-offsets.ts';
import { BaseLog } from './base.ts';
import { type Image, intactLog } from './image.ts';
import { PartitionFiles } from './partition-files.ts';

/**
 * Defines the case for these images. It runs once after a kill and once after a clean stop, if the images
 * need both.
 */
export function imageCase(id: string, why: string, images: readonly Image[]): CaseDefinition {
  return defineCase({
    id,
    why,
    checks: [...new Set(images.map(({ requirement }) => requirement))],
    needs: ['dataDir', 'restart'],
    apis: { InitProducerId: 0 },
    axes: { after: [...new Set(images.map(({ after }) => after))] },
    destructive: true,
    minEvidence: { judged: 1 },
    run: async (context) => {
      const wanted = images.filter(({ after }) => after === context.axis.after);
      const mine = wanted.filter(({ wholeCluster }) => !wholeCluster || !hasOtherVoters(context.cluster));
      const logs = new Map<Image, BaseLog>();
      for (const image of mine) logs.set(image, await BaseLog.write(context, context.topicName(image.id)));
      const damagedLogs = mine.map((image) => ({ image, log: logs.get(image)! }));
      await checkTogether(
        context,
        damagedLogs.filter(({ image }) => !isAlone(image)),
      );
      for (const damagedLog of damagedLogs.filter(({ image }) => isAlone(image)))
        await checkAlone(context, damagedLog);
      const left = wanted.filter((image) => !mine.includes(image)).map((image) => image.id);
      if (left.length > 0)
        context.untestable(`these kinds of damage need a cluster of one node: ${left.join(', ')}`);
    },
  });
}

/** An image and the log that it damages. */
interface DamagedLog {
  readonly image: Image;
  readonly log: BaseLog;
}

/** Whether the cluster is in KRaft mode and has more than one node. */
const hasOtherVoters = ({ nodes, controllers, zookeeper }: Cluster): boolean =>
  zookeeper === undefined && nodes.length + controllers.length > 1;

/** Whether the image needs a start of its own. */
const isAlone = ({ alone, expected }: Image): boolean => alone === true || expected.start !== undefined;

/**
 * Does all damage before one start. If the broker refuses this start, each image is checked alone to find the
 * cause.
 */
async function checkTogether(context: CaseContext, damagedLogs: readonly DamagedLog[]): Promise<void> {
  if (damagedLogs.length === 0) return;
  const node = context.cluster.nodes[0]!;
  const damagedFiles = await damaged(context, damagedLogs);
  if (damagedLogs.length > 1 && (await startIsRefused(context, node))) {
    for (const files of damagedFiles.reverse()) await files.restore();
    await context.cluster.start(node);
    for (const damagedLog of damagedLogs) await checkAlone(context, damagedLog);
    return;
  }
  if (damagedLogs.length === 1) await context.cluster.start(node);
  await context.eachRequiredExample(damagedLogs, (damagedLog) => expectState(context, damagedLog));
}

/** Stops the broker and damages the files. */
async function damaged(
  { cluster, axis }: CaseContext,
  damagedLogs: readonly DamagedLog[],
): Promise<PartitionFiles[]> {
  const node = cluster.nodes[0]!;
  await cluster.stop(node, axis.after === 'kill' ? 'kill' : 'clean');
  const damagedFiles: PartitionFiles[] = [];
  if (axis.after === 'kill') await forgetRecoveryPoints(cluster.disk(node));
  for (const { image, log } of damagedLogs) {
    const files = await PartitionFiles.open(cluster.disk(node), log.topic);
    await image.damage(files);
    damagedFiles.push(files);
  }
  return damagedFiles;
}

/**
 * Removes the recovery points, so that all damage lies above them, whether or not the broker has written a
 * checkpoint.
 */
async function forgetRecoveryPoints(disk: NodeDisk): Promise<void> {
  if ((await readText(disk, recoveryPointFile)) !== undefined)
    await disk.write(recoveryPointFile, checkpointBytes([]));
}

/**
 * Checks one image with its own start. If the broker does not start, the damage is undone for the next image.
 */
async function checkAlone(context: CaseContext, damagedLog: DamagedLog): Promise<void> {
  const { cluster, expect } = context;
  const { image } = damagedLog;
  const node = cluster.nodes[0]!;
  const [files] = await damaged(context, [damagedLog]);
  const wanted = image.expected.start ?? 'served';
  const awaited = wanted === 'served' ? undefined : damagedLog.log.topic;
  const found = (await startIsRefused(context, node, awaited)) ? 'refused' : 'served';
  const allowed = wanted === 'either' ? ['refused', 'served'] : [wanted];
  expect(image.requirement, found, `[${image.id}] startup result`).oneOf(allowed);
  if (wanted === 'refused' || found === 'refused') {
    if (found === 'served') await cluster.stop(node, 'clean');
    await files!.restore();
    await cluster.start(node);
  }
  if (wanted === 'refused' || found === 'served') await expectState(context, damagedLog);
  else context.evidence('judged');
}

/** Starts the node, and says whether it refuses or exits. With a topic the node also has to serve that. */
async function startIsRefused(context: CaseContext, node: number, topic?: string): Promise<boolean> {
  try {
    await context.cluster.start(node);
    return topic !== undefined && (await endsBeforeServing(context, node, topic));
  } catch (error) {
    if (error instanceof OperationFailed && error.error.code === 'START_REFUSED') return true;
    // A timeout is no refusal: the node may only be slow.
    if (error instanceof CaseEnded && error.ending.kind === 'gone' && error.ending.how === 'crash')
      return true;
    throw error;
  }
}

/**
 * Whether the node exits before it serves the topic. In ZooKeeper mode a broker reads its high watermarks
 * only when it has become a leader, so it answers first and ends then.
 */
async function endsBeforeServing(
  { client, cluster }: CaseContext,
  node: number,
  topic: string,
): Promise<boolean> {
  try {
    await untilServed(client, topic);
    return false;
  } catch (error) {
    // Its connections close before the process has ended.
    const isAlive = async (): Promise<boolean> => await cluster.isAlive(node);
    if (await client.eventually(isAlive, (alive) => !alive)) throw error;
    return true;
  }
}

/** The records that must be served, in the order of their offsets. */
function survivors({ expected }: Image, contents: readonly Content[]): Content[] {
  return contents.filter((_, at) => {
    const batch = Math.floor(at / intactLog.recordsEach);
    const { from = 0, keeps = intactLog.batches, without = [] } = expected;
    return batch >= from && batch < keeps && !without.includes(batch);
  });
}

/**
 * Checks that the restarted broker has the state that the image expects: records, files, identity and
 * producer.
 */
async function expectState(context: CaseContext, { image, log }: DamagedLog): Promise<void> {
  const { client, expect, evidence } = context;
  const { requirement: id, expected } = image;
  const { topic } = log;
  if (expected.topic === 'forgotten') return await expectForgotten(context, image, log);
  await untilServed(client, topic);
  if (expected.anyPart) return await expectNoWrongRecord(context, image, log);
  const kept = survivors(image, log.contents);
  const start = expected.earliest ?? BigInt((expected.from ?? 0) * intactLog.recordsEach);
  const end = expected.end ?? BigInt((expected.keeps ?? intactLog.batches) * intactLog.recordsEach);
  const timed = expected.times === 'unknown' ? [] : kept.filter(({ offset }) => offset >= start);
  const expectOffset = async (timestamp: bigint, what: string, wanted: bigint): Promise<void> => {
    const { offset } = await client.listOffset(topic, 0, timestamp);
    expect(id, offset, `[${image.id}] ${what}`).equals(wanted);
  };

  await independently(
    context,
    () => expectRecords(context, image, topic, kept),
    () => expectOffset(offsetSpec.earliest, 'earliest offset', start),
    () => expectOffset(offsetSpec.latest, 'log end offset', end),
    () => expectTimes(context, image, topic, timed),
    () => expectSoundFiles(context, image, topic),
    () => expectIdentity(context, image),
    () => expectProducer(context, image, log, Number(end)),
  );
  evidence('judged');
}

/**
 * Checks that the topic does not exist, its old directory is kept, and a new topic with its name starts at
 * offset 0.
 */
async function expectForgotten(context: CaseContext, image: Image, log: BaseLog): Promise<void> {
  const { client, expect, evidence } = context;
  const { requirement: id } = image;
  const version = client.version('Metadata', 4);
  const answer = await client.call('Metadata', version, metadataRequest(version, [log.topic]));
  expect(id, topicNamed(answer, log.topic)?.errorCode, `[${image.id}] error code of the topic`).isError(
    'UNKNOWN_TOPIC_OR_PARTITION',
  );
  await expectBeside(context, image, log.topic);
  await client.createTopic(log.topic);
  await untilServed(client, log.topic);
  await expectAppended(context, id, log.topic, log.batchWithoutProducer(), {
    what: `[${image.id}] the first batch`,
  });
  const batches = await client.fetchAll(log.topic, 0);
  expect(id, batches[0]?.baseOffset, `[${image.id}] offset of the first batch`).equals(0n);
  evidence('judged');
}

/** Checks the cluster id that the node returns, and the epochs in its metadata log. */
async function expectIdentity({ client, cluster, expect }: CaseContext, image: Image): Promise<void> {
  const { id, requirement, expected } = image;
  if (expected.clusterId !== undefined) {
    const version = client.version('Metadata', 4);
    const { clusterId } = await client.call('Metadata', version, metadataRequest(version, []));
    expect(requirement, clusterId, `[${id}] the id of the cluster`).equals(expected.clusterId);
  }
  if (expected.epochs === undefined) return;
  const disk = cluster.disk(cluster.nodes[0]!);
  const segments = await readSegments(disk, '__cluster_metadata');
  const epochs = segments.flatMap(({ stream }) => stream.batches.map((batch) => batch.partitionLeaderEpoch));
  expect(requirement, epochs, `[${id}] epochs of the metadata log`).equals([...epochs].sort((a, b) => a - b));
  const state = JSON.parse((await readText(disk, '__cluster_metadata-0/quorum-state')) ?? '{}');
  expect(requirement, state.leaderEpoch, `[${id}] epoch of the leader`).equals(epochs.at(-1));
}

/**
 * Checks that exactly the remaining records are served. Of batches that are served damaged, it checks only
 * the wrong checksum.
 */
async function expectRecords(
  { client, expect }: CaseContext,
  { id, requirement, expected }: Image,
  topic: string,
  kept: readonly Content[],
): Promise<void> {
  const batches = await client.fetchAll(
    topic,
    0,
    (await client.listOffset(topic, 0, offsetSpec.earliest)).offset,
  );
  const damagedOffsets = (expected.corrupt ?? []).map((number) => BigInt(number * intactLog.recordsEach));
  const bad = batches.filter((batch) => !batch.crcValid).map((batch) => batch.baseOffset);
  expect(requirement, bad, `[${id}] offsets of batches with a wrong checksum`).equals(damagedOffsets);
  const sound = contents(batches.filter((batch) => batch.crcValid));
  const wanted = kept.filter(
    ({ offset }) =>
      !damagedOffsets.some((first) => offset >= first && offset < first + BigInt(intactLog.recordsEach)),
  );
  expect(requirement, sound, `[${id}] records`).equals(wanted);
}

/** Checks that a Fetch at any offset returns only records that were sent, at their original offsets. */
async function expectNoWrongRecord(context: CaseContext, image: Image, log: BaseLog): Promise<void> {
  const { client, expect, evidence } = context;
  const before = new Map(log.contents.map((record) => [record.offset, record]));
  await context.eachExample(log.contents, async ({ offset }) => {
    const found = await client.fetch(log.topic, 0, offset, { maxWaitMs: 0 });
    if (found.errorCode !== NONE) return;
    const records = contents(found.batches);
    expect(image.requirement, records, `[${image.id}] records of a fetch at ${offset}`).equals(
      records.map((record) => before.get(record.offset)),
    );
  });
  const next = log.batchWithoutProducer();
  await independently(context, () =>
    expectAppended(context, image.requirement, log.topic, next, { what: `[${image.id}] the next batch` }),
  );
  evidence('judged');
}

/** Checks that ListOffsets finds the first, the middle and the last record by their timestamps. */
async function expectTimes(
  { client, expect, eachExample }: CaseContext,
  image: Image,
  topic: string,
  kept: readonly Content[],
): Promise<void> {
  await eachExample(new Set([0, Math.floor(kept.length / 2), kept.length - 1]), async (at) => {
    const record = kept[at];
    if (record === undefined) return;
    const { offset, timestamp } = await client.listOffset(topic, 0, record.timestamp);
    expect(
      image.requirement,
      { offset, timestamp },
      `[${image.id}] the record found by the timestamp of record ${at}`,
      'offset',
    ).equals({
      offset: record.offset,
      timestamp: record.timestamp,
    });
  });
}

/** Checks that segment files contain only valid batches, and that files which must be removed are gone. */
async function expectSoundFiles(
  { client, cluster, expect }: CaseContext,
  image: Image,
  topic: string,
): Promise<void> {
  const disk = cluster.disk(cluster.nodes[0]!);
  for (const { stem, stream } of await readSegments(disk, topic)) {
    const rest = [stream.error, stream.restIgnoredBytes];
    expect(image.requirement, rest, `[${image.id}] invalid bytes in ${stem}.log`).equals([undefined, 0]);
  }
  await expectBeside({ cluster, expect }, image, topic);
  const { gone } = image.expected;
  if (gone === undefined) return;
  // The files of a replaced segment are deleted a moment after the start.
  const left = await client.eventually(
    async () => (await partitionFiles(disk, topic)).filter((name) => gone.test(name)),
    ({ length }) => length === 0,
  );
  expect(image.requirement, left, `[${image.id}] files that should be gone`).equals([]);
}

/** Checks that the log directory contains another directory of the topic whose name matches. */
async function expectBeside(
  { cluster, expect }: Pick<CaseContext, 'cluster' | 'expect'>,
  { id, requirement, expected: { beside } }: Image,
  topic: string,
): Promise<void> {
  if (beside === undefined) return;
  const names = (await cluster.disk(cluster.nodes[0]!).list('.')).map(({ name }) => name);
  const found = names.some((name) => name.startsWith(`${topic}-`) && beside.test(name));
  expect(requirement, found, `[${id}] whether the old directory was kept`).equals(true);
}

/** Checks that a gap in the sequence is rejected, and that the batch with the next sequence is appended. */
async function expectProducer(context: CaseContext, image: Image, log: BaseLog, end: number): Promise<void> {
  const { requirement: id, expected } = image;
  if (expected.producers !== 'forgotten') {
    await independently(context, async () => {
      const gap = await expectRefused(context, id, log.topic, log.batch(end + 7), {
        what: `[${image.id}] a batch after a gap in the sequence`,
      });
      context
        .expect(id, gap.errorCode, `[${image.id}] error code of the batch after a gap`)
        .isError('OUT_OF_ORDER_SEQUENCE_NUMBER');
    });
  }
  await expectAppended(context, id, log.topic, log.batch(end), { what: `[${image.id}] the next batch` });
}

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import {
  describeLogDirs,
  directoryNumber,
  moveToLogDir,
  threeDirectories,
} from '../../testkit/admin/log-dirs.ts';
import { createTopics, newTopic } from '../../testkit/admin/topics.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { readAllRecords } from '../../testkit/records/log-contents.ts';

/** `lost` is the index in log.dirs of the directory that fails. */
const [lost, lastPartition] = [1, 5];

/** Returns the partitions of the topic by their directory. */
async function partitionsByDirectory({ client }: CaseContext, topic: string): Promise<Map<number, number[]>> {
  const described = await describeLogDirs(client, null);
  return new Map(
    described.map(({ path, replicas }) => [
      directoryNumber(path),
      replicas.filter((one) => one.topic === topic).map(({ partition }) => partition),
    ]),
  );
}

/**
 * Produces until the broker notices the failure; writes to the page cache still succeed. Returns the number
 * of accepted batches.
 */
async function untilOffline(context: CaseContext, topic: string, partition: number): Promise<number> {
  const { client, expect } = context;
  let sent = 0;
  const produce = async (): Promise<number> => {
    sent++;
    return (await client.produce(topic, partition, batch(records(1, await wallClock(client), 'more-'))))
      .errorCode;
  };
  const errorCode = await client.eventually(produce, (code) => code !== NONE, {
    timeoutMs: 30_000,
    intervalMs: 50,
  });
  expect('DIR-005', errorCode, 'error code of Produce').isError('KAFKA_STORAGE_ERROR');
  return sent - 1;
}

/**
 * Expects that no replica moves into the failed directory or out of it. A Fetch before version 6, which lacks
 * KAFKA_STORAGE_ERROR, gets NOT_LEADER_OR_FOLLOWER.
 */
async function expectNoMoves(
  { client, expect, eachExample }: CaseContext,
  topic: string,
  offlinePartition: number,
  other: number,
): Promise<void> {
  const paths = (await describeLogDirs(client, [])).map(({ path }) => path);
  await eachExample(
    [
      [offlinePartition, 0, 'out of'],
      [other, lost, 'into'],
    ] as const,
    async ([partition, to, what]) => {
      const codes = await moveToLogDir(
        client,
        paths.find((path) => directoryNumber(path) === to) ?? '',
        topic,
        [partition],
      );
      expect('DIR-026', codes.get(partition), `error code of a move ${what} the directory`).isError(
        'KAFKA_STORAGE_ERROR',
      );
    },
  );
  await eachExample(
    [
      [5, 'NOT_LEADER_OR_FOLLOWER'],
      [6, 'KAFKA_STORAGE_ERROR'],
    ] as const,
    async ([version, error]) => {
      const { errorCode } = await client.fetch(topic, offlinePartition, 0n, { version });
      expect('DIR-026', errorCode, `error code of Fetch v${version}`).isError(error);
    },
  );
}

async function expectCreatedAgain(
  { client, expect }: CaseContext,
  topic: string,
  partition: number,
): Promise<void> {
  await client.deleteTopic(topic);
  await createTopics(client, client.version('CreateTopics', 7), [
    newTopic(topic, { numPartitions: partition + 1 }),
  ]);
  const bytes = batch(records(1, await wallClock(client)));
  const { errorCode } = await client.eventually(
    async () => await client.produce(topic, partition, bytes, { version: client.version('Produce', 12) }),
    (result) => result.errorCode === NONE,
  );
  expect('DIR-032', errorCode, 'error code of Produce to the topic that was created again').isError('NONE');
}

export default defineCase({
  id: 'directories/failing',
  why: 'When one log directory fails, only its partitions are affected, and they recover when it does.',
  checks: ['RCV-011', 'DIR-005', 'DIR-013', 'DIR-026', 'DIR-032'],
  needs: ['dataDir', 'restart'],
  apis: { DescribeLogDirs: 0, AlterReplicaLogDirs: 0 },
  config: {
    ...threeDirectories,
    // The broker notices a lost disk at the next write, which comes soon in this case.
    'replica.high.watermark.checkpoint.interval.ms': '500',
    'log.flush.offset.checkpoint.interval.ms': '500',
  },
  destructive: true,
  minEvidence: { refused: 1, served: 4 },

  async run(context) {
    // Spread six partitions over three directories, and fail one directory. Only its partitions get
    // KAFKA_STORAGE_ERROR. After the repair and a restart, they have their flushed records again.
    const { client, cluster, expect, evidence, topicName } = context;
    const [node] = cluster.nodes;
    const topic = topicName();
    await client.createTopic(topic, { partitions: lastPartition + 1, configs: { 'flush.messages': '1' } });
    const bytes = batch(records(2, await wallClock(client), 'before-'));
    for (let partition = 0; partition <= lastPartition; partition++)
      await client.store(topic, partition, bytes);
    const places = await partitionsByDirectory(context, topic);
    const [offlinePartition] = places.get(lost) ?? [];
    if (offlinePartition === undefined)
      return context.untestable('no partition of the topic is in the second directory');

    const recreated = topicName('recreated');
    await client.createTopic(recreated, { partitions: places.size });
    const [offline] = (await partitionsByDirectory(context, recreated)).get(lost) ?? [];

    await cluster.failDirectory(node!, lost);
    await untilOffline(context, topic, offlinePartition);
    evidence('refused');
    await independently(context, async () => {
      const fetched = await client.fetch(topic, offlinePartition, 0n);
      expect('RCV-011', fetched.errorCode, 'error code of Fetch').isError('KAFKA_STORAGE_ERROR');
    });
    for (const [directory, partitions] of places) {
      await context.eachExample(directory === lost ? [] : partitions, async (partition) => {
        const sent = await client.produce(topic, partition, bytes);
        expect('RCV-011', sent.errorCode, `error code of Produce to partition ${partition}`).isError('NONE');
        const count = (await readAllRecords(context, topic, partition)).length;
        expect('DIR-005', count, `records of partition ${partition}`, 'log').equals(4);
        evidence('served');
      });
    }
    for (const { path, errorCode, replicas } of await describeLogDirs(client, null)) {
      const isLost = directoryNumber(path) === lost;
      if (isLost) expect('DIR-013', errorCode, `error code of ${path}`).isError('KAFKA_STORAGE_ERROR');
      else expect('DIR-013', errorCode, `error code of ${path}`).isError('NONE');
      expect('DIR-013', replicas.length > 0, `whether ${path} lists replicas`).equals(!isLost);
    }

    await expectNoMoves(context, topic, offlinePartition, places.get(0)?.[0] ?? offlinePartition);
    if (
      offline !== undefined &&
      context.enforces('DIR-032') &&
      context.canCheck({ DeleteTopics: 0 }, 'DIR-032')
    )
      await expectCreatedAgain(context, recreated, offline);
    await cluster.stop(node!, 'clean');
    await cluster.mendDirectory(node!, lost);
    await cluster.start(node!);
    await untilServed(client, topic, offlinePartition);
    const back = await readAllRecords(context, topic, offlinePartition);
    expect('RCV-011', back.slice(0, 2).length, 'records that were flushed before', 'log').equals(2);
    for (const { path, errorCode } of await describeLogDirs(client, null))
      expect('DIR-013', errorCode, `error code of ${path} when it is back`).isError('NONE');
  },
});

import { defineCase } from '../../case.ts';
import { atLeaderOf, describeLogDirs, threeDirectories } from '../../testkit/admin/log-dirs.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { partitionState } from '../../testkit/cluster/replicas.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'directories/describe',
  why: 'Operators see which partitions are in which directory, their sizes and the free space.',
  checks: ['DIR-011', 'DIR-012'],
  apis: { DescribeLogDirs: 0 },
  axes: { version: { api: 'DescribeLogDirs' } },
  optionalConfig: threeDirectories,
  minEvidence: { partitions: 1 },

  async run(context) {
    const { client, config, expect, axis, evidence, topicName } = context;
    const version = Number(axis.version);
    const topic = topicName();
    await client.createTopic(topic, { partitions: 4 });
    const sent = await fillPartition(client, topic, { batches: 3, recordsEach: 2, valueBytes: 50 });
    const bytes = sent.reduce((sum, { length }) => sum + length, 0);

    const broker = await atLeaderOf(client, topic);
    const leader = await client.leaderOf(topic);
    const hosted: number[] = [];
    for (const partition of [0, 1, 2, 3])
      if ((await partitionState(client, topic, { partition })).replicas.includes(leader))
        hosted.push(partition);
    const isConfigured = config['log.dirs'] !== undefined;
    const all = await describeLogDirs(broker, null, version);
    const count = isConfigured ? 3 : Math.max(1, all.length);
    expect('DIR-011.1', new Set(all.map(({ path }) => path)).size, 'listed paths').equals(count);
    expect('DIR-011.1', all.length, 'listed directories').equals(count);
    const mine = all.flatMap(({ replicas }) => replicas.filter((one) => one.topic === topic));
    expect('DIR-011.1', mine.map(({ partition }) => partition).sort(), 'partitions of the topic').equals(
      hosted,
    );
    const first = mine.find(({ partition }) => partition === 0);
    // A product with other files than Kafka's needs another number of bytes for the same batches.
    const size = expect('DIR-011.1', first?.sizeBytes, 'bytes of partition 0', 'other');
    if (isConfigured) size.equals(BigInt(bytes));
    else size.atLeast(0n);
    for (const { partition, offsetLag, isFuture } of mine) {
      expect('DIR-012.1', offsetLag, `offset lag of partition ${partition}`).equals(0n);
      expect('DIR-012.1', isFuture, `whether partition ${partition} is a future replica`).equals(false);
      evidence('partitions');
    }
    for (const { path, errorCode, totalBytes, usableBytes } of all) {
      expect('DIR-011.1', errorCode, `error code of ${path}`).isError('NONE');
      if (version < 4) continue;
      expect.undeclared('RSP-017.2', totalBytes, `total bytes of ${path}`, 'detail').notEquals(-1n);
      if (totalBytes === -1n && usableBytes === -1n) continue;
      const isRoom = usableBytes >= 0n && usableBytes <= totalBytes;
      expect('DIR-012.2', isRoom, `${usableBytes} of ${totalBytes} bytes are left in ${path}`).equals(true);
    }

    const describeSome = async (): Promise<void> => {
      const asked = [
        { topic, partitions: [hosted.at(-1)!, 77] },
        { topic: `${topic}-none`, partitions: [0] },
      ];
      const some = (await describeLogDirs(broker, asked, version)).flatMap(({ replicas }) => replicas);
      expect(
        'DIR-011.1',
        some.map((one) => `${one.topic}-${one.partition}`),
        'replicas in a request for one that exists and two that do not',
      ).equals([`${topic}-${hosted.at(-1)}`]);
    };
    const describeNone = async (): Promise<void> => {
      const none = await describeLogDirs(broker, [], version);
      expect('DIR-011.1', none.length, 'directories in a request without topics').equals(count);
      expect(
        'DIR-011.1',
        none.flatMap(({ replicas }) => replicas).length,
        'replicas in a request without topics',
      ).equals(0);
    };
    await independently(context, describeSome, describeNone);
  },
});

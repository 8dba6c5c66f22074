import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import type { NodeDisk } from '../../driver/subject/cluster.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import {
  checkpointRows,
  cleanShutdownFile,
  createInSmallSegments,
  epochRows,
  highWatermarkFile,
  indexedSegmentsOf,
  isTrimmed,
  leaderEpochFile,
  readText,
  recoveryPointFile,
} from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, codecs, records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

/** The files that must exist after a clean stop. */
async function expectStopped(
  { expect, evidence }: CaseContext,
  disk: NodeDisk,
  topic: string,
  ends: readonly number[],
): Promise<void> {
  expect(
    'RCV-007',
    (await readText(disk, cleanShutdownFile)) !== undefined,
    'the clean shutdown marker exists',
  ).equals(true);
  for (const name of [recoveryPointFile, highWatermarkFile]) {
    const rows = checkpointRows(await readText(disk, name), 3);
    const mine = rows?.filter(([named]) => named === topic).sort();
    expect('CKP-001', mine, `entries of the topic in ${name}`).equals(
      ends.map((end, partition) => [topic, String(partition), String(end)]),
    );
  }
  for (const partition of ends.keys()) {
    for (const segment of await indexedSegmentsOf(disk, topic, partition)) {
      expect(
        'LOG-007',
        isTrimmed(segment),
        `the indexes of ${segment.stem} are as long as their entries`,
      ).equals(true);
      evidence('segments');
    }
    const epochs = checkpointRows(await readText(disk, `${topic}-${partition}/${leaderEpochFile}`), 2);
    expect('CKP-001', epochs?.length, `rows of ${leaderEpochFile} in partition ${partition}`).equals(1);
  }
}

export default defineCase({
  id: 'log/clean-stop',
  why: 'The next start relies on the marker, the checkpoints and the indexes written by a clean stop.',
  checks: ['LOG-007', 'RCV-007', 'CKP-001', 'CKP-006'],
  needs: ['dataDir', 'restart'],
  destructive: true,
  minEvidence: { segments: 4, epochs: 2 },

  async run(context) {
    // After a clean stop the shutdown marker must exist, the checkpoints must have the log end offsets 20 and
    // 6, and the indexes must be trimmed. The next start must remove the marker, and the leader epoch
    // checkpoint must agree with the batches.
    const { client, cluster, expect, evidence, topicName } = context;
    const topic = topicName();
    await createInSmallSegments(context, topic, 1_024, {
      partitions: 2,
      configs: { 'index.interval.bytes': '256' },
    });
    const node = cluster.nodes[0]!;
    const now = await wallClock(client);
    for (const [i, codec] of [...codecs, ...codecs].entries()) {
      const content = records(2, now, `${i}-`.padEnd(300, 'x')).map((record) => ({
        ...record,
        key: i % 2 === 0 ? null : `key ${i}`,
        headers: [{ key: 'h', value: i % 3 === 0 ? null : `header ${i}` }],
      }));
      await client.store(topic, 0, batch(content, { codec }));
      if (i < 3) await client.store(topic, 1, batch(content, { codec: 'none' }));
    }
    expect(
      'RCV-007',
      await readText(cluster.disk(node), cleanShutdownFile),
      'the marker, while the broker runs',
    ).isAbsent();
    const deleted =
      client.versions('DeleteRecords') && (await deleteRecords(client, topic, 1n, { partition: 1 }));
    await cluster.restart(node, 'clean', async (disk) => {
      await expectStopped(context, disk, topic, [20, 6]);
      if (deleted?.errorCode !== NONE) return;
      const [row] = checkpointRows(await readText(disk, `${topic}-1/${leaderEpochFile}`), 2) ?? [];
      expect('CKP-006', row?.[1], 'start of the first epoch after DeleteRecords').equals('1');
    });
    await untilServed(client, topic);
    expect(
      'RCV-007',
      await readText(cluster.disk(node), cleanShutdownFile),
      'the marker after the next start',
    ).isAbsent();
    await client.store(topic, 0, batch(records(1, await wallClock(client))));

    const batches = await client.fetchAll(topic, 0);
    const rows = (await epochRows(context, topic, batches.at(-1)!.partitionLeaderEpoch)) ?? [];
    const epochs = rows.map(([epoch, start]) => [Number(epoch), BigInt(start ?? -1)] as const);
    for (const [at, [epoch, start]] of epochs.entries()) {
      const [lastEpoch, lastStart] = epochs[at - 1] ?? [-1, -1n];
      expect(
        'CKP-006',
        epoch > lastEpoch && start > lastStart,
        `epoch ${epoch} at ${start} is above ${lastEpoch}`,
      ).equals(true);
    }
    for (const { partitionLeaderEpoch, baseOffset } of batches) {
      const started = epochs.find(([epoch]) => epoch === partitionLeaderEpoch)?.[1];
      const next = epochs.find(([epoch]) => epoch > partitionLeaderEpoch)?.[1];
      expect(
        'CKP-006',
        started !== undefined && started <= baseOffset && (next === undefined || baseOffset < next),
        `the batch at ${baseOffset} is in the range of its epoch, ${partitionLeaderEpoch}`,
      ).equals(true);
    }
    // In ZooKeeper mode a restart begins no epoch, so that there is no second one to wait for.
    evidence('epochs', epochs.length + (cluster.zookeeper === undefined ? 0 : 1));

    await cluster.restart(node, 'kill', async (disk) => {
      expect('RCV-007', await readText(disk, cleanShutdownFile), 'the marker after a kill').isAbsent();
    });
  },
});

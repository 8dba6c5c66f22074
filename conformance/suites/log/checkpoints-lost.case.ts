/**
 * Writes records in two leader epochs, stops the broker, and deletes all checkpoint files. After its start
 * the broker serves the same records, and has rebuilt the leader epochs from the batches.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  cleanShutdownFile,
  createInSmallSegments,
  epochRows,
  highWatermarkFile,
  leaderEpochFile,
  listDirectory,
  logStartFile,
  recoveryPointFile,
} from '../../testkit/files/partition-directory.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { endOfEpoch, leaderEpochOf, untilServed } from '../../testkit/records/list-offsets.ts';
import { expectLogUnchanged, readAllRecords } from '../../testkit/records/log-contents.ts';

export default defineCase({
  id: 'log/checkpoints-lost',
  why: 'Without checkpoint files no record is lost, and the leader epochs are rebuilt from the batches.',
  checks: ['CKP-003', 'CKP-006'],
  needs: ['dataDir', 'restart'],
  apis: { OffsetForLeaderEpoch: 1, Metadata: 7 },
  destructive: true,
  minEvidence: { removed: 3 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const topic = topicName();
    await createInSmallSegments(context, topic, 2_048);
    const node = cluster.nodes[0]!;
    const first = await leaderEpochOf(client, topic);
    await fillPartition(client, topic, { batches: 12, recordsEach: 2, valueBytes: 150 });
    await cluster.restart(node, 'clean');
    await untilServed(client, topic);
    const second = await leaderEpochOf(client, topic);
    await fillPartition(client, topic, { batches: 3, recordsEach: 2, valueBytes: 150 });
    const before = await readAllRecords(context, topic);

    await cluster.restart(node, 'clean', async (disk) => {
      const all = await listDirectory(disk, '.');
      for (const name of [cleanShutdownFile, recoveryPointFile, highWatermarkFile, logStartFile]) {
        if (!all.includes(name)) continue;
        await disk.remove(name);
        evidence('removed');
      }
      await disk.remove(`${topic}-0/${leaderEpochFile}`);
    });
    await untilServed(client, topic);

    const version = client.version('OffsetForLeaderEpoch', 4);
    if (second > first) {
      expect(
        'CKP-003',
        await endOfEpoch(client, version, { topic, leaderEpoch: first }),
        `the end of epoch ${first}`,
      ).equals({ errorCode: NONE, epoch: first, endOffset: 24n });
    }
    const rows = await epochRows(context, topic, second);
    const wanted =
      second > first
        ? [
            [first, 0],
            [second, 24],
          ]
        : [[first, 0]];
    expect(
      'CKP-006',
      rows?.slice(0, wanted.length),
      'the first rows of the rebuilt leader-epoch-checkpoint',
    ).equals(wanted.map((row) => row.map(String)));
    await expectLogUnchanged(context, 'CKP-003', topic, before);
  },
});

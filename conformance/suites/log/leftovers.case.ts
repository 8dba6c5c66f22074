import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import {
  checkpointBytes,
  createInSmallSegments,
  highWatermarkFile,
  logStartFile,
  partitionFiles,
  recoveryPointFile,
} from '../../testkit/files/partition-directory.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { offsetSpec, untilServed } from '../../testkit/records/list-offsets.ts';
import { expectLogUnchanged, readAllRecords } from '../../testkit/records/log-contents.ts';

const text = (content: string): Uint8Array => new TextEncoder().encode(content);

/** Files that crashes leave in the directory of a partition, given the bytes of its first segment. */
const strays = (log: Uint8Array): readonly (readonly [string, Uint8Array])[] => [
  ['00000000000000009999.index', new Uint8Array(64).fill(7)],
  ['00000000000000009999.timeindex', new Uint8Array(24).fill(7)],
  ['00000000000000000000.log.deleted', log],
  ['00000000000000000003.index.deleted', new Uint8Array(8)],
  ['00000000000000000002.log.cleaned', log.subarray(0, 100)],
  ['00000000000000000002.index.cleaned', new Uint8Array(0)],
  ['00000000000000088888.snapshot', text('not a snapshot')],
  ['partition.metadata.tmp', text('version: 0\ntopic_id: AAAAAAAAQAGAAAAAAAB3Aw')],
  ['notes.txt', text('a note')],
  ['backup/00000000000000000000.log', log],
];

export default defineCase({
  id: 'log/leftovers',
  why: 'Files left by a crash must not prevent the start or change the served records.',
  checks: ['RCV-005', 'CKP-002'],
  needs: ['dataDir', 'restart'],
  axes: { how: ['clean', 'kill'] },
  destructive: true,
  minEvidence: { strays: 10, halfWritten: 4 },

  async run(context) {
    const { client, cluster, axis, evidence, topicName } = context;
    const littered = topicName('strewn');
    const plain = topicName('plain');
    await createInSmallSegments(context, littered, 2_048);
    await client.createTopic(plain);
    for (const topic of [littered, plain])
      await fillPartition(client, topic, { batches: 12, recordsEach: 2, valueBytes: 150 });
    const before = [await readAllRecords(context, littered), await readAllRecords(context, plain)] as const;
    await cluster.restart(cluster.nodes[0]!, axis.how === 'kill' ? 'kill' : 'clean', async (disk) => {
      const [first] = (await partitionFiles(disk, littered)).filter((name) => name.endsWith('.log'));
      for (const [name, bytes] of strays(await disk.read(`${littered}-0/${first}`))) {
        await disk.write(`${littered}-0/${name}`, bytes);
        evidence('strays');
      }
      const wrongOffsets = checkpointBytes([[plain, 0, 5]]);
      for (const name of [logStartFile, highWatermarkFile, recoveryPointFile]) {
        await disk.write(`${name}.tmp`, wrongOffsets);
        evidence('halfWritten');
      }
      await disk.write(`${plain}-0/leader-epoch-checkpoint.tmp`, text('0\n1\n99'));
      evidence('halfWritten');
    });
    await untilServed(client, littered);
    await independently(context, () => expectLogUnchanged(context, 'RCV-005', littered, before[0]));
    await expectLogUnchanged(context, 'CKP-002', plain, before[1]);
    context
      .expect('CKP-002', (await client.listOffset(plain, 0, offsetSpec.earliest)).offset, 'log start offset')
      .equals(0n);
  },
});

/**
 * Newer records replace all records of an idempotent producer. The cleaner keeps the header of its last
 * batch. From that header the broker recognises a retry, even after a kill that has lost the producer
 * snapshots.
 */
import { defineCase } from '../../case.ts';
import { partitionFiles, readSegments } from '../../testkit/files/partition-directory.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { writeReplacedProducer } from './replaced-producer.ts';

const headerBytes = 61;
const lastBaseSequence = 3;

export default defineCase({
  id: 'compaction/emptied-batch',
  why: 'The header of an emptied batch is all that is left of a producer when its snapshots are lost.',
  checks: ['CMP-007', 'CMP-008'],
  needs: ['dataDir', 'restart', 'kill'],
  apis: { InitProducerId: 0 },
  waitsFor: ['compaction'],
  destructive: true,
  minEvidence: { emptied: 1, recognised: 1 },

  async run(context) {
    const { client, cluster, expect, evidence } = context;
    const producer = await writeReplacedProducer(context);
    const { table, producerId, producerEpoch, timestamp, baseOffset: base } = producer;
    const fetched = await table.expectCleaned('CMP-007');

    // The producer's last batch had three records, with the sequences 3 to 5. Only its header remains.
    const node = cluster.nodes[0]!;
    const segments = await readSegments(cluster.disk(node), table.topic);
    const emptied = segments
      .flatMap(({ stream }) => stream.batches)
      .find(({ baseOffset }) => baseOffset === base);
    expect('CMP-007', emptied?.baseOffset, 'base offset of the last batch of the producer', 'other')
      .equals(base)
      .orStop();
    expect('CMP-008', emptied?.bytes.length, 'bytes of the emptied batch').equals(headerBytes);
    const expectedHeader = {
      recordsCount: 0,
      attributes: 0,
      baseTimestamp: -1n,
      maxTimestamp: timestamp,
      lastOffsetDelta: 2,
      partitionLeaderEpoch: fetched.at(-1)?.partitionLeaderEpoch,
      crcValid: true,
      producerId,
      producerEpoch,
      baseSequence: lastBaseSequence,
    };
    for (const [field, value] of Object.entries(expectedHeader))
      expect(
        'CMP-008',
        emptied?.[field as keyof typeof expectedHeader],
        `${field} of the emptied batch`,
        'other',
      ).equals(value);
    if (emptied) evidence('emptied');

    // Without the snapshots, only that header can tell the broker that the batch is a retry.
    await cluster.restart(node, 'kill', async (disk) => {
      const derived = (await partitionFiles(disk, table.topic)).filter((name) => name.endsWith('.snapshot'));
      for (const name of derived) await disk.remove(`${table.topic}-0/${name}`);
    });
    await untilServed(client, table.topic);
    const retry = await producer.produce(lastBaseSequence);
    expect('CMP-007', retry.errorCode, 'error code of the last batch sent again').isError('NONE');
    expect('CMP-007', retry.baseOffset, 'base offset of the last batch sent again').equals(base);
    if (retry.baseOffset === base) evidence('recognised');
  },
});

/**
 * Newer records replace all records of an idempotent producer. The cleaner keeps the header of its last
 * batch. From that header the broker recognises a retry, even after a kill that has lost the producer
 * snapshots.
 */
import { defineCase } from '../../case.ts';
import { partitionFiles, readSegments } from '../../testkit/files/partition-directory.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

import { writeReplacedProducer } from './replaced-producer.ts';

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
    const {
      table,
      producerId,
      producerEpoch,
      timestamp,
      baseOffset: base,
      produce,
    } = await writeReplacedProducer(context);
    const found = await table.expectCleaned('CMP-007');

    const node = cluster.nodes[0]!;
    const onDisk = (await readSegments(cluster.disk(node), table.topic)).flatMap(
      ({ stream }) => stream.batches,
    );
    const emptied = onDisk.find(({ baseOffset }) => baseOffset === base);
    expect('CMP-007', emptied?.baseOffset, 'base offset of the last batch of the producer', 'other')
      .equals(base)
      .orStop();
    const epoch = found.at(-1)?.partitionLeaderEpoch;
    // 61 bytes are a header alone. The batch had three records, with the sequences 3 to 5.
    expect('CMP-008', emptied?.bytes.length, 'bytes of the emptied batch').equals(61);
    expect(
      'CMP-008',
      emptied && [emptied.recordsCount, emptied.attributes, emptied.baseTimestamp, emptied.maxTimestamp],
      'record count, attributes, base and max timestamp of the emptied batch',
      ['offset', 'offset', 'offset', 'time'],
    ).equals([0, 0, -1n, timestamp]);
    expect(
      'CMP-008',
      emptied && [emptied.lastOffsetDelta, emptied.partitionLeaderEpoch, emptied.crcValid],
      'last offset delta, leader epoch and checksum of the emptied batch',
    ).equals([2, epoch, true]);
    expect(
      'CMP-008',
      emptied && [emptied.producerId, emptied.producerEpoch, emptied.baseSequence],
      'producer id, epoch and sequence of the emptied batch',
      ['other'],
    ).equals([producerId, producerEpoch, 3]);
    if (emptied) evidence('emptied');

    await cluster.restart(node, 'kill', async (disk) => {
      const derived = (await partitionFiles(disk, table.topic)).filter((name) => name.endsWith('.snapshot'));
      for (const name of derived) await disk.remove(`${table.topic}-0/${name}`);
    });
    await untilServed(client, table.topic);
    const retry = await produce(3);
    expect('CMP-007', retry.errorCode, 'error code of the last batch sent again').isError('NONE');
    expect('CMP-007', retry.baseOffset, 'base offset of the last batch sent again').equals(base);
    if (retry.baseOffset === base) evidence('recognised');
  },
});

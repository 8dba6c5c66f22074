import { type CaseContext, defineCase } from '../../case.ts';
import type { NodeDisk } from '../../driver/subject/cluster.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import {
  checkpointBytes,
  checkpointRows,
  createInSmallSegments,
  highWatermarkFile,
  partitionFiles,
  readText,
} from '../../testkit/files/partition-directory.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { expectRefused } from '../../testkit/records/appends.ts';
import { flipBit } from '../../testkit/records/batches.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { expectEndOffset, expectLogUnchanged, readAllRecords } from '../../testkit/records/log-contents.ts';

interface Topics {
  readonly emptied: string;
  readonly ahead: string;
  readonly sequenced: string;
}

/**
 * Empties one partition, raises the high watermark of another beyond its end, and damages each producer
 * snapshot of a third.
 */
async function damage({ evidence }: CaseContext, disk: NodeDisk, topics: Topics): Promise<void> {
  for (const name of await partitionFiles(disk, topics.emptied)) {
    if (/^\d{20}\./.test(name)) await disk.remove(`${topics.emptied}-0/${name}`);
  }
  const rows = checkpointRows(await readText(disk, highWatermarkFile), 3) ?? [];
  const others = rows.filter(([topic]) => topic !== topics.ahead);
  await disk.write(highWatermarkFile, checkpointBytes([...others, [topics.ahead, 0, 1_000]]));
  const snapshots = (await partitionFiles(disk, topics.sequenced)).filter((name) =>
    name.endsWith('.snapshot'),
  );
  for (const [at, name] of snapshots.entries()) {
    const bytes = await disk.read(`${topics.sequenced}-0/${name}`);
    const damaged = at % 2 === 0 ? flipBit(bytes, bytes.length - 1, 0) : bytes.subarray(0, 5);
    await disk.write(`${topics.sequenced}-0/${name}`, damaged);
    evidence('snapshots');
  }
}

export default defineCase({
  id: 'log/derived-files',
  why: `Files that can be computed from the log are rebuilt or truncated when they are missing or wrong.`,
  checks: ['RCV-013', 'RCV-014', 'CKP-005'],
  needs: ['dataDir', 'restart'],
  apis: { InitProducerId: 0 },
  // After a kill the broker recovers the producer state from the log; after a clean stop it uses only the
  // snapshots.
  axes: { how: ['kill', 'clean'] },
  destructive: true,
  minEvidence: { snapshots: 2, refused: 2 },

  async run(context) {
    // Damage three topics while the broker is down. The emptied one must be an empty log, the high watermark
    // must return to the log end, and the producer state must be rebuilt, so that a gap in a sequence is
    // still refused.
    const { client, cluster, expect, axis, topicName } = context;
    const how = axis.how === 'clean' ? 'clean' : 'kill';
    const topics = {
      emptied: topicName('emptied'),
      ahead: topicName('ahead'),
      sequenced: topicName('sequenced'),
    };
    await client.createTopic(topics.emptied);
    await client.createTopic(topics.ahead);
    await createInSmallSegments(context, topics.sequenced, 1_024);
    for (const topic of [topics.emptied, topics.ahead])
      await fillPartition(client, topic, { batches: 4, recordsEach: 2 });
    // The early producer is in the first snapshots and in the log, but not in the records after the
    // last snapshot.
    const early = await IdempotentProducer.openManual(client, topics.sequenced);
    for (let i = 0; i < 3; i++) await early.send(i);
    const late = await IdempotentProducer.openManual(client, topics.sequenced);
    for (let i = 0; i < 30; i++) await late.send(i);
    const ahead = await readAllRecords(context, topics.ahead);
    const sequenced = await readAllRecords(context, topics.sequenced);
    await cluster.restart(cluster.nodes[0]!, how, (disk) => damage(context, disk, topics));

    await independently(context, async () => {
      await untilServed(client, topics.ahead);
      const fetched = await client.fetch(topics.ahead, 0, 0n, { maxWaitMs: 0 });
      expect('CKP-005', fetched.highWatermark, 'high watermark').equals(BigInt(ahead.length));
      await expectLogUnchanged(context, 'CKP-005', topics.ahead, ahead);
    });

    await independently(context, async () => {
      await untilServed(client, topics.emptied);
      expect(
        'RCV-013',
        await readAllRecords(context, topics.emptied),
        'records of the emptied log',
        'records',
      ).equals([]);
      await expectEndOffset(context, 'RCV-013', topics.emptied, 0n);
    });

    await untilServed(client, topics.sequenced);
    expect('RCV-014', await readAllRecords(context, topics.sequenced), 'records').equals(sequenced);
    await context.eachExample([early.bytes(5), late.bytes(35)], async (bytes) => {
      const gap = await expectRefused(context, 'RCV-014', topics.sequenced, bytes, { what: 'a gap' });
      expect('RCV-014', gap.errorCode, 'error code of the batch after a gap', { api: 'Produce' }).isError(
        'OUT_OF_ORDER_SEQUENCE_NUMBER',
      );
    });
    await expectLogUnchanged(context, 'RCV-014', topics.sequenced, sequenced);
  },
});

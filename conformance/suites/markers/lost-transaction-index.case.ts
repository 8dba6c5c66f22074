import { type CaseContext, defineCase } from '../../case.ts';
import type { NodeDisk } from '../../driver/subject/cluster.ts';
import { createInSmallSegments, partitionFiles } from '../../testkit/files/partition-directory.ts';
import {
  markersApi,
  readCommitted,
  readEndOffsets,
  Txn,
  verificationOff,
} from '../../testkit/producers/markers.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { abortedIn, expectedViews } from './views.ts';

/** Removes the transaction indexes, or writes wrong entries to them. */
async function damage({ axis, evidence }: CaseContext, disk: NodeDisk, topic: string): Promise<void> {
  const files = (await partitionFiles(disk, topic)).filter((name) => name.endsWith('.txnindex'));
  for (const name of files) {
    const path = `${topic}-0/${name}`;
    if (axis.how === 'indexes lost') await disk.remove(path);
    else await disk.write(path, new Uint8Array(34));
    evidence('damaged');
  }
}

export default defineCase({
  id: 'markers/lost-transaction-index',
  why: 'After a kill the broker finds aborted and open transactions in the log, regardless of its transaction indexes.',
  checks: ['MARK-018', 'MARK-019'],
  needs: ['dataDir', 'restart'],
  apis: markersApi,
  config: {
    ...verificationOff,
    // The recovery point is not checkpointed during the case, so the broker recovers every segment.
    'log.flush.offset.checkpoint.interval.ms': '3600000',
    'log.initial.task.delay.ms': '3600000',
  },
  axes: { how: ['indexes lost', 'indexes lie'] },
  destructive: true,
  minEvidence: { aborted: 4, reads: 10, damaged: 1 },

  async run(context) {
    // Write aborted transactions over several segments and leave one open. Kill the broker, and remove its
    // transaction indexes or fill them with zeros. After the recovery a read_committed Fetch from each offset
    // must return what it did before, and the open transaction can still be ended.
    const { client, cluster, expect, evidence, topicName } = context;
    const topic = topicName();
    await createInSmallSegments(context, topic, 900);
    const [a, b, open] = [
      await Txn.init(context, topic),
      await Txn.init(context, topic),
      await Txn.init(context, topic),
    ];
    for (let round = 0; round < 4; round++) {
      await a.add(1, { valueBytes: 150 });
      await b.add(2, { valueBytes: 150 });
      await a.add(1, { valueBytes: 150 });
      await b.end(round === 2);
      await a.end(false);
    }
    await open.add(1);
    await open.end(true, { coordinatorEpoch: 5 });
    const first = await open.add(2);
    await a.add(1);
    await a.end(false);
    const before = await readEndOffsets(context, topic);
    const seen = await expectedViews(context, topic, before.lastStableOffset);
    evidence('aborted', abortedIn(seen));
    expect
      .undeclared('MARK-003', before.lastStableOffset, 'last stable offset before the stop')
      .equals(first)
      .orStop();

    await cluster.restart(cluster.nodes[0]!, 'kill', (disk) => damage(context, disk, topic));
    await untilServed(client, topic);
    expect(
      'MARK-019.1',
      await readEndOffsets(context, topic),
      'high watermark and last stable offset after it',
    ).equals(before);
    const after = await expectedViews(context, topic, before.lastStableOffset);
    expect('MARK-018', after, 'batches for a read_committed consumer', 'records').equals(seen);
    evidence('reads', after.length);

    expect('MARK-019.2', await open.end(true, { coordinatorEpoch: 4 }), 'an older coordinator').isError(
      'TRANSACTION_COORDINATOR_FENCED',
    );
    expect('MARK-019.1', await open.end(false, { coordinatorEpoch: 5 }), 'the marker that ends it').isError(
      'NONE',
    );
    const ended = await readEndOffsets(context, topic);
    expect('MARK-019', ended.lastStableOffset, 'last stable offset after it').equals(ended.highWatermark);
    const { aborted } = await readCommitted(context, topic, first);
    expect(
      'MARK-018',
      aborted.includes(`${open.id}@${first}`),
      'the transaction that was open is listed',
      'records',
    ).equals(true);
  },
});

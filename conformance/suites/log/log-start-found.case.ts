import { defineCase } from '../../case.ts';
import {
  checkpointBytes,
  checkpointRows,
  createInSmallSegments,
  logStartFile,
  readText,
} from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents, records } from '../../testkit/records/batches.ts';
import { offsetSpec, untilServed } from '../../testkit/records/list-offsets.ts';
import { expectEndOffset } from '../../testkit/records/log-contents.ts';

/** The log end offset before the restart. */
const ends = 12n;
/**
 * Each row has the offset that is written to log-start-offset-checkpoint (−1 for none), and the log start and
 * log end offsets that the broker must have after its start.
 */
const rows: readonly (readonly [string, bigint, bigint, bigint])[] = [
  ['without a line', -1n, 0n, ends],
  ['inside a segment', 5n, 5n, ends],
  ['at the end', ends, ends, ends],
  ['beyond the end', 100n, 100n, 100n],
];

export default defineCase({
  id: 'log/log-start-found',
  why: 'The checkpoint of the log start offset can be outdated or missing after a crash.',
  checks: ['RCV-023'],
  needs: ['dataDir', 'restart'],
  axes: { how: ['clean', 'kill'] },
  destructive: true,

  async run(context) {
    const { client, cluster, expect, axis, topicName } = context;
    const how = axis.how === 'clean' ? 'clean' : 'kill';
    const topic = topicName();
    await createInSmallSegments(context, topic, 600, {
      partitions: rows.length,
      configs: { 'flush.messages': '1' },
    });
    for (const partition of rows.keys()) {
      for (let at = 0; at < 6; at++) {
        const bytes = batch(records(2, await wallClock(client), 'x'.repeat(100)));
        await client.store(topic, partition, bytes);
      }
    }
    await cluster.restart(cluster.nodes[0]!, how, async (disk) => {
      const others = (checkpointRows(await readText(disk, logStartFile), 3) ?? []).filter(
        ([named]) => named !== topic,
      );
      const own = rows.flatMap(([, start], partition) => (start === -1n ? [] : [[topic, partition, start]]));
      await disk.write(logStartFile, checkpointBytes([...others, ...own]));
    });
    await context.eachExample(rows.entries(), async ([partition, [what, , start, end]]) => {
      await untilServed(client, topic, partition);
      const found = (await client.listOffset(topic, partition, offsetSpec.earliest)).offset;
      expect('RCV-023', found, `earliest offset with the start ${what}`).equals(start);
      await expectEndOffset(context, 'RCV-023', topic, end, partition);
      const left = contents(await client.fetchAll(topic, partition, start)).filter(
        ({ offset }) => offset >= start,
      );
      expect('RCV-023', left.length, `records with the start ${what}`, 'records').equals(
        Number(end - start) + 1,
      );
    });
  },
});

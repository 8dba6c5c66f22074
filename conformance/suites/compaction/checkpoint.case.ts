import { type CaseContext, defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import {
  checkpointBytes,
  checkpointOffset,
  cleanerOffsetFile,
  readSegments,
} from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { CompactedTopic, dataRecords, keyedRows, type Row } from '../../testkit/records/compacted-topic.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { firstDirtyOffset } from './cleaner-checkpoint.ts';

const hourMs = 3_600_000n;
const cleanRecords = 200;

/** A log with a large clean part, and replaced records in a dirty part that is too small for a cleaning. */
async function mostlyClean(context: CaseContext): Promise<CompactedTopic> {
  const configs = { 'min.cleanable.dirty.ratio': '0.6', 'segment.ms': String(hourMs) };
  const log = await CompactedTopic.create(context, context.topicName('clean'), configs, 1_048_576, {
    replicas: [context.cluster.nodes[0]!],
  });
  const now = await wallClock(context.client);
  const segment = async (hoursAgo: bigint, rows: readonly Row[]): Promise<bigint> =>
    await log.sendRecords(rows.map(([key, value]) => ({ key, value, timestamp: now - hoursAgo * hourMs })));
  await segment(6n, keyedRows(cleanRecords, cleanRecords, 'once', 'only'));
  await segment(3n, keyedRows(10, 2, 'few'));
  await context.client.waitFor(
    preparation(`the first dirty offset ${cleanRecords}`),
    () => firstDirtyOffset(context, log.topic),
    (offset) => offset === BigInt(cleanRecords),
    { timeoutMs: 60_000 },
  );
  await segment(0n, keyedRows(1, 1, 'end'));
  return log;
}

export default defineCase({
  id: 'compaction/checkpoint',
  why: `Without its checkpoint the cleaner cleans the whole log again; with a wrong one it would never clean it.`,
  checks: ['CMP-020'],
  needs: ['dataDir', 'restart'],
  waitsFor: ['compaction'],
  axes: { planted: ['above the end', 'none'] },
  destructive: true,

  async run(context) {
    // After a cleaning, the checkpoint has the first dirty offset of the log. Restart with this entry
    // missing, or above the log end: the log is cleaned again. A second log, whose entry is valid and says
    // that it is clean enough, is left alone.
    const { client, cluster, expect, axis, topicName } = context;
    const log = await CompactedTopic.create(context, topicName());
    const node = cluster.nodes[0]!;
    for (let at = 0; at < 4; at++) await log.send(keyedRows(20, 4, at));
    await log.closeSegment();
    await log.expectCleaned('CMP-020', 'remaining offsets after the first round');
    const readEntry = () => checkpointOffset(cluster.disk(node), cleanerOffsetFile, log.topic);
    await client.within(60_000, readEntry, (offset) => offset !== undefined);
    const active = (await readSegments(cluster.disk(node), log.topic)).at(-1)!.base;
    const dirty = await readEntry();
    expect('CMP-020', dirty !== undefined, `${cleanerOffsetFile} is valid and has an entry for the partition`)
      .equals(true)
      .orStop();
    expect('CMP-020', dirty, 'first dirty offset').atLeast(1n);
    expect('CMP-020', dirty, 'first dirty offset').atMost(active);

    const clean = await mostlyClean(context);
    await cluster.restart(node, 'clean', async (disk) => {
      const planted = [log.topic, 0, 1_000_000] as const;
      const valid = [clean.topic, 0, cleanRecords] as const;
      await disk.write(
        cleanerOffsetFile,
        checkpointBytes(axis.planted === 'none' ? [valid] : [valid, planted]),
      );
    });
    await untilServed(client, log.topic);
    await log.cleanRound(
      'CMP-020',
      keyedRows(40, 4, 'again'),
      `remaining offsets with the checkpoint entry "${axis.planted}"`,
    );
    await untilServed(client, clean.topic);
    const left = dataRecords(await clean.read()).length;
    expect('CMP-020', left, 'records of a log that is clean enough by its entry').equals(clean.sent.length);
  },
});

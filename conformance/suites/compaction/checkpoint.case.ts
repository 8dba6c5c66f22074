import { type CaseContext, defineCase } from '../../case.ts';
import {
  checkpointBytes,
  checkpointRows,
  segmentsOf,
  textOf,
} from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { dataOf, type Row, rowsOf, Table } from '../../testkit/records/compacted-topic.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { untilBorder } from './borders.ts';

const file = 'cleaner-offset-checkpoint';

const hourMs = 3_600_000n;
const cleanRecords = 200;

/** A log with a large clean part, and replaced records in a dirty part that is too small for a cleaning. */
async function mostlyClean(context: CaseContext): Promise<Table> {
  const configs = { 'min.cleanable.dirty.ratio': '0.6', 'segment.ms': String(hourMs) };
  const table = await Table.create(context, context.topicName('clean'), configs, 1_048_576, {
    replicas: [context.cluster.nodes[0]!],
  });
  const now = await wallClock(context.client);
  const segment = async (hoursAgo: bigint, rows: readonly Row[]): Promise<bigint> =>
    await table.sendRecords(rows.map(([key, value]) => ({ key, value, timestamp: now - hoursAgo * hourMs })));
  await segment(6n, rowsOf(cleanRecords, cleanRecords, 'once', 'only'));
  await segment(3n, rowsOf(10, 2, 'few'));
  const isClean = (border: bigint | undefined): boolean => border === BigInt(cleanRecords);
  if (!isClean(await untilBorder(context, table.topic, 0, isClean)))
    context.untestable(`the dirty part of a new log did not begin at offset ${cleanRecords} in time`);
  await segment(0n, rowsOf(1, 1, 'end'));
  return table;
}

export default defineCase({
  id: 'compaction/checkpoint',
  why: `Without its checkpoint the cleaner cleans the whole log again; with a wrong one it would never clean it.`,
  checks: ['CMP-020'],
  needs: ['disk', 'lifecycle'],
  waitsFor: ['compaction'],
  axes: { planted: ['above the end', 'none'] },
  destructive: true,

  async run(context) {
    const { client, cluster, expect, axis, topicName } = context;
    const table = await Table.create(context, topicName());
    const node = cluster.nodes[0]!;
    for (let at = 0; at < 4; at++) await table.send(rowsOf(20, 4, at));
    await table.close();
    await table.cleaned('CMP-020', 'remaining offsets after the first round');
    const rowOf = async (): Promise<readonly string[] | undefined> => {
      const rows = checkpointRows(await textOf(cluster.disk(node), file), 3);
      return rows?.find(([topic, partition]) => topic === table.topic && partition === '0');
    };
    for (let attempt = 0; attempt < 600 && (await rowOf()) === undefined; attempt++) await client.sleep(100);
    const active = (await segmentsOf(cluster.disk(node), table.topic)).at(-1)!.base;
    const row = await rowOf();
    expect('CMP-020', row !== undefined, `${file} is valid and has an entry for the partition`)
      .equals(true)
      .orStop();
    expect('CMP-020', BigInt(row![2]!), 'first dirty offset').atLeast(1n);
    expect('CMP-020', BigInt(row![2]!), 'first dirty offset').atMost(active);

    const clean = await mostlyClean(context);
    await cluster.restart(node, 'clean', async (disk) => {
      const planted = [table.topic, 0, 1_000_000] as const;
      const valid = [clean.topic, 0, cleanRecords] as const;
      await disk.write(file, checkpointBytes(axis.planted === 'none' ? [valid] : [valid, planted]));
    });
    await untilServed(client, table.topic);
    await table.send(rowsOf(40, 4, 'again'));
    await table.close();
    await table.cleaned('CMP-020', `remaining offsets, the entry of the checkpoint being ${axis.planted}`);
    await untilServed(client, clean.topic);
    const left = dataOf(await clean.read()).length;
    expect('CMP-020', left, 'records of a log that is clean enough by its entry').equals(clean.sent.length);
  },
});

import { defineCase } from '../../case.ts';
import { untilInSync, untilLeader } from '../../testkit/cluster/replicas.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, type Content } from '../../testkit/records/batches.ts';
import {
  CompactedTopic,
  dataRecords,
  keyedRows,
  type Row,
  segmentBytes,
} from '../../testkit/records/compacted-topic.ts';

const rows = 10;

export default defineCase({
  id: 'compaction/truncated-clean-part',
  why: 'Records at offsets that were once cleaned never enter the offset map, so their old values outlive their tombstones.',
  checks: ['CMP-036'],
  nodes: 3,
  needs: ['restart'],
  waitsFor: ['compaction'],
  destructive: true,
  trigger: 'fault',

  async run(context) {
    // One replica cleans records that the other lacks. An unclean election makes it truncate them, and copy
    // new records to the same offsets. When it leads again, it must compact these too.
    const { client, cluster, expect, topicName, untestable } = context;
    const [, cleaned, stale] = cluster.nodes as [number, number, number];
    const topic = topicName();
    const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' };
    const log = await CompactedTopic.create(context, topic, configs, segmentBytes, {
      replicas: [cleaned, stale],
    });
    const write = async (...batches: readonly (readonly Row[])[]): Promise<void> => {
      const timestamp = await wallClock(client);
      for (const each of batches)
        await client.store(topic, 0, batch(each.map(([key, value]) => ({ key, value, timestamp }))));
    };
    const closeSegment = async (): Promise<unknown> =>
      await client.store(topic, 0, batch([log.filler(await wallClock(client))]));
    const countOf = (found: readonly Content[], key: string): number =>
      found.filter((record) => record.key === key).length;
    /** Writes two records with one key, and waits until the leader has removed the first. */
    const untilCleaned = async (key: string): Promise<void> => {
      await write(keyedRows(2, 1, key, key));
      await closeSegment();
      const found = dataRecords(await log.readUntil((records) => countOf(records, `${key}0`) === 1));
      if (countOf(found, `${key}0`) !== 1) untestable('the cleaner did not clean the log');
    };

    await untilInSync(client, topic, [cleaned, stale]);
    await write([['common', 'value']]);
    await cluster.stop(stale, 'clean');
    await untilInSync(client, topic, [cleaned]);
    await write(keyedRows(rows, rows, 'lost', 'lost'));
    await untilCleaned('first');
    await cluster.stop(cleaned, 'clean');

    // These records take the cleaned offsets and go beyond them. They are in the active segment, so the new
    // leader does not clean them.
    await cluster.start(stale);
    await untilLeader(context, topic, [stale], 'ELE-032');
    await write(keyedRows(2, 1, 'reused', 'reused'), keyedRows(2 * rows, 2 * rows, 'other', 'other'));
    await cluster.start(cleaned);
    await untilInSync(client, topic, [cleaned, stale], 'REP-001');
    await cluster.stop(stale, 'clean');
    await untilLeader(context, topic, [cleaned], 'ELE-001');

    await untilCleaned('second');
    const found = dataRecords(await log.readUntil((records) => countOf(records, 'reused0') <= 1));
    const what = 'records of a key that was written twice at offsets that were cleaned before the truncation';
    expect('CMP-036', countOf(found, 'reused0'), what).equals(1);
  },
});

import { type CaseContext, defineCase } from '../../case.ts';
import { abortedEntry, abortedEntryBytes } from '../../inspect/index-entries.ts';
import { partitionFiles } from '../../testkit/files/partition-directory.ts';
import { markersApi, verificationOff } from '../../testkit/producers/markers.ts';
import { CompactedTopic, keyedRows } from '../../testkit/records/compacted-topic.ts';
import { expectProducers } from '../../testkit/records/derived-state.ts';
import { type Log, replayLog, writeScript } from '../../testkit/records/log-scripts.ts';
import { deleteHorizonMs, lastOffset, type ParsedBatch } from '../../wire/batch.ts';
import { untilDirtyOffset } from './cleaner-checkpoint.ts';

/**
 * The log, with one word for each batch: a producer and its number of records. `i` is idempotent, and `a` to
 * `d` are transactional; `+` commits, `-` aborts, and `!` aborts with the next producer epoch. The last
 * transactions of `a` and `b` have data, and those of `c` and `d` end with the next epoch.
 */
const script = 'a1 b2 a- i1 b+ c1 a2 b1 c+ b- a+ d! i2 c2 a1 b1 a1 c! a- b+ b+ b-';

/**
 * The cleanings: one removes the data, one sets the delete horizon of its marker, one removes the marker, and
 * the last changes nothing.
 */
const rounds = 4;

const shown = (offset: bigint, isEmpty: boolean, hasHorizon: boolean): string =>
  `${offset}${isEmpty ? ' empty' : ''}${hasHorizon ? ' with horizon' : ''}`;

/** Predicts the batches that remain when all keys of the log have later values. */
function remains(log: Log, isPastHorizon: boolean): string[] {
  const { producers } = replayLog(log);
  const withData = new Set<bigint>();
  return log.flatMap((one) => {
    const producer = producers.get(one.producerId)!;
    if (!one.control) {
      // Only the last data batch of a producer stays, without its records.
      if (lastOffset(one) !== producer.lastOffset) return [];
      withData.add(one.producerId);
      return [shown(one.baseOffset, true, false)];
    }
    // The marker after that batch stays too. Any other marker stays until its delete horizon.
    if (withData.delete(one.producerId)) return [shown(one.baseOffset, false, false)];
    if (!isPastHorizon) return [shown(one.baseOffset, false, true)];
    // The header of a marker stays if no other batch has the last epoch of its producer.
    const isAllOfItsEpoch = producer.lastOffset < 0n && one.producerEpoch === producer.epoch;
    return isAllOfItsEpoch ? [shown(one.baseOffset, true, false)] : [];
  });
}

/** The offsets of the markers in all transaction indexes. */
async function indexedMarkers({ cluster }: CaseContext, topic: string): Promise<bigint[]> {
  const disk = cluster.disk(cluster.nodes[0]!);
  const markers: bigint[] = [];
  for (const name of (await partitionFiles(disk, topic)).filter((one) => one.endsWith('.txnindex'))) {
    const bytes = await disk.read(`${topic}-0/${name}`);
    for (let at = 0; at + abortedEntryBytes <= bytes.length; at += abortedEntryBytes)
      markers.push(abortedEntry(bytes.subarray(at)).lastOffset);
  }
  return markers;
}

const hasProducer = ({ producerId }: ParsedBatch): boolean => producerId >= 0n;

export default defineCase({
  id: 'compaction/life-of-markers',
  why: 'A compacted topic with transactions would fill with markers, but consumers and producers need the last ones.',
  checks: ['CMP-032', 'MARK-016'],
  since: '3.9',
  needs: ['dataDir'],
  apis: { ...markersApi, DescribeProducers: 0 },
  waitsFor: ['compaction'],
  config: verificationOff,
  axes: { deleteRetentionMs: [0, 3_600_000] },

  async run(context) {
    // Write transactions, replace all their keys, and clean four times. Only the batches and markers that
    // `remains` predicts are left, and the broker still knows the state of each producer.
    const { client, expect, axis, topicName } = context;
    const table = await CompactedTopic.create(context, topicName(), {
      'delete.retention.ms': String(axis.deleteRetentionMs),
    });
    const { topic } = table;
    const log = await writeScript(context, topic, script);
    for (let round = 0; round < rounds; round++) {
      await table.send(keyedRows(7, 7, round));
      await table.closeSegment();
      await untilDirtyOffset(context, topic, 0, (offset) => offset === table.closedBelow);
    }

    const left = (await client.fetchAll(topic, 0)).filter(hasProducer);
    const found = left.map((one) =>
      shown(one.baseOffset, one.recordsCount === 0, deleteHorizonMs(one) !== undefined),
    );
    expect('CMP-032', found, 'batches of producers').equals(remains(log, axis.deleteRetentionMs === 0));
    await expectProducers(context, 'CMP-032', {
      topic,
      log,
      what: 'after cleaning',
      connection: await client.connect(),
    });
    const { lastOffset: lastAbort } = replayLog(log).aborted.at(-1)!;
    const indexed = await indexedMarkers(context, topic);
    expect(
      'MARK-016',
      indexed.includes(lastAbort),
      `the transaction index has the marker at ${lastAbort}`,
    ).equals(true);
  },
});

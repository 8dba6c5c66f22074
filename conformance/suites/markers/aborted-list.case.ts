import { type CaseContext, defineCase } from '../../case.ts';
import { regularSegmentBytes } from '../../driver/topics/topic-settings.ts';
import { numberRange } from '../../testkit/cluster/number-range.ts';
import { fewVersions, versionAt } from '../../testkit/cluster/versions.ts';
import { readCommitted } from '../../testkit/producers/markers.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { endsOnceStable, TxnWriter } from '../../testkit/producers/writers.ts';
import { createInSeveralSegments } from '../../testkit/records/segments.ts';
import { lastOffset } from '../../wire/batch.ts';

/** A transaction that the case has written. */
interface Written {
  readonly producerId: bigint;
  readonly first: bigint;
  /** The offset of its marker. */
  readonly marker: bigint;
  readonly aborted: boolean;
}

/** Writes overlapping transactions of several producers over several segments, with random ends. */
async function write(context: CaseContext, topic: string): Promise<Written[]> {
  const { random } = context;
  const written: Written[] = [];
  const running = new Map<TxnWriter, bigint>();
  const all: TxnWriter[] = [];
  for (let i = 0; i < 4; i++) all.push(await TxnWriter.open(context, topic, `producer-${i}`));
  for (let step = 0; step < 60; step++) {
    const txn = all[random(all.length)]!;
    const first = running.get(txn);
    if (first === undefined || random(3) > 0) {
      const offset = await txn.add(1 + random(3), 60 + random(60));
      if (first === undefined) running.set(txn, offset);
      continue;
    }
    const aborted = random(3) > 0;
    const marker = (await txn.end(!aborted)).baseOffset;
    running.delete(txn);
    written.push({ producerId: txn.id, first, marker, aborted });
  }
  for (const [txn, first] of running) {
    const marker = (await txn.end(false)).baseOffset;
    written.push({ producerId: txn.id, first, marker, aborted: true });
  }
  return written;
}

const named = ({ producerId, first }: Written): string => `${producerId}@${first}`;

const largeValueBytes = 100_000;

/**
 * Aborts a transaction that is larger than a segment, and expects it in the list at its first record. Its
 * marker is in a later segment even if the broker does not allow small segments.
 */
async function expectLongTransactionListed(context: CaseContext, version: number): Promise<void> {
  const topic = context.topicName('large');
  await createInSeveralSegments(context, topic, regularSegmentBytes);
  const long = await TxnWriter.open(context, topic, 'long');
  const first = await long.add(1);
  for (let bytes = 0; bytes < regularSegmentBytes; bytes += largeValueBytes)
    await long.add(1, largeValueBytes);
  const marker = (await long.end(false)).baseOffset;
  await endsOnceStable(context, topic, marker + 1n, version);
  const { hides } = await readCommitted(context, topic, first, { version, partitionMaxBytes: 1 });
  const what = 'whether an aborted transaction of 1 MiB is listed at its first record';
  context.expect('MARK-007', hides(long.id, first), what, 'records').equals(true);
}

export default defineCase({
  id: 'markers/aborted-list',
  why: 'The broker returns aborted records, and consumers filter them out by the list.',
  checks: ['MARK-007', 'MARK-008', 'FET-027'],
  apis: transactionApis,
  axes: { version: fewVersions, maxBytes: [1, 500, 1_000_000] },
  minEvidence: { listed: 8, reads: 8, aborted: 5 },

  async run(context) {
    // Write overlapping transactions, and fetch with read_committed from every third offset. Each response
    // must list the aborted transactions whose records it contains, and none that was committed or ended
    // earlier.
    const { client, expect, axis, evidence, topicName } = context;
    const topic = topicName();
    await createInSeveralSegments(context, topic, 1_200);
    const written = await write(context, topic);
    evidence('aborted', written.filter(({ aborted }) => aborted).length);
    const version = versionAt(client, 'Fetch', axis.version);
    const { lastStableOffset: end } = await endsOnceStable(
      context,
      topic,
      written.at(-1)!.marker + 1n,
      version,
    );
    const connection = await client.connect(await client.leaderOf(topic));
    await context.eachExample(numberRange(0n, end, 3n), async (from) => {
      const read = await readCommitted(context, topic, from, {
        version,
        connection,
        partitionMaxBytes: Number(axis.maxBytes),
      });
      expect.undeclared('FET-004', read.batches.length, `batches at offset ${from}`).atLeast(1).orStop();
      const to = lastOffset(read.batches.at(-1)!);
      const data = read.batches.filter(
        (one) => !one.control && one.records.length > 0 && lastOffset(one) >= from,
      );
      const isInData = ({ producerId, first, marker }: Written): boolean =>
        data.some(
          (one) => one.producerId === producerId && one.baseOffset >= first && one.baseOffset < marker,
        );
      const required = written.filter((one) => one.aborted && isInData(one)).map(named);
      const missing = required.filter((one) => !read.aborted.includes(one));
      expect(
        'MARK-007',
        missing,
        `aborted transactions with records in ${from} to ${to} that are not listed`,
        'records',
      ).equals([]);
      const possible = written.filter(({ aborted, marker }) => aborted && marker >= from).map(named);
      const wrong = read.aborted.filter((one) => !possible.includes(one));
      expect(
        'MARK-008',
        wrong,
        `transactions listed at offset ${from} that were committed or ended before it`,
        'records',
      ).equals([]);
      // A broker that leaves out aborted records lists nothing.
      const leftOut = written.filter(
        (one) => one.aborted && one.marker > from && one.first <= to && !read.aborted.includes(named(one)),
      );
      evidence('listed', required.length + leftOut.length);
      evidence('reads');
    });
    const behind = await readCommitted(context, topic, end, { version });
    expect('MARK-008', behind.aborted, 'aborted transactions listed after the last record', 'records').equals(
      [],
    );

    const { first } = written.findLast(({ aborted }) => aborted) ?? { first: 0n };
    const { partition } = await client.fetch(topic, 0, first, { version, isolationLevel: 0 });
    expect('FET-027.2', partition.abortedTransactions, 'aborted transactions at level 0', 'detail').oneOf([
      null,
      [],
    ]);

    if (axis.maxBytes === 1) await expectLongTransactionListed(context, version);

    const open = await TxnWriter.open(context, topic, 'open');
    await open.add(1);
    const { aborted } = await readCommitted(context, topic, written.at(-1)!.marker, { version });
    const listed = aborted.filter((one) => one.startsWith(`${open.id}@`));
    expect('MARK-008', listed, 'open transactions that are listed', 'records').equals([]);
  },
});

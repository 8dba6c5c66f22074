import { defineCase } from '../../case.ts';
import type { NodeDisk } from '../../driver/subject/cluster.ts';
import { type AbortedEntry, abortedEntry, abortedEntryBytes } from '../../inspect/index-entries.ts';
import { createInSmallSegments, partitionFiles } from '../../testkit/files/partition-directory.ts';
import { markersApi, Txn, verificationOff } from '../../testkit/producers/markers.ts';
import { readEndOffset } from '../../testkit/records/appends.ts';

/** Base offset and entries of each .txnindex that is not empty. */
async function indexes(
  disk: NodeDisk,
  topic: string,
): Promise<{ base: bigint; end: bigint; entries: AbortedEntry[] }[]> {
  const names = await partitionFiles(disk, topic);
  const bases = names.filter((name) => name.endsWith('.log')).map((name) => BigInt(name.slice(0, 20)));
  const found = [];
  for (const [at, base] of bases.entries()) {
    const name = `${String(base).padStart(20, '0')}.txnindex`;
    if (!names.includes(name)) continue;
    const bytes = await disk.read(`${topic}-0/${name}`);
    const count = Math.ceil(bytes.length / abortedEntryBytes);
    const entries = Array.from({ length: count }, (_, entry) =>
      abortedEntry(bytes.subarray(entry * abortedEntryBytes)),
    );
    found.push({ base, end: bases[at + 1] ?? 1n << 62n, entries });
  }
  return found;
}

export default defineCase({
  id: 'markers/transaction-index',
  why: 'Fetch lists aborted transactions from this index. Without an entry, consumers would read aborted records.',
  checks: ['MARK-016'],
  needs: ['dataDir'],
  apis: markersApi,
  config: verificationOff,
  minEvidence: { entries: 4, segments: 2 },

  async run(context) {
    // Interleave the transactions of three producers over several segments, and read the .txnindex files.
    // Each aborted transaction must have one entry, in the segment of its marker. Commits, and markers that
    // end no transaction, have none.
    const { client, cluster, expect, evidence, topicName } = context;
    const topic = topicName();
    await createInSmallSegments(context, topic, 900);
    const [a, b, c] = [
      await Txn.init(context, topic),
      await Txn.init(context, topic),
      await Txn.init(context, topic),
    ];
    const expectedEntries: AbortedEntry[] = [];
    /**
     * Aborts, and notes the expected entry. `stable` is the first offset of the earliest transaction that
     * stays open.
     */
    const abort = async (txn: Txn, firstOffset: bigint, stable?: bigint): Promise<void> => {
      const lastOffset = await readEndOffset(client, topic);
      expect('MARK-016', await txn.end(false), 'error code of a marker').isError('NONE');
      const lastStableOffset = stable ?? lastOffset + 1n;
      expectedEntries.push({ version: 0, producerId: txn.id, firstOffset, lastOffset, lastStableOffset });
    };
    await c.add(1);
    await c.end(true);
    await c.end(false);
    for (let round = 0; round < 4; round++) {
      const firstOfA = await a.add(1, { valueBytes: 200 });
      const firstOfB = await b.add(1, { valueBytes: 200 });
      const firstOfC = await c.add(1, { valueBytes: 200 });
      await a.add(1, { valueBytes: 200 });
      await abort(b, firstOfB, firstOfA);
      await abort(a, firstOfA, firstOfC);
      await c.end(true);
      const last = await b.add(1, { valueBytes: 200 });
      await abort(b, last);
    }
    const found = await indexes(cluster.disk(cluster.nodes[0]!), topic);
    for (const { base, end, entries } of found) {
      const others = entries.filter(({ lastOffset }) => lastOffset < base || lastOffset >= end);
      expect('MARK-016', others, `entries of segment ${base} whose marker is in another segment`).equals([]);
      if (entries.length > 0) evidence('segments');
    }
    const entries = found.flatMap((one) => one.entries);
    expect('MARK-016', entries, 'entries of all transaction indexes').equals(expectedEntries);
    evidence('entries', entries.length);
  },
});

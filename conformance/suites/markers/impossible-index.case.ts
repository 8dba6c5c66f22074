import { defineCase } from '../../case.ts';
import { abortedEntry, abortedEntryBytes } from '../../inspect/index-entries.ts';
import { markersApi, readCommitted, Txn, verificationOff } from '../../testkit/producers/markers.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

const name = '00000000000000000000.txnindex';

export default defineCase({
  id: 'markers/impossible-index',
  why: 'Errors in a transaction index would not be noticed after the log is loaded.',
  checks: ['MARK-020'],
  needs: ['dataDir', 'restart'],
  apis: markersApi,
  config: verificationOff,
  destructive: true,
  sharesFaults: true,
  minEvidence: { damaged: 1 },

  async run(context) {
    // Abort five transactions, stop the broker, and replace its transaction index by one entry with an
    // impossible marker offset. The broker must rebuild the index from the log when it starts.
    const { client, cluster, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const [a, b] = [await Txn.init(context, topic), await Txn.init(context, topic)];
    for (let round = 0; round < 3; round++) {
      await a.add(1);
      await b.add(1);
      await b.end(round === 1);
      await a.end(false);
    }
    const before = await readCommitted(context, topic, 0n);
    expect('MARK-020', before.aborted.length, 'aborted transactions before', 'records').equals(5);
    await cluster.restart(cluster.nodes[0]!, 'clean', async (disk) => {
      const bytes = await disk.read(`${topic}-0/${name}`);
      const wrong = bytes.slice(0, abortedEntryBytes);
      // The offset of the marker follows the version (2 bytes), the producer id (8) and the first offset (8).
      new DataView(wrong.buffer).setBigInt64(18, -7n);
      expect('MARK-020', abortedEntry(wrong).lastOffset, 'the offset without a marker').equals(-7n);
      await disk.write(`${topic}-0/${name}`, wrong);
      evidence('damaged');
    });
    await untilServed(client, topic);
    const after = await readCommitted(context, topic, 0n);
    expect('MARK-020', after.aborted, 'aborted transactions after', 'records').equals(before.aborted);
    expect('MARK-020', after.offsets, 'offsets read', 'records').equals(before.offsets);
    const disk = cluster.disk(cluster.nodes[0]!);
    const bytes = await disk.read(`${topic}-0/${name}`);
    expect('MARK-020', bytes.length, 'bytes of the index').equals(5 * abortedEntryBytes);
  },
});

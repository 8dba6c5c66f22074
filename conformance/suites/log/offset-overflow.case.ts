import { defineCase } from '../../case.ts';
import { cleanShutdownFile, readSegments, replaceSegments } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, concat, contents, records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { expectEndOffset } from '../../testkit/records/log-contents.ts';

const span = 2n ** 31n;
/** The base offsets of the batches in the only segment; each batch has two records. */
const bases = [0n, 5n, span - 2n, span + 7n, span + 20n, 3n * span];

export default defineCase({
  id: 'log/offset-overflow',
  why: `Old brokers could create segments with too many offsets, and recovery has to keep their records.`,
  checks: ['RCV-024'],
  needs: ['dataDir', 'restart'],
  destructive: true,
  sharesFaults: true,
  minEvidence: { records: 12 },

  async run(context) {
    // Give a killed broker one segment whose offsets span more than the 2^31 that an index can hold. Recovery
    // must split it, and keep every record.
    const { client, cluster, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const now = await wallClock(client);
    await client.store(topic, 0, batch(records(1, now)));
    const all = bases.map((base) =>
      batch(records(2, now, `${base}-`), { baseOffset: base, partitionLeaderEpoch: 0 }),
    );
    await cluster.restart(cluster.nodes[0]!, 'kill', async (disk) => {
      await replaceSegments(disk, topic, concat(...all));
      const hasMarker = (await disk.list('.')).some(({ name }) => name === cleanShutdownFile);
      expect('RCV-024', hasMarker, 'the clean shutdown marker exists after a kill').equals(false);
    });
    await untilServed(client, topic);
    const segments = await readSegments(cluster.disk(cluster.nodes[0]!), topic);
    for (const { base, stream } of segments) {
      const last = stream.batches.at(-1);
      const spanned = last === undefined ? 0n : last.baseOffset + BigInt(last.lastOffsetDelta) - base;
      expect('RCV-024', spanned, `offsets from ${base} to the last of its segment`, 'offset').atMost(
        span - 1n,
      );
    }
    const found = contents(await client.fetchAll(topic, 0)).map(({ offset, value }) => [offset, value]);
    const wanted = bases.flatMap((base) => [0n, 1n].map((at) => [base + at, `${base}-${at}`]));
    expect('RCV-024', found, 'offsets and values in the log', 'records').equals(wanted);
    evidence('records', found.length);
    await expectEndOffset(context, 'RCV-024', topic, 3n * span + 2n);
  },
});

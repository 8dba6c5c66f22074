import { defineCase } from '../../case.ts';
import { numberRange } from '../../testkit/cluster/number-range.ts';
import {
  everyLegacyShape,
  joinPieces,
  plantSegments,
  recordsOfPieces,
} from '../../testkit/files/legacy-segments.ts';
import { expectAppended, readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch, contents, records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { joinBytes } from '../../wire/bytes.ts';

export default defineCase({
  id: 'legacy/old-segments',
  why: `A log can contain messages that are older than the broker, and new records are appended after them.`,
  checks: ['OLD-022', 'OLD-023'],
  needs: ['dataDir', 'restart'],
  axes: { how: ['clean', 'kill'] },
  destructive: true,
  sharesFaults: true,
  minEvidence: { records: 19, versions: 1, offsets: 19 },

  async run(context) {
    // Write a segment with 19 messages of formats 0 and 1 into the files of a stopped broker. It must serve
    // these bytes unchanged, and append a batch of format 2 behind them.
    const { client, cluster, expect, evidence, axis, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const now = await wallClock(client);
    const pieces = everyLegacyShape(now);
    const stored = joinPieces(pieces);
    await plantSegments(context, axis.how === 'clean' ? 'clean' : 'kill', new Map([[topic, stored]]));
    expect('OLD-022', await readEndOffset(client, topic), 'end of the log').equals(19n);
    const seen = contents(await client.fetchAll(topic, 0));
    expect('OLD-022', seen, 'the records').equals(recordsOfPieces(pieces));
    evidence('records', seen.length);
    const range = client.versions('Fetch')!;
    await context.eachExample(numberRange(Math.max(4, range.min), range.max + 1), async (version) => {
      const answer = await client.fetch(topic, 0, 0n, { version });
      expect('OLD-022', answer.records, `bytes from Fetch v${version}`).equals(stored);
      evidence('versions');
    });
    await context.eachExample(numberRange(0n, 19n), async (from) => {
      const { batches } = await client.fetch(topic, 0, from);
      const offsets = contents(batches).map(({ offset }) => offset);
      expect('OLD-022', offsets.includes(from), `a Fetch at ${from} returns that record`).equals(true);
      evidence('offsets');
    });
    const next = batch(records(2, now));
    await expectAppended(context, 'OLD-023', topic, next, { what: 'a batch after old messages' });
    await cluster.restart(cluster.nodes[0]!, axis.how === 'clean' ? 'kill' : 'clean');
    await untilServed(client, topic);
    const all = await client.fetchAll(topic, 0);
    expect('OLD-023', contents(all).slice(0, 19), 'the old records, after a restart').equals(
      recordsOfPieces(pieces),
    );
    const last = all.at(-1)!;
    expect(
      'OLD-023',
      { magic: last.magic, baseOffset: last.baseOffset, recordsCount: last.recordsCount },
      'the new batch',
    ).equals({ magic: 2, baseOffset: 19n, recordsCount: 2 });
    const file = await cluster.disk(cluster.nodes[0]!).read(`${topic}-0/00000000000000000000.log`);
    expect('OLD-023', file, 'the segment').equals(joinBytes([stored, last.bytes]));
  },
});

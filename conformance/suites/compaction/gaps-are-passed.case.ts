import { defineCase } from '../../case.ts';
import { numberRange } from '../../testkit/cluster/number-range.ts';
import { CompactedTopic, keyedRows } from '../../testkit/records/compacted-topic.ts';
import { continuesAt, offsetsInResponse } from '../../testkit/records/fetches.ts';
import { offsetAt } from '../../testkit/records/list-offsets.ts';
import { lastOffset } from '../../wire/batch.ts';

export default defineCase({
  id: 'compaction/gaps-are-passed',
  why: 'Offsets without records are normal in a compacted log, and a Fetch at one of them must succeed.',
  checks: ['CMP-009'],
  waitsFor: ['compaction'],
  axes: { version: { api: 'Fetch', from: 4 } },
  minEvidence: { gaps: 3, offsets: 60 },

  async run(context) {
    // Clean a log twice, so that it has gaps within batches and at the ends of segments. A Fetch at any
    // offset succeeds and skips no record, and a consumer reaches the log end.
    const { client, expect, axis, evidence, topicName } = context;
    const version = Number(axis.version);
    const log = await CompactedTopic.create(context, topicName());
    for (let at = 0; at < 8; at++) await log.send(keyedRows(12, at % 2 === 0 ? 12 - at : 2, at));
    // Two segments too large to be merged, whose last batches will be replaced.
    for (const at of [0, 1]) {
      await log.send(keyedRows(40, 40, at, `only${at}-`));
      await log.send(keyedRows(8, 4, at, `replaced${at}-`));
    }
    await log.closeSegment();
    await log.expectCleaned('CMP-009', 'remaining offsets after the first round');
    for (const at of [0, 1]) await log.send(keyedRows(4, 4, 'again', `replaced${at}-`));
    await log.closeSegment();
    const remaining = offsetsInResponse({ batches: await log.expectCleaned('CMP-009') });
    const connection = await client.connect(await client.leaderOf(log.topic));
    const start = await offsetAt(client, log.topic, 0, 'earliest');
    const end = BigInt(log.sent.length);
    // The highest version fetches at every offset, and each other version at every third.
    const stride = version === client.version('Fetch') ? 1n : 3n;
    await context.eachExample(numberRange(start + (BigInt(version) % stride), end, stride), async (from) => {
      const next = remaining.find((offset) => offset >= from) ?? end;
      const answer = await client.fetch(log.topic, 0, from, { version, connection });
      expect('CMP-009', answer.errorCode, `error code of a fetch at ${from}`).isError('NONE');
      expect('CMP-009', continuesAt(answer.batches[0], from), `first offset of a Fetch at ${from}`).holds(
        (offset: bigint) => offset >= from && offset <= next,
        `from ${from} to ${next}, the offset of the next record`,
      );
      if (next > from) evidence('gaps');
      evidence('offsets');
    });
    let reached = start;
    for (let step = 0; step < log.sent.length && reached < end; step++) {
      const { batches: read } = await client.fetch(log.topic, 0, reached, { version, connection });
      if (read.length > 0) reached = lastOffset(read.at(-1)!) + 1n;
    }
    expect('CMP-009', reached, 'offset that a consumer reaches by fetching after each batch').equals(end);
  },
});

import { defineCase } from '../../case.ts';
import { numberRange } from '../../testkit/cluster/number-range.ts';
import { fewVersions, versionAt } from '../../testkit/cluster/versions.ts';
import { type Content, contents } from '../../testkit/records/batches.ts';
import { continuesAt, fillPartition } from '../../testkit/records/fetches.ts';
import type { ParsedBatch } from '../../wire/parsed.ts';

/** The offset after the batch, or 0 without one. */
const after = (batch: ParsedBatch | undefined): bigint =>
  batch ? batch.baseOffset + BigInt(batch.lastOffsetDelta) + 1n : 0n;

export default defineCase({
  id: 'fetch/inside-a-batch',
  why: 'A consumer that resumes inside a batch must get the record at its offset, and skips those before it.',
  checks: ['FET-015', 'FET-016'],
  axes: { version: fewVersions },
  minEvidence: { starts: 10 },

  async run({ client, expect, axis, evidence, topicName, eachExample }) {
    const topic = topicName();
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 3, recordsEach: 5 });
    const options = { version: versionAt(client, 'Fetch', axis.version), maxWaitMs: 0 };
    // The broker decides how many batches a response contains; the rest is fetched again.
    const whole: ParsedBatch[] = [];
    while (after(whole.at(-1)) < 15n) {
      const from = after(whole.at(-1));
      const { batches } = await client.fetch(topic, 0, from, options);
      expect('FET-015', batches.length, 'batches fetched below the log end', 'records').atLeast(1).orStop();
      expect('FET-016', after(batches.at(-1)), `end of the batches in a Fetch at ${from}`)
        .atLeast(from + 1n)
        .orStop();
      whole.push(...batches);
    }
    await eachExample(numberRange(0n, 15n), async (offset) => {
      const [first] = (await client.fetch(topic, 0, offset, options)).batches;
      expect('FET-016', continuesAt(first, offset), `first offset of a Fetch at ${offset}`).equals(offset);
      if (!first) return;
      const isRead = (record: Content): boolean =>
        record.offset >= offset && record.offset >= first.baseOffset && record.offset < after(first);
      expect(
        'FET-015',
        contents([first]).filter(isRead),
        `records of the first batch from ${offset}`,
        'records',
      ).equals(contents(whole).filter(isRead));
      expect('FET-015', first.crcValid, `checksum in a Fetch at ${offset}`).equals(true);
      evidence('starts');
    });
    expect(
      'FET-015',
      whole.every((one) => one.crcValid),
      'all checksums are valid',
    ).equals(true);
  },
});

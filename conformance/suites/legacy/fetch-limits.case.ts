import { defineCase } from '../../case.ts';
import type { FetchResult } from '../../driver/client/client.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

/**
 * The bytes after the last complete message, and whether they begin a message that did not fit. A message
 * begins with 12 bytes: its offset and its size.
 */
function rest({ records: bytes, batches }: FetchResult): { length: number; tooLarge: boolean } {
  const from = batches.reduce((sum, one) => sum + one.bytes.length, 0);
  const length = bytes.length - from;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return { length, tooLarge: length < 12 || view.getInt32(from + 8) > length - 12 };
}

export default defineCase({
  id: 'legacy/fetch-limits',
  why: `The length of the response is sent before the conversion, and the unused rest must not look like a
    message.`,
  checks: ['OLD-019', 'OLD-020'],
  until: '4.0',
  axes: { version: { api: 'Fetch', to: 3 } },

  async run({ client, expect, axis, topicName, eachExample }) {
    // Fetch batches of format 2 with an old version and various limits. Each response must have valid
    // converted messages, followed by at most the beginning of one that does not fit.
    const topic = topicName();
    const version = Number(axis.version);
    await client.createTopic(topic);
    const now = await wallClock(client);
    // The converted records are smaller, because the old formats have no headers, so the response has free
    // space at its end.
    const headers = [{ key: 'left', value: 'behind'.repeat(20) }];
    const modern = records(50, now, 'some-value-').map((one) => ({ ...one, headers }));
    for (const codec of ['none', 'gzip', 'none'] as const)
      await client.store(topic, 0, batch(modern, { codec }));
    const stored = await client.fetchAll(topic, 0);
    const sizes = stored.map(({ bytes }) => bytes.length);
    const all = sizes.reduce((sum, size) => sum + size, 0);
    await eachExample(
      [sizes[0]!, sizes[0]! + 30, sizes[0]! + sizes[1]!, all - 1, all, 1 << 20],
      async (limit) => {
        const answer = await client.fetch(topic, 0, 0n, { version, partitionMaxBytes: limit });
        expect('OLD-019', answer.errorCode, `error code with a limit of ${limit}`).isError('NONE');
        const { tooLarge } = rest(answer);
        expect(
          'OLD-019',
          tooLarge,
          `the rest after the messages, with a limit of ${limit}, is an incomplete message`,
        ).equals(true);
        expect('OLD-020', answer.batches.length, `messages with a limit of ${limit}`).atLeast(1);
        const sound = answer.batches.every(({ crcValid, error }) => crcValid && error === undefined);
        expect('OLD-019', sound, `every message is valid, with a limit of ${limit}`).equals(true);
      },
    );
    const tight = await client.fetch(topic, 0, 0n, { version, partitionMaxBytes: 40 });
    if (version < 3)
      expect('OLD-020.2', tight.records.length, 'bytes with a limit of 40', 'detail').atMost(40);
    else expect('OLD-020', tight.batches.length, 'messages with a limit of 40').atLeast(1);
  },
});

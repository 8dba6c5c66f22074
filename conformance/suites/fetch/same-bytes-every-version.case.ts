import { defineCase } from '../../case.ts';
import { numberRange } from '../../testkit/cluster/number-range.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, codecs, contents, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'fetch/same-bytes-every-version',
  why: `The checksum protects records up to the consumer only if no version of the response rewrites them.`,
  checks: ['FET-015', 'VAL-014'],
  axes: { codec: codecs },
  minEvidence: { versions: 1 },

  async run({ client, expect, axis, evidence, topicName, eachExample }) {
    const topic = topicName();
    await client.createTopic(topic);
    const codec = String(axis.codec) as (typeof codecs)[number];
    await client.store(topic, 0, batch(records(20, await wallClock(client)), { codec }));
    const range = client.versions('Fetch')!;
    const newest = await client.fetch(topic, 0, 0n, { version: range.max, maxWaitMs: 0 });
    const oldest = codec === 'zstd' ? 10 : 4; // Clients below version 10 need not support zstd.
    await eachExample(numberRange(Math.max(range.min, oldest), range.max + 1), async (version) => {
      const result = await client.fetch(topic, 0, 0n, { version, maxWaitMs: 0 });
      expect('FET-015', contents(result.batches), `records in version ${version}`, 'records').equals(
        contents(newest.batches),
      );
      expect('VAL-014', result.records, `bytes in version ${version}`).equals(newest.records);
      expect('FET-015', result.batches[0]?.crcValid, `checksum in version ${version}`).equals(true);
      evidence('versions');
    });
  },
});

import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, type Codec, concat, contents, records } from '../../testkit/records/batches.ts';
import { encodeRecords } from '../../wire/build-batch.ts';
import { compress } from '../../wire/compression.ts';

const count = 40;
/** A skippable zstd frame of three bytes (RFC 8878). */
const skippable = Uint8Array.of(0x50, 0x2a, 0x4d, 0x18, 3, 0, 0, 0, 1, 2, 3);

export default defineCase({
  id: 'records/compressed-parts',
  why: 'A broker or consumer that stops at the first part of a compressed stream loses records without an error.',
  checks: ['BAT-014'],
  axes: { codec: ['gzip', 'snappy', 'zstd'] },
  minEvidence: { read: 2 * count },

  async run(context) {
    // Compress the two halves of the records separately, and join them in one batch. All records must be read
    // back, whether the broker keeps the bytes or decompresses them.
    const { client, expect, axis, evidence, topicName } = context;
    const codec = axis.codec as Codec;
    const now = await wallClock(client);
    const sent = records(count, now, 'some text to compress ');
    const plain = encodeRecords(sent, sent[0]!.timestamp!);
    const cut = plain.length >> 1; // Inside a record.
    const between = codec === 'zstd' ? [skippable] : [];
    const payload = concat(
      compress(codec, plain.slice(0, cut)),
      ...between,
      compress(codec, plain.slice(cut)),
    );

    await context.eachExample(['producer', 'uncompressed'], async (compressionType) => {
      const topic = topicName(compressionType);
      await client.createTopic(topic, { optionalConfigs: { 'compression.type': compressionType } });
      const on = `on a topic with compression.type=${compressionType}`;
      const result = await client.produce(topic, 0, batch(sent, { codec, payload }));
      expect('BAT-014.1', result.errorCode, `error code ${on}`).isError('NONE').orStop();

      const read = contents(await client.fetchAll(topic, 0, result.baseOffset)).map(({ value }) => value);
      expect('BAT-014.2', read, `values read ${on}`, 'records').equals(sent.map(({ value }) => value));
      evidence('read', read.length);
    });
  },
});

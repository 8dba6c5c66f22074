import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, type Codec, codecs, contents } from '../../testkit/records/batches.ts';
import type { RecordSpec } from '../../wire/batch.ts';

const sizes = [1, 100, 1_000];

export default defineCase({
  id: 'records/codecs',
  why: 'Consumers can read every codec that producers choose.',
  checks: ['BAT-008', 'VAL-023', 'VAL-025'],
  axes: { codec: codecs },
  minEvidence: { read: 1_101 },

  async run(context) {
    const { client, expect, axis, evidence, random, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { optionalConfigs: { 'compression.type': 'producer' } });
    const now = await wallClock(client);
    const noise = Array.from({ length: 8 }, () => Uint8Array.from({ length: 64 }, () => random(256)));
    await context.eachExample(sizes, async (size) => {
      const sent = Array.from({ length: size }, (_, i) => mixed(i, now, noise));
      const result = await client.produce(topic, 0, batch(sent, { codec: axis.codec as Codec }));
      expect('BAT-008.2', result.errorCode, `error code of ${size} records`).isError('NONE').orStop();

      const stored = await client.fetchAll(topic, 0, result.baseOffset);
      const used = stored.map(({ codec }) => codec);
      const others = used.filter((codec) => ![axis.codec, 'none', 'gzip'].includes(codec));
      expect('VAL-025', others, `other codecs of ${size} records than their own and gzip`, {
        field: 'records',
      }).equals([]);
      expect('VAL-023.2', used, `codec of the stored ${size} records`).equals([axis.codec]);
      const read = contents(stored);
      expect('BAT-008.2', read.length, 'records read', 'records').equals(size);
      const wrong = read.findIndex((one, i) => !isSame(one, sent[i]!));
      expect('BAT-008.2', wrong, `first of ${size} records that differs, −1 for none`, {
        field: 'records',
      }).equals(-1);
      evidence('read', read.length);
    });
  },
});

/** Records with null keys, null values, incompressible values and sometimes headers. */
function mixed(i: number, now: bigint, noise: readonly Uint8Array[]): RecordSpec {
  return {
    key: i % 7 === 3 ? null : `key-${i}`,
    value: i % 11 === 5 ? null : noise[i % noise.length]!,
    timestamp: now - BigInt(i % 50),
    headers: i % 5 === 2 ? [{ key: 'h', value: `${i}` }] : [],
  };
}

function isSame(read: ReturnType<typeof contents>[number], sent: RecordSpec): boolean {
  const value = sent.value instanceof Uint8Array ? String.fromCharCode(...sent.value) : sent.value;
  const sameHeader = read.headers[0]?.value === sent.headers?.[0]?.value;
  return read.key === sent.key && read.value === value && read.timestamp === sent.timestamp && sameHeader;
}

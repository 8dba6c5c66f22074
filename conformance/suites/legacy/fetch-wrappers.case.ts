import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents } from '../../testkit/records/batches.ts';
import {
  asFormat0,
  fetchAsOldConsumer,
  lastOffsetOf,
  lz4Checksum,
  lz4ChecksumAt,
  oldCodecs,
} from '../../testkit/records/legacy-messages.ts';
import { codecNames, decompressPartly } from '../../wire/compression.ts';
import { parseLegacyBatch } from '../../wire/legacy.ts';
import type { ParsedBatch } from '../../wire/parsed.ts';

const records = (count: number, now: bigint) =>
  Array.from({ length: count }, (_, at) => ({
    key: at % 3 === 0 ? null : 'k',
    value: `value-${at}-${'v'.repeat(30)}`,
    timestamp: now - BigInt((at * 7) % 11),
  }));

/** The value of a message of format 0 or 1 that has no key. */
function frameOf({ bytes, magic }: ParsedBatch): Uint8Array {
  return bytes.subarray((magic === 0 ? 18 : 26) + 8);
}

/** The offsets inside a wrapper, which are absolute in format 0 and relative in format 1. */
function innerOffsets(wrapper: ParsedBatch): bigint[] {
  const codec = codecNames[wrapper.attributes & 7]!;
  const unpacked = decompressPartly(codec, frameOf(wrapper), { legacyLz4: wrapper.magic === 0 });
  const inside = unpacked.bytes;
  const view = new DataView(inside.buffer, inside.byteOffset, inside.byteLength);
  const offsets: bigint[] = [];
  for (let at = 0; at < inside.length; at += 12 + view.getInt32(at + 8)) offsets.push(view.getBigInt64(at));
  return offsets;
}

export default defineCase({
  id: 'legacy/fetch-wrappers',
  why: 'Old clients compute offsets from the wrapper and verify the checksum as their library does.',
  checks: ['OLD-015'],
  until: '4.0',
  axes: { version: { api: 'Fetch', to: 3 }, codec: oldCodecs },

  async run(context) {
    // Fetch compressed batches of 1, 5 and 60 records with an old version. Each must become one wrapper: a
    // message whose value is the compressed messages, and whose offset is that of the last one.
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    const version = Number(axis.version);
    const codec = axis.codec as (typeof oldCodecs)[number];
    await client.createTopic(topic);
    const now = await wallClock(client);
    for (const count of [1, 5, 60]) await client.store(topic, 0, batch(records(count, now), { codec }));
    const stored = contents(await client.fetchAll(topic, 0));
    const { seen, batches } = await fetchAsOldConsumer(context, topic, version);
    const format = version < 2 ? 0 : 1;
    expect(
      'OLD-015.1',
      batches.map(({ codec: found }) => found),
      'codecs',
    ).equals([codec, codec, codec]);
    expect('OLD-015.1', batches.map(lastOffsetOf), 'offsets of the wrappers', 'offset').equals([0n, 5n, 65n]);
    expect('OLD-015.1', seen, 'records for an old consumer').equals(
      format === 0 ? asFormat0(stored) : stored,
    );
    for (const [number, base] of [0n, 1n, 6n].entries()) {
      const wrapper = batches[number]!;
      const expected = wrapper.records.map((_, at) => (format === 0 ? base : 0n) + BigInt(at));
      expect('OLD-015.2', innerOffsets(wrapper), `offsets inside wrapper ${number}`, 'offset').equals(
        expected,
      );
      expect(
        'OLD-015.1',
        parseLegacyBatch(wrapper.bytes, 0).crcValid,
        `checksum of wrapper ${number}`,
      ).equals(true);
      if (codec === 'lz4') {
        const frame = frameOf(wrapper);
        const checksum = frame[lz4ChecksumAt(frame)];
        expect('OLD-015.3', checksum, 'checksum of the frame header').equals(
          lz4Checksum(frame, format === 0),
        );
      }
    }
    const inside = await client.fetch(topic, 0, 30n, { version });
    expect(
      'OLD-015.1',
      inside.batches[0] && lastOffsetOf(inside.batches[0]),
      'wrapper around offset 30',
    ).equals(65n);
  },
});

import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { contents } from '../../testkit/records/batches.ts';
import {
  type Format,
  oldCodecs,
  recordsOfMessages,
  threeMessages,
  wrapMessages,
} from '../../testkit/records/legacy-messages.ts';

export default defineCase({
  id: 'legacy/produce-wrappers',
  why: `Compressed old messages are decompressed, validated and compressed again, including the LZ4 frames with
    the historical wrong checksum.`,
  checks: ['OLD-003', 'OLD-031'],
  until: '4.0',
  axes: { version: { api: 'Produce', to: 2 }, format: [0, 1], codec: oldCodecs },

  async run({ client, expect, axis, topicName, eachRequiredExample }) {
    // A wrapper is a message of format 0 or 1 whose value is a compressed message set. Each must be stored as
    // one batch of format 2 with the same codec and records.
    const topic = topicName();
    const format = axis.format as Format;
    const codec = axis.codec as (typeof oldCodecs)[number];
    await client.createTopic(topic);
    const set = threeMessages(await wallClock(client));
    const many = Array.from({ length: 40 }, (_, at) => ({
      ...set[at % 3]!,
      value: `${'v'.repeat(50)}${at}`,
    }));
    const sent = [
      { set, bytes: wrapMessages(format, codec, set) },
      { set: many, bytes: wrapMessages(format, codec, many) },
      { set, bytes: wrapMessages(format, codec, set, { rightChecksum: true }) },
    ];
    let end = 0n;
    await eachRequiredExample(sent, async ({ set: records, bytes }) => {
      const result = await client.produce(topic, 0, bytes, { version: Number(axis.version) });
      expect('OLD-003.1', result.errorCode, 'error code of a wrapper').isError('NONE');
      expect('OLD-003.1', result.baseOffset, 'base offset of a wrapper').equals(end);
      end += BigInt(records.length);
    });
    const batches = await client.fetchAll(topic, 0);
    const shapes = batches.map((one) => [one.magic, one.codec, one.recordsCount]);
    expect('OLD-031', shapes, 'format, codec and size of each batch').equals(
      sent.map(({ set: records }) => [2, codec, records.length]),
    );
    const expected = recordsOfMessages(
      format,
      sent.flatMap(({ set: records }) => records),
    );
    expect('OLD-003.1', contents(batches), 'stored records').equals(expected);
  },
});

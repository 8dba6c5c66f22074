import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { expectRefused, wallClock } from '../../testkit/records/appends.ts';
import {
  encodeMessage,
  type Format,
  messageSet,
  threeMessages,
  wrapBytes,
  wrapMessages,
} from '../../testkit/records/legacy-messages.ts';
import { joinBytes } from '../../wire/bytes.ts';

export default defineCase({
  id: 'legacy/checksums',
  why: 'Conversion computes new checksums, after which damage could no longer be detected.',
  checks: ['OLD-005', 'OLD-032'],
  until: '4.0',
  axes: { version: { api: 'Produce', to: 2 }, format: [0, 1] },
  minEvidence: { refused: 4 },

  async run(context) {
    // Send messages of the old formats with a wrong CRC: alone, in a set, and on or inside a wrapper, which
    // is the message that holds a compressed set. Each request must be refused.
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    const format = axis.format as Format;
    await client.createTopic(topic);
    const set = threeMessages(await wallClock(client));
    const bad = encodeMessage(format, { ...set[0], crc: 0x1234_5678 });
    const wrong: readonly [string, Uint8Array][] = [
      ['one message', bad],
      ['the last of a set', joinBytes([messageSet(format, set), bad])],
      ['a wrapper', wrapMessages(format, 'gzip', set, { crc: 1 })],
      [
        'a message in a wrapper',
        wrapBytes(format, 'gzip', joinBytes([encodeMessage(format, set[0]!), bad]), { offset: 1n }),
      ],
    ];
    await context.eachExample(wrong, async ([what, bytes]) => {
      const attempt = { what: `a wrong checksum in ${what}`, version: Number(axis.version) };
      const { errorCode } = await expectRefused(context, 'OLD-005', topic, bytes, attempt);
      if (errorCode !== NONE)
        expect('OLD-032', errorCode, `error code for ${attempt.what}`).isError('CORRUPT_MESSAGE');
    });
    await client.expectAlive();
  },
});

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { expectAppended, expectRefused, wallClock } from '../../testkit/records/appends.ts';
import { concat, contents } from '../../testkit/records/batches.ts';
import {
  encodeMessage,
  type Format,
  type Message,
  messageSet,
  recordsOfMessages,
  threeMessages,
  wrapBytes,
  wrapMessages,
} from '../../testkit/records/legacy-messages.ts';
import { crc32 } from '../../wire/crc32c.ts';

/** The first `length` bytes of the message, with a size and a checksum that fit them. */
function shortened(bytes: Uint8Array, length: number): Uint8Array {
  const cut = bytes.slice(0, length);
  const view = new DataView(cut.buffer);
  view.setInt32(8, length - 12);
  view.setUint32(12, crc32(cut.subarray(16)));
  return cut;
}

function malformed(format: Format, timestamp: bigint): Record<string, Uint8Array> {
  const whole = encodeMessage(format, { key: 'long key', value: 'v', timestamp });
  const empty = encodeMessage(format, { timestamp });
  return {
    'a value without its last byte': shortened(whole, whole.length - 1),
    'a value without the last byte of its length': shortened(whole, whole.length - 2),
    'a key without its last byte': shortened(whole, whole.length - 6),
    'one byte less than the shortest message': shortened(empty, empty.length - 1),
  };
}

/** Lengths at their limits, and records without a time among others. */
const edges = (timestamp: bigint): Message[] => [
  { key: null, value: null, timestamp },
  { key: '', value: '', timestamp: -1n },
  { key: 'k', value: null, timestamp: timestamp - 1n },
  { key: null, value: 'v'.repeat(300), timestamp: timestamp + 1n },
];

export default defineCase({
  id: 'legacy/malformed-messages',
  why: 'A checksum shows that a message arrived as it was sent, and not that its lengths are right.',
  checks: ['OLD-030', 'OLD-001'],
  since: '3.9',
  until: '4.0',
  axes: { format: [0, 1] },

  async run(context) {
    // Messages whose key or value does not fit their size must be refused despite a valid checksum, both
    // plain and inside a compressed wrapper message. Valid messages of extreme lengths must be stored.
    const { client, expect, axis, topicName } = context;
    const [format, version] = [axis.format as Format, 2];
    const topic = topicName();
    await client.createTopic(topic);
    const now = await wallClock(client);
    const sound = messageSet(format, threeMessages(now));
    const refuse = async (what: string, bytes: Uint8Array) =>
      await expectRefused(context, 'OLD-030', topic, bytes, { what, version });
    await context.eachExample(Object.entries(malformed(format, now)), async ([what, bytes]) => {
      await refuse(`${what} behind other messages`, concat(sound, bytes));
      await refuse(`${what} in a wrapper`, wrapBytes(format, 'gzip', concat(sound, bytes), { offset: 3n }));
    });
    const tooSmall = shortened(encodeMessage(format, {}), 25);
    await refuse('a size of 13 behind other messages', concat(sound, tooSmall));
    await refuse(
      'a size of 13 in a wrapper',
      wrapBytes(format, 'gzip', concat(sound, tooSmall), { offset: 3n }),
    );
    await context.eachExample([1, 2, 3], async (attributes) => {
      await refuse(
        `a wrapper of codec ${attributes} with three bytes`,
        encodeMessage(format, { attributes, value: 'abc', timestamp: now }),
      );
    });
    if (format === 1)
      await refuse(
        'a wrapper before its last message',
        wrapMessages(1, 'gzip', threeMessages(now), { offset: 1n }),
      );

    const shortest = edges(now).slice(0, 1);
    await context.eachRequiredExample(
      [
        ['the shortest message', shortest, messageSet(format, shortest)],
        ['a wrapper of one message', shortest, wrapMessages(format, 'gzip', shortest)],
        ['messages at the limits', edges(now), messageSet(format, edges(now))],
        ['a wrapper of messages at the limits', edges(now), wrapMessages(format, 'lz4', edges(now))],
      ] as const,
      async ([what, specs, bytes]) => {
        const { errorCode, baseOffset } = await expectAppended(context, 'OLD-001', topic, bytes, {
          what,
          version,
        });
        if (errorCode !== NONE) return;
        const batches = await client.fetchAll(topic, 0, baseOffset);
        expect('OLD-001', contents(batches), `records of ${what}`).equals(
          recordsOfMessages(format, specs, baseOffset),
        );
      },
    );
    await client.expectAlive();
  },
});

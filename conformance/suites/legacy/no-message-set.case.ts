import { defineCase } from '../../case.ts';
import { expectRefused, wallClock } from '../../testkit/records/appends.ts';
import {
  encodeMessage,
  messageSet,
  threeMessages,
  wrapBytes,
  wrapMessages,
} from '../../testkit/records/legacy-messages.ts';
import { joinBytes } from '../../wire/bytes.ts';

export default defineCase({
  id: 'legacy/no-message-set',
  why: 'Offsets are computed from the one wrapper, so ambiguous sets are rejected.',
  checks: ['OLD-006', 'OLD-007'],
  until: '4.0',
  axes: { version: { api: 'Produce', to: 2 } },
  minEvidence: { refused: 12 },

  async run(context) {
    // A wrapper is a message of format 0 or 1 whose value is a compressed message set. Empty or nested
    // wrappers, a wrapper beside other messages, mixed formats and unknown codecs must be refused.
    const { client, axis, topicName } = context;
    const topic = topicName();
    const version = Number(axis.version);
    await client.createTopic(topic);
    const set = threeMessages(await wallClock(client));
    for (const format of [0, 1] as const) {
      const nested = wrapBytes(format, 'gzip', wrapMessages(format, 'gzip', set), { offset: 2n });
      const wrong: readonly [string, Uint8Array][] = [
        [
          'a wrapper without a value',
          encodeMessage(format, { attributes: 1, key: null, value: null, timestamp: 1n }),
        ],
        ['a wrapper around nothing', wrapBytes(format, 'gzip', new Uint8Array(0))],
        ['a wrapper around a wrapper', nested],
        [
          'a wrapper behind a message',
          joinBytes([encodeMessage(format, set[0]!), wrapMessages(format, 'gzip', set)]),
        ],
        ['two wrappers', joinBytes([wrapMessages(format, 'gzip', set), wrapMessages(format, 'gzip', set)])],
        ['two formats', joinBytes([messageSet(format, set), messageSet(format === 0 ? 1 : 0, set)])],
        [
          'two formats in a wrapper',
          wrapBytes(format, 'gzip', messageSet(format === 0 ? 1 : 0, set), { offset: 2n }),
        ],
      ];
      await context.eachExample(wrong, async ([what, bytes]) => {
        await expectRefused(context, 'OLD-006', topic, bytes, { what: `${what}, format ${format}`, version });
      });
      const zstd = wrapMessages(format, 'zstd', set);
      await expectRefused(context, 'OLD-007', topic, zstd, { what: `zstd in format ${format}`, version });
      const unknown = encodeMessage(format, { attributes: 6, value: 'x', timestamp: 1n });
      await expectRefused(context, 'OLD-007', topic, unknown, {
        what: `codec 6 in format ${format}`,
        version,
      });
    }
    await client.expectAlive();
  },
});

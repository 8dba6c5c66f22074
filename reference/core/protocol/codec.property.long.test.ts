/**
 * Property: what was encoded decodes to the same value, takes the size that was counted, and every shorter
 *           piece of it is malformed. What was decoded can be encoded.
 * Method:   random values of every message and every version; the schemas are the only list of what there is.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { messageNames } from '../../../spec/protocol/messages.ts';
import { aMessage } from './arbitraries.ts';
import { MalformedMessage, type MessageCodec, messageCodec } from './codec.ts';
import { planMessage, type TypePlan } from './schema.ts';
import type { Struct } from './tags.ts';

const HIGHEST_VERSION = 30;

test('encodes and decodes every message in every version', async () => {
  let pairs = 0;
  for (const name of messageNames) {
    for (let version = 0; version < HIGHEST_VERSION; version++) {
      const plan = planMessage(name, version);
      if (plan === undefined) continue;
      pairs++;
      const message = messageCodec(name, version)!;
      const property = fc.property(aMessage(plan), fc.nat(), (value, cut) => {
        const bytes = message.encode(value);
        expect(message.size(value)).toBe(bytes.length);
        const decoded = message.decode(bytes);
        expect(decoded.end).toBe(bytes.length);
        expect(decoded.value).toEqual(value);
        if (bytes.length === 0) return;
        const piece = bytes.subarray(0, cut % bytes.length);
        expect(() => message.decode(piece)).toThrow(MalformedMessage);
      });
      await fc.assert(property, { numRuns: 6 });
    }
  }
  expect(pairs).toBe(861);
});

/** Read as characters of three bytes each, 10,922 invalid bytes fit a string, and 10,923 do not. */
const MARKS = [10_922, 10_923].map((length) => '~'.repeat(length));

/** The value with a mark in place of its strings. */
function marked(value: unknown, type: TypePlan, mark: string): unknown {
  if (value === null) return null;
  if (type.kind === 'scalar') return type.scalar === 'string' ? mark : value;
  if (type.kind === 'array')
    return (value as unknown[]).slice(0, 1).map((one) => marked(one, type.element, mark));
  const present = type.struct.fields.filter(({ place }) => place !== 'absent');
  return Object.fromEntries(
    present.map((field) => [field.name, marked((value as Struct)[field.name], field.type, mark)]),
  );
}

test('encodes whatever it has decoded, also from damaged bytes', async () => {
  const counts = { accepted: 0, refused: 0 };
  const check = (message: MessageCodec<unknown>, bytes: Uint8Array): void => {
    let value: never;
    try {
      value = message.decode(bytes).value as never;
    } catch (error) {
      expect(error).toBeInstanceOf(MalformedMessage);
      counts.refused++;
      return;
    }
    const again = message.encode(value);
    expect(message.decode(again).end).toBe(again.length);
    counts.accepted++;
  };
  for (const name of messageNames) {
    for (let version = 0; version < HIGHEST_VERSION; version++) {
      const struct = planMessage(name, version);
      if (struct === undefined) continue;
      const message = messageCodec(name, version)!;
      const damage = fc.array(fc.tuple(fc.nat(), fc.constantFrom(0, 1, 2, 0x80, 0xff)), { maxLength: 3 });
      const property = fc.property(aMessage(struct), damage, (value, changes) => {
        const bytes = message.encode(value);
        for (const [at, byte] of changes) bytes[at % bytes.length] = byte;
        check(message, bytes);
        for (const mark of MARKS) {
          const long = Buffer.from(message.encode(marked(value, { kind: 'struct', struct }, mark) as never));
          const at = long.indexOf(mark);
          if (at >= 0) check(message, long.fill(0xff, at, at + mark.length));
        }
      });
      await fc.assert(property, { numRuns: 1 });
    }
  }
  expect(Math.min(counts.accepted, counts.refused)).toBeGreaterThan(300);
});

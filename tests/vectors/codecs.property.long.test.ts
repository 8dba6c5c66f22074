/**
 * Tests with random values that the codecs of the runner and of the reference broker, which share only the
 * schemas, encode and decode every message and version in the same way.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { draftArbitrary } from '../../conformance/properties/arbitraries/messages.ts';
import { decodeMessage, encodeMessage } from '../../conformance/wire/codec.ts';
import { type Field, type Message, messageOf, versionsOf } from '../../conformance/wire/schema.ts';
import { sameBytes, sameValue, type Tree, type Value } from '../../conformance/wire/tree.ts';
import { uuidBytes } from '../../conformance/wire/uuid.ts';
import { int64, messageCodec } from '../../reference/core/protocol/codec.ts';
import { messageNames } from '../../spec/protocol/messages.ts';

const runsPerVersion = 8;

/**
 * Converts a tree of the runner to the form of the reference broker: uuids as hex, safe int64 values as
 * numbers, tagged fields with `bytes`.
 */
function inReferenceWords(fields: readonly Field[], tree: Tree): object {
  const rows = Object.entries(tree).map(([key, value]) => {
    const field = fields.find((each) => each.key === key);
    if (field === undefined) {
      const tags = value as unknown as { tag: number; data: Uint8Array }[];
      return [
        key,
        tags.map(({ tag, data }) => ({ tag, bytes: data })).sort((one, other) => one.tag - other.tag),
      ];
    }
    const convert = (each: Value): unknown => oneInReferenceWords(field, each);
    return [key, Array.isArray(value) ? value.map((each) => convert(each as Value)) : convert(value)];
  });
  return Object.fromEntries(rows);
}

function oneInReferenceWords(field: Field, value: Value): unknown {
  if (value === null) return null;
  if (field.fields !== undefined) return inReferenceWords(field.fields, value as Tree);
  if (field.type === 'uuid') return Buffer.from(uuidBytes(value as string) ?? []).toString('hex');
  return typeof value === 'bigint' ? int64(value) : value;
}

function expectAgreement(message: Message, version: number, tree: Tree): void {
  const reference = messageCodec(message.name, version);
  if (reference === undefined) throw new TypeError(`the reference has no ${message.name} v${version}`);
  const written = encodeMessage(message.name, version, tree);
  const read = reference.decode(written);
  expect(read.end).toBe(written.length);
  expect(sameBytes(reference.encode(read.value as never), written), 'what was read is written again').toBe(
    true,
  );
  const own = reference.encode(inReferenceWords(message.fields, tree) as never);
  expect(sameBytes(own, written), 'the same values give the same bytes').toBe(true);
  const decoded = decodeMessage(message.name, version, own);
  const again = encodeMessage(message.name, version, decoded.value, { unknownTags: decoded.unknownTags });
  expect(decoded.end).toBe(own.length);
  expect(sameBytes(again, written), 'the runner reads it back').toBe(true);
  const first = decodeMessage(message.name, version, written);
  expect(sameValue(first.value, decoded.value)).toBe(true);
}

test('both codecs agree on every message and version', async () => {
  let pairs = 0;
  for (const name of messageNames) {
    const message = messageOf(name);
    for (const version of versionsOf(message.validVersions)) {
      const tree = draftArbitrary(message, version);
      const label = fc.constant(`${name} v${version}`); // Printed with a counterexample.
      const property = fc.property(label, tree, (_, value) => expectAgreement(message, version, value));
      await fc.assert(property, { numRuns: runsPerVersion });
      pairs += 1;
    }
  }
  expect(pairs).toBe(861);
});

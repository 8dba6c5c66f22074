/** Generates messages from the schemas of spec/protocol, in the form of the runner's codec. */
import * as fc from 'fast-check';
import type { FieldVersions } from '../../../spec/protocol/generated/message-types.ts';
import { defaultOf, type Field, type Message } from '../../wire/schema.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { knownMessage, type MessageName, type MessageValue } from '../../wire/typed-codec.ts';
import { uuidText } from '../../wire/uuid.ts';

/** The fields of a table of `FieldVersions` that the version has. */
type FieldsIn<Table, Version> = {
  [Key in keyof Table]: Table[Key] extends [infer Versions, ...unknown[]]
    ? [Version] extends [Versions]
      ? Key
      : never
    : never;
}[keyof Table];

/** A part of a message in which the fields of this version are no longer optional. */
type InVersion<Part, Table, Version> = Part extends readonly (infer Item)[]
  ? readonly InVersion<Item, Table, Version>[]
  : Part extends object
    ? Omit<Part, FieldsIn<Table, Version>> & {
        readonly [Key in FieldsIn<Table, Version> & keyof Part]: Table[Key] extends [unknown, infer Inner]
          ? InVersion<Exclude<Part[Key], undefined>, Inner, Version>
          : Exclude<Part[Key], undefined>;
      }
    : Part;

/**
 * Generates values of a message with every field of the version, over the whole range of each type. They can
 * be encoded, but need not make sense to a broker.
 *
 * @example
 * ```ts
 * import { messageArbitrary } from 'kafka-tck/properties';
 * await fc.assert(fc.property(messageArbitrary('FetchRequest', 12), (request) => {
 *   expect(myCodec.encodeFetch(12, request)).toEqual(encode('FetchRequest', 12, request));
 * }));
 * ```
 */
export function messageArbitrary<Name extends MessageName, Version extends number = number>(
  message: Name,
  version: Version,
): fc.Arbitrary<
  number extends Version
    ? MessageValue<Name>
    : InVersion<MessageValue<Name>, FieldVersions[Name], Version> & MessageValue<Name>
> {
  const { fields } = knownMessage(message, version ?? Number.NaN);
  return aStruct(fields, { version, isDraft: false, hasUnknownTags: false }, 0) as fc.Arbitrary<never>;
}

/**
 * Generates a message like `messageArbitrary`, but omits some fields, which an encoder must fill in, and adds
 * unknown tagged fields.
 */
export const draftArbitrary = ({ fields, isFlexible }: Message, version: number): fc.Arbitrary<Tree> =>
  aStruct(fields, { version, isDraft: true, hasUnknownTags: isFlexible(version) }, 0);

interface Form {
  readonly version: number;
  readonly isDraft: boolean;
  readonly hasUnknownTags: boolean;
}

const someTags = fc.uniqueArray(
  fc.record({ tag: fc.integer({ min: 5_000, max: 2 ** 31 - 1 }), data: fc.uint8Array({ maxLength: 9 }) }),
  { minLength: 1, maxLength: 2, selector: ({ tag }) => tag },
);

/** Generates a struct with these fields. */
function aStruct(fields: readonly Field[], form: Form, depth: number): fc.Arbitrary<Tree> {
  const { version } = form;
  const present = fields.filter((field) => field.inVersion(version));
  const model = Object.fromEntries(present.map((field) => [field.key, aField(field, form, depth)]));
  const hasNoDefault = (field: Field): boolean =>
    defaultOf(field, version) === null && !field.isNullable(version);
  const requiredKeys = present.filter((field) => !form.isDraft || hasNoDefault(field)).map(({ key }) => key);
  const struct = fc.record(model, { requiredKeys, noNullPrototype: true }) as fc.Arbitrary<Tree>;
  if (!form.hasUnknownTags) return struct;
  const tagged = fc
    .tuple(struct, someTags)
    .map(([tree, tags]): Tree => ({ ...tree, unknownTags: tags as unknown as Value }));
  return fc.oneof({ weight: 4, arbitrary: struct }, { weight: 1, arbitrary: tagged });
}

/** Generates a value of one field, which may be a list, null or its default. */
function aField(field: Field, form: Form, depth: number): fc.Arbitrary<Value> {
  const one = field.fields === undefined ? aScalar(field.type) : aStruct(field.fields, form, depth + 1);
  const value: fc.Arbitrary<Value> = field.isArray ? fc.array(one, { maxLength: depth === 0 ? 3 : 2 }) : one;
  const sent = field.isNullable(form.version) ? fc.option(value, { nil: null }) : value;
  // A tagged field with its default is not sent.
  return field.isTagged(form.version) ? fc.oneof(fc.constant(defaultOf(field, form.version)), sent) : sent;
}

const integers: Readonly<Record<string, readonly [number, number]>> = {
  int8: [-0x80, 0x7f],
  int16: [-0x8000, 0x7fff],
  uint16: [0, 0xffff],
  int32: [-0x8000_0000, 0x7fff_ffff],
  uint32: [0, 0xffff_ffff],
};

const text = fc.oneof(
  { withCrossShrink: true },
  fc.string({ unit: 'grapheme', maxLength: 12 }),
  fc.constantFrom('', '日本', 'a'.repeat(300)),
);

/** Generates a value of a primitive type. */
function aScalar(type: string): fc.Arbitrary<Value> {
  const bounds = integers[type];
  if (bounds !== undefined) return fc.integer({ min: bounds[0], max: bounds[1] });
  switch (type) {
    case 'bool':
      return fc.boolean();
    case 'int64':
      return fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n });
    case 'float64':
      return fc.double({ noNaN: true }); // NaN has several bit patterns.
    case 'uuid':
      return fc.uint8Array({ minLength: 16, maxLength: 16 }).map(uuidText);
    case 'string':
      return text;
    default:
      return fc.uint8Array({ maxLength: 40 });
  }
}

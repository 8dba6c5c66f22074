/**
 * Generates the schema of the values of each message and version, from spec/protocol/messages.
 *
 * Shape   `$defs/FetchRequest.v12`. The root demands nothing, so that a validator compiles only the messages
 *         that it is asked for.
 */
import {
  anyOf,
  bytes,
  flag,
  int64,
  list,
  oneOf,
  orNull,
  type Shape,
  text,
  uuid,
  whole,
} from '../../conformance/driver/library/shapes.ts';
import { type Field, messageOf, versionsOf } from '../../conformance/wire/schema.ts';
import { messageJson } from '../../spec/protocol/generated/messages.ts';
import {
  fields,
  having,
  hex,
  matching,
  reference,
  type Schema,
  type Shapes,
  schemaFile,
  when,
} from './schema-file.ts';

const defined = (name: string): Shape<unknown> => reference(`#/$defs/${name}`);

const numbers: Shapes = {
  int8: whole(-128, 127),
  int16: whole(-32_768, 32_767),
  uint16: whole(0, 65_535),
  int32: whole(),
  uint32: matching('^(0|[1-9][0-9]{0,9})$'),
  float64: anyOf({ schema: { type: 'number' } }, oneOf('NaN', 'Infinity', '-Infinity')),
};

const others: Shapes = { bool: flag, string: text, int64, uuid, bytes, records: bytes };
const unknownTags = list(fields({ tag: whole(0), hex }));

/**
 * The definitions of the file. Equal structs are defined once, which keeps the file small and quick to
 * compile.
 */
class Definitions {
  readonly all: Record<string, Shape<unknown>> = { ...numbers, unknownTags };
  readonly #names = new Map<string, string>();

  /** Returns the name of this struct: the given one, or that of an equal one before it. */
  share(name: string, struct: Shape<unknown>): string {
    const key = JSON.stringify(struct);
    if (!this.#names.has(key)) {
      this.#names.set(key, name);
      this.all[name] = struct;
    }
    return this.#names.get(key)!;
  }

  /** Defines a choice among definitions. */
  choose(name: string, demanded: Schema, allOf: readonly Schema[]): Schema {
    this.all[name] = { schema: { type: 'object', ...demanded, allOf } };
    return defined(name).schema;
  }
}

interface Version {
  readonly version: number;
  readonly isFlexible: boolean;
  readonly definitions: Definitions;
}

function fieldShape(name: string, field: Field, of: Version): Shape<unknown> {
  const one = field.fields
    ? defined(defineStruct(`${name}.${field.key}`, field.fields, of))
    : (others[field.type] ?? defined(field.type));
  const all = field.isArray ? list(one) : one;
  return field.isNullable(of.version) ? orNull(all) : all;
}

/** A tagged field is missing where it has its default. Returns the name of the definition. */
function defineStruct(name: string, all: readonly Field[], of: Version): string {
  const present = all.filter((field) => field.inVersion(of.version));
  const shapes = (isTagged: boolean): Shapes =>
    Object.fromEntries(
      present
        .filter((field) => field.isTagged(of.version) === isTagged)
        .map((field) => [field.key, fieldShape(name, field, of)]),
    );
  const tagged = of.isFlexible ? { ...shapes(true), unknownTags: defined('unknownTags') } : {};
  return of.definitions.share(name, fields(shapes(false), tagged));
}

/** Defines each version of the message, and the choice among them. */
function defineMessage(name: string, definitions: Definitions): Schema {
  const message = messageOf(name);
  const versions = versionsOf(message.validVersions);
  const byStruct = new Map<string, number[]>();
  for (const version of versions) {
    const own = `${name}.v${version}`;
    const struct = defineStruct(own, message.fields, {
      version,
      isFlexible: message.isFlexible(version),
      definitions,
    });
    definitions.all[own] ??= defined(struct);
    byStruct.set(struct, [...(byStruct.get(struct) ?? []), version]);
  }
  const choices = [...byStruct].map(([struct, version]) =>
    when({ version }, having({ value: defined(struct) })),
  );
  return definitions.choose(name, having({ version: oneOf(...versions) }), choices);
}

export function messageValueSchema(): [path: string, text: string] {
  const definitions = new Definitions();
  const names = Object.keys(messageJson);
  // A validator tries each condition of a list, so the choice among all messages has two steps.
  const byLetter = [...new Set(names.map((name) => name[0]!))].map((letter) => {
    const message = names.filter((name) => name.startsWith(letter));
    const choices = message.map((name) => when({ message: name }, defineMessage(name, definitions)));
    return when({ message }, definitions.choose(`any.${letter}`, {}, choices));
  });
  definitions.choose(
    'any',
    { ...having({ message: oneOf(...names) }), required: ['message', 'version', 'value'] },
    byLetter,
  );
  const head = {
    title: 'Message values',
    description:
      '$defs has the value of each message and version, for example FetchRequest.v12. $defs/any is an object with message, version and value, such as a line of spec/fixtures/wire.',
  };
  return schemaFile('message-value', head, {}, definitions.all);
}

/**
 * The messages of spec/fixtures/wire as the package exports them.
 *
 * Shape   the files are read on the first call. `value` is decoded from the bytes; wire.test.ts shows that
 *         this gives Kafka's values.
 */
import { fromHex } from './bytes.ts';
import { specJson, type WireRow, wireRows } from './fixtures.ts';
import { decode, knownMessage, type MessageName, type MessageValue } from './typed-codec.ts';

/**
 * One message that Apache Kafka has encoded, with its value and its JSON Schema.
 *
 * @example
 * ```ts
 * const [first]: Fixture<'FetchRequest'>[] = fixtures('FetchRequest', 12);
 * ```
 */
export interface Fixture<Name extends MessageName = MessageName> {
  /** Unique, for example `FetchRequest-v12-full-1`. */
  readonly id: string;
  readonly message: Name;
  readonly version: number;
  /** The encoded message, without a header or frame length. */
  readonly bytes: Uint8Array;
  /** The fields, as `decode` returns them and `encode` takes them. */
  readonly value: MessageValue<Name>;
  /**
   * The fields as JSON: an int64 or uint32 is a decimal string, bytes are base64, and tagged fields with
   * their default are absent.
   */
  readonly json: Readonly<Record<string, unknown>>;
  /** The JSON Schema of `json` for this message and version. It refers to no other schema. */
  readonly schema: Readonly<Record<string, unknown>>;
  /** The header that precedes `bytes` in a frame. Only requests and responses have one. */
  readonly header?: Pick<
    Fixture<'RequestHeader' | 'ResponseHeader'>,
    'message' | 'version' | 'bytes' | 'value'
  >;
}

let rows: readonly WireRow[] | undefined;

/**
 * Returns the fixtures of a message in one version or in all versions, or without arguments all fixtures.
 *
 * @example
 * ```ts
 * import { fixtures } from 'kafka-tck/fixtures';
 * for (const { version, bytes, value } of fixtures('LeaderAndIsrRequest'))
 *   expect(myCodec.decodeLeaderAndIsr(version, bytes)).toEqual(value);
 * ```
 */
export function fixtures<Name extends MessageName = MessageName>(
  message?: Name,
  version?: number,
): Fixture<Name>[] {
  if (message !== undefined) knownMessage(message, version);
  rows ??= wireRows().sort((a, b) => a.message.localeCompare(b.message, 'en') || a.version - b.version);
  return rows
    .filter((row) => row.message === (message ?? row.message) && row.version === (version ?? row.version))
    .map((row) => fixtureOf(row) as Fixture<Name>);
}

function fixtureOf({ id, version, headerVersion, headerBytes = 0, unknownTags, ...row }: WireRow): Fixture {
  const message = row.message as MessageName;
  const bytes = fromHex(row.hex)!;
  const header = row.kind === 'request' ? 'RequestHeader' : 'ResponseHeader';
  return {
    id,
    ...decoded(message, version, bytes.subarray(headerBytes)),
    json: structuredClone({ ...row.value, ...(unknownTags && { unknownTags }) }),
    schema: schemaOf(`${message}.v${version}`),
    ...(headerVersion !== undefined && {
      header: decoded(header, headerVersion, bytes.subarray(0, headerBytes)),
    }),
  };
}

function decoded<Name extends MessageName>(
  message: Name,
  version: number,
  part: Uint8Array,
): Pick<Fixture<Name>, 'message' | 'version' | 'bytes' | 'value'> {
  const bytes = new Uint8Array(part);
  return { message, version, bytes, value: decode(message, version, bytes) };
}

type Schema = Fixture['schema'];

let definitions: Readonly<Record<string, Schema>> | undefined;
/** Equal schemas are one object, which ajv compiles once. */
const schemas = new Map<string, Schema>();

/** A definition of message-value.schema.json, with each `$ref` replaced by its target. */
function schemaOf(name: string): Schema {
  definitions ??= specJson<{ $defs: Record<string, Schema> }>('schemas/message-value.schema.json').$defs;
  if (!schemas.has(name)) schemas.set(name, withoutReferences(definitions[name]) as Schema);
  return schemas.get(name)!;
}

function withoutReferences(part: unknown): unknown {
  if (Array.isArray(part)) return part.map(withoutReferences);
  if (typeof part !== 'object' || part === null) return part;
  if ('$ref' in part) return schemaOf(String(part.$ref).replace('#/$defs/', ''));
  return Object.fromEntries(Object.entries(part).map(([key, inner]) => [key, withoutReferences(inner)]));
}

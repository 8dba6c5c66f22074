/**
 * ZooKeeper's encoding (Jute) as declared structs: one declaration reads, writes and types a message.
 *
 *     const requestHeader = struct({ xid: int, type: int });
 *     const header = requestHeader.read(reader);             // { xid: number; type: number }
 *
 * Shape   big-endian numbers; texts, bytes and lists begin with their length, and −1 stands for null.
 * Units   lengths are bytes, or elements of a list.
 * Errors  reading throws `MalformedMessage`; a value that cannot be written is a broken invariant.
 * Source  zookeeper@release-3.8.4:zookeeper-jute/src/main/java/org/apache/jute/BinaryInputArchive.java,
 *         BinaryOutputArchive.java
 */
import { type Int64, writeInt32, writeInt64 } from '../../core/protocol/int64.ts';
import type { Reader } from '../../core/protocol/reader.ts';
import { utf8Size, writeUtf8 } from '../../core/protocol/strings.ts';
import { allocate } from '../../core/protocol/writer.ts';

export interface Field<Value> {
  read(reader: Reader): Value;
  write(output: Output, value: Value): void;
}

export type ValueOf<Of> = Of extends Field<infer Value> ? Value : never;

/** Buffers that outputs write to until they are finished. */
const scratch: Uint8Array[] = [];
const LARGEST_KEPT_BYTES = 64 * 1024;

/** Bytes that grow as they are written. */
export class Output {
  #bytes = scratch.pop() ?? new Uint8Array(1024);
  #length = 0;

  int(value: number): void {
    const at = this.#grow(4);
    writeInt32(this.#bytes, at, value);
  }

  long(value: Int64): void {
    const at = this.#grow(8);
    writeInt64(this.#bytes, at, value);
  }

  bool(value: boolean): void {
    const at = this.#grow(1);
    this.#bytes[at] = value ? 1 : 0;
  }

  bytes(value: Uint8Array): void {
    const at = this.#grow(value.length);
    this.#bytes.set(value, at);
  }

  text(value: string, sizeBytes: number): void {
    const at = this.#grow(sizeBytes);
    writeUtf8(value, sizeBytes, this.#bytes, at);
  }

  /** What was written. The output must not be used afterwards. */
  finish(): Uint8Array {
    const written = this.#bytes.subarray(0, this.#length);
    if (this.#bytes.length > LARGEST_KEPT_BYTES) return written;
    const bytes = allocate(this.#length);
    bytes.set(written);
    scratch.push(this.#bytes);
    return bytes;
  }

  /** Makes room for more bytes, which may replace the buffer, and returns where they begin. */
  #grow(sizeBytes: number): number {
    const at = this.#length;
    this.#length += sizeBytes;
    if (this.#length > this.#bytes.length) {
      const grown = new Uint8Array(Math.max(this.#length, 2 * this.#bytes.length));
      grown.set(this.#bytes.subarray(0, at));
      this.#bytes = grown;
    }
    return at;
  }
}

export const int: Field<number> = {
  read: (reader) => reader.int32(),
  write: (output, value) => output.int(value),
};

/** A zxid or a time: no server counts beyond the safe integers. */
export const long: Field<number> = {
  read(reader) {
    const value = reader.int64();
    return typeof value === 'number' ? value : reader.malformed(`${value} is not a valid zxid or time`);
  },
  write: (output, value) => output.long(value),
};

/** The id of a session, of which all 64 bits are used. */
export const sessionId: Field<bigint> = {
  read: (reader) => BigInt(reader.int64()),
  write: (output, value) => output.long(value),
};

export const bool: Field<boolean> = {
  read: (reader) => reader.bool(),
  write: (output, value) => output.bool(value),
};

/** Bytes of their own: the copy outlives the frame. */
export const buffer: Field<Uint8Array | null> = {
  read(reader) {
    const length = lengthOf(reader);
    return length === undefined ? null : reader.view(length).slice();
  },
  write(output, value) {
    output.int(value === null ? -1 : value.length);
    if (value !== null) output.bytes(value);
  },
};

/** Null is read as the empty text: no path, scheme or id is empty. */
export const ustring: Field<string> = {
  read: (reader) => reader.string(lengthOf(reader) ?? 0),
  write(output, value) {
    const sizeBytes = utf8Size(value);
    output.int(sizeBytes);
    output.text(value, sizeBytes);
  },
};

/** Null is read as the empty list. */
export const vector = <Value>(element: Field<Value>): Field<readonly Value[]> => ({
  read(reader) {
    const length = lengthOf(reader) ?? 0;
    reader.makes(length);
    const values: Value[] = [];
    for (let at = 0; at < length; at++) values.push(element.read(reader));
    return values;
  },
  write(output, values) {
    output.int(values.length);
    for (const value of values) element.write(output, value);
  },
});

/** Fields one after another, in the order of the declaration. */
export function struct<Fields extends Readonly<Record<string, Field<unknown>>>>(
  fields: Fields,
): Field<{ readonly [Name in keyof Fields]: ValueOf<Fields[Name]> }> {
  type Struct = { readonly [Name in keyof Fields]: ValueOf<Fields[Name]> };
  const entries = Object.entries(fields);
  return {
    read(reader) {
      const value: Record<string, unknown> = {};
      for (const [name, field] of entries) value[name] = field.read(reader);
      return value as Struct;
    },
    write(output, value) {
      for (const [name, field] of entries) field.write(output, value[name]);
    },
  };
}

type OneOf<Tag extends string, Kinds extends Readonly<Record<string, Field<object>>>> = {
  readonly [Kind in keyof Kinds]: ValueOf<Kinds[Kind]> & { readonly [Key in Tag]: Kind };
}[keyof Kinds];

/**
 * One of several structs, with its position in the declaration before it. `tag` is the field that tells
 * which.
 */
export function oneOf<const Tag extends string, Kinds extends Readonly<Record<string, Field<object>>>>(
  tag: Tag,
  kinds: Kinds,
): Field<OneOf<Tag, Kinds>> {
  const names = Object.keys(kinds);
  return {
    read(reader) {
      const name = names[reader.int32()] ?? reader.malformed(`no such ${tag}`);
      return { ...kinds[name]!.read(reader), [tag]: name } as unknown as OneOf<Tag, Kinds>;
    },
    write(output, value) {
      const name = value[tag] as string;
      output.int(names.indexOf(name));
      kinds[name]!.write(output, value);
    },
  };
}

/** A length, or `undefined` for null. */
function lengthOf(reader: Reader): number | undefined {
  const length = reader.int32();
  if (length < -1) reader.malformed(`${length} is not a valid length`);
  return length === -1 ? undefined : length;
}

/**
 * The runner's codec, which turns any version of any message of Kafka into a plain tree, and back. It has no
 * code for single messages, but interprets the schemas of `spec/protocol`, and is written to be easy to read
 * rather than fast. Record batches have no schema, so `batch.ts` reads them and `build-batch.ts` builds them.
 *
 * It shares only the schemas with the reference broker, because a shared mistake would pass every test. Its
 * own tests compare it with messages that Apache Kafka's classes have written, and with the codec of the
 * reference.
 *
 * A broker under test may return any bytes. So the codec compares a length with the remaining bytes before it
 * allocates anything, and limits what a batch may decompress to. An error names the field and the byte, which
 * a report then shows (`trace.ts`).
 *
 * Shape   `decodeMessage` and `encodeMessage` for a body alone; whole frames are in request.ts. Values: see
 *         tree.ts.
 * Errors  `WireError` with field path and byte offset. Bytes after a complete message are not an error: `end`
 *         says where it ended.
 * Source  spec/protocol/messages; KIP-482 for flexible versions.
 */
import { type DecodeContext, decodeStruct } from './decode.ts';
import { encodeStruct } from './encode.ts';
import { Reader } from './reader.ts';
import { type Message, messageOf } from './schema.ts';
import type { Tree, UnknownTag } from './tree.ts';
import { WireError } from './wire-error.ts';
import { Writer } from './writer.ts';

export interface Decoded {
  readonly value: Tree;
  /** Tagged fields of the top struct that the schema does not know, in the order they came. */
  readonly unknownTags: readonly UnknownTag[];
  /** Position after the last byte of the message. */
  readonly end: number;
}

export interface DecodeOptions {
  /** Where the message begins in `bytes`. */
  readonly start?: number;
  /** Give tagged fields that were not sent their defaults. */
  readonly fillDefaults?: boolean;
  /** Replaces the limit of the reader. */
  readonly mostElements?: number | undefined;
  readonly onField?: NonNullable<DecodeContext['onField']>;
}

export interface EncodeOptions {
  readonly unknownTags?: readonly UnknownTag[];
}

function validMessage(name: string, version: number): Message {
  const message = messageOf(name);
  if (message.isValid(version)) return message;
  throw new WireError(`${name} has versions ${message.validVersions}, not ${version}`, '', -1);
}

/** Reads one message. */
export function decodeMessage(
  name: string,
  version: number,
  bytes: Uint8Array,
  options: DecodeOptions = {},
): Decoded {
  const message = validMessage(name, version);
  const reader = new Reader(bytes, options.start ?? 0);
  reader.mostElements = options.mostElements ?? reader.mostElements;
  const unknownTags: UnknownTag[] = [];
  const context: DecodeContext = {
    reader,
    version,
    flexible: message.isFlexible(version),
    fillDefaults: options.fillDefaults ?? false,
    ...(options.onField && { onField: options.onField }),
  };
  const value = decodeStruct(message.fields, context, unknownTags);
  return { value, unknownTags, end: reader.at };
}

/** Writes one message. Omitted fields take their defaults; a misspelt name is refused. */
export function encodeMessage(
  name: string,
  version: number,
  tree: Tree,
  options: EncodeOptions = {},
): Uint8Array {
  const message = validMessage(name, version);
  const context = { writer: new Writer(), version, flexible: message.isFlexible(version) };
  const tags =
    options.unknownTags ?? (tree.unknownTags as unknown as readonly UnknownTag[] | undefined) ?? [];
  encodeStruct(tree, message.fields, context, '', tags);
  return context.writer.finish();
}

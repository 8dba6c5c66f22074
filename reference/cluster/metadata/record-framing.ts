/**
 * How a metadata record stands in the value of a log record: uvarint frame version (1), uvarint type, uvarint
 * version, then the message.
 *
 * Shape   `frameRecord` to bytes, `unframeRecord` from bytes; a table maps the types to messages.
 * Units   positions are bytes.
 * Errors  a value that cannot be understood whole is a `MetadataError`: a node that skipped it would serve a
 *         wrong cluster, so it must not start (or must halt). Trailing bytes are such an error too.
 * Source  KIP-631; kafka@4.3.1:metadata/src/main/java/org/apache/kafka/metadata/MetadataRecordSerde.java,
 *         server-common/src/main/java/org/apache/kafka/server/common/serialization/AbstractApiMessageSerde.java
 */
import { assert } from '../../core/base/assert.ts';
import { MalformedMessage, type MessageCodec, messageCodec } from '../../core/protocol/codec.ts';
import { planMessage } from '../../core/protocol/schema.ts';
import { METADATA_RECORD_TYPES, type MetadataRecord, type MetadataRecordName } from './records.ts';

const FRAME_VERSION = 1;
/**
 * The 64-bit fields the image keeps: epochs are offsets and ids are counted up from 0, so they are safe
 * integers.
 */
const WIDE_FIELDS = ['brokerEpoch', 'epoch', 'nextProducerId'] as const;

/** The metadata log holds something this node cannot read. The host ends the node with the sentence. */
export class MetadataError extends Error {
  override readonly name = 'MetadataError';
}

/** A type with its codecs, by version, and its 64-bit numbers. */
interface Known {
  readonly type: MetadataRecordName;
  readonly codecs: readonly MessageCodec<unknown>[];
  readonly wide: readonly string[];
}

const known: Known[] = [];

function knownType(id: number): Known {
  const cached = known[id];
  if (cached !== undefined) return cached;
  const found = Object.entries(METADATA_RECORD_TYPES).find(([, one]) => one.id === id);
  if (found === undefined) throw new MetadataError(`metadata record type ${id} is not known`);
  const type = found[0] as MetadataRecordName;
  const codecs = Array.from(
    { length: found[1].maxVersion + 1 },
    (_, version) => messageCodec(type, version)!,
  );
  const wide = WIDE_FIELDS.filter((name) =>
    planMessage(type, 0)?.fields.some((field) => field.name === name),
  );
  known[id] = { type, codecs, wide };
  return known[id];
}

/** The value of the log record that carries `record`. */
export function frameRecord(record: MetadataRecord): Uint8Array {
  const codec = messageCodec(record.type, record.version);
  if (codec === undefined) assert(false, `${record.type} has a version ${record.version}`);
  const { id } = METADATA_RECORD_TYPES[record.type];
  assert(id < 0x80 && record.version < 0x80, 'type and version take one byte each');
  const message = codec.encode(record.value as never);
  const value = new Uint8Array(3 + message.length);
  value.set([FRAME_VERSION, id, record.version]); // BAT-012
  value.set(message, 3);
  return value;
}

/** The record in the value of a log record. The bytes are copied where the record keeps some. */
export function unframeRecord(value: Uint8Array): MetadataRecord {
  const frame = { bytes: value, at: 0 };
  const frameVersion = uvarint(frame);
  const id = uvarint(frame);
  const version = uvarint(frame);
  if (frameVersion !== FRAME_VERSION) throw new MetadataError(`frame version ${frameVersion} is not known`);
  const { type, codecs, wide } = knownType(id);
  const codec = codecs[version];
  if (codec === undefined) throw new MetadataError(`version ${version} of ${type} is not known`);
  try {
    const decoded = codec.decode(value, frame.at);
    if (decoded.end !== value.length) throw new MetadataError(`trailing bytes after a ${type}`);
    const fields = decoded.value as Record<string, unknown>;
    for (const field of wide)
      if (typeof fields[field] === 'bigint') throw new MetadataError(`${type}.${field} is out of range`);
    return { type, version, value: fields } as unknown as MetadataRecord;
  } catch (error) {
    if (error instanceof MalformedMessage)
      throw new MetadataError(`a ${type} is malformed: ${error.message}`);
    throw error;
  }
}

/** Reads an unsigned varint of at most five bytes, and advances the position. */
function uvarint(frame: { readonly bytes: Uint8Array; at: number }): number {
  let value = 0;
  for (let weight = 1; weight <= 2 ** 28 && frame.at < frame.bytes.length; weight *= 128) {
    const byte = frame.bytes[frame.at++]!;
    value += (byte & 0x7f) * weight;
    if (byte < 0x80) return value;
  }
  throw new MetadataError('a metadata record ends inside its frame');
}

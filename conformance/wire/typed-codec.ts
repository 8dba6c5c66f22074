/**
 * The runner's codec as the package exports it: typed, and for one whole message.
 *
 * Errors  `RangeError` for an unknown message or version; `WireError` with the field for a wrong value or
 *         wrong bytes.
 */
import type { Messages } from '../../spec/protocol/generated/message-types.ts';
import { messageNames, messageSchema } from '../../spec/protocol/messages.ts';
import { didYouMean } from '../../spec/protocol/similar-name.ts';
import { decodeMessage, encodeMessage } from './codec.ts';
import type { Draft } from './messages.ts';
import { type Message, messageOf } from './schema.ts';
import type { Tree, UnknownTag } from './tree.ts';
import { WireError } from './wire-error.ts';

/**
 * The name of a request, a response, a header, or a record of an internal topic.
 *
 * @example
 * ```ts
 * const names: MessageName[] = ['FetchRequest', 'FetchResponse', 'PartitionRecord'];
 * ```
 */
export type MessageName = keyof Messages;

/**
 * The fields of a message, in camelCase. An int64 is a `bigint`, bytes are a `Uint8Array`, and a UUID is its
 * 22 characters. A field that some versions lack is optional. `unknownTags` has the tagged fields that Kafka
 * does not define.
 *
 * @example
 * ```ts
 * const response: MessageValue<'HeartbeatResponse'> = { throttleTimeMs: 0, errorCode: 27 };
 * ```
 */
export type MessageValue<Name extends MessageName> = Messages[Name] & {
  readonly unknownTags?: readonly UnknownTag[];
};

/** The schema of a message that a user has named. */
export function knownMessage(name: string, version?: number): Message {
  if (messageSchema(name) === undefined) {
    const isApi = messageSchema(`${name}Request`) !== undefined;
    const hint = isApi ? `: use ${name}Request or ${name}Response` : didYouMean(String(name), messageNames);
    throw new RangeError(`There is no message ${name}${hint}.`);
  }
  const message = messageOf(name);
  if (version === undefined || (Number.isInteger(version) && message.isValid(version))) return message;
  throw new RangeError(`${name} has the versions ${message.validVersions}, not ${version}.`);
}

/**
 * Encodes a message, without a header or frame length. Omitted fields get their defaults, and a wrong value
 * throws an error that names its field.
 *
 * @example
 * ```ts
 * import { encode } from 'kafka-tck/fixtures';
 * const bytes = encode('MetadataRequest', 1, { topics: [{ name: 'orders' }] });
 * ```
 */
export function encode<Name extends MessageName>(
  message: Name,
  version: number,
  value: Draft<MessageValue<Name>>,
): Uint8Array {
  return encodeMessage(knownMessage(message, version).name, version, value as Tree);
}

/**
 * Decodes a message, without a header or frame length. Absent tagged fields get their defaults. It throws
 * unless the bytes are exactly one message.
 *
 * @example
 * ```ts
 * import { decode } from 'kafka-tck/fixtures';
 * const { errorCode } = decode('HeartbeatResponse', 0, Uint8Array.of(0, 27));
 * ```
 */
export function decode<Name extends MessageName>(
  message: Name,
  version: number,
  bytes: Uint8Array,
): MessageValue<Name> {
  const { name } = knownMessage(message, version);
  if (!ArrayBuffer.isView(bytes)) throw new TypeError('decode takes the bytes as a Uint8Array or a Buffer.');
  // The fields of a Buffer would be Buffers too, which test runners do not accept as equal to a Uint8Array.
  const plain = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const { value, unknownTags, end } = decodeMessage(name, version, plain, { fillDefaults: true });
  if (end < plain.length) throw new WireError(`${name} v${version} ends before the last byte`, '', end);
  return (unknownTags.length === 0 ? value : { ...value, unknownTags }) as MessageValue<Name>;
}

/**
 * Implements `ktck decode` and `ktck encode`, which convert a request, response, stored record or batch
 * between bytes and a tree of fields or JSON. `cli/` reads their options and files.
 *
 * Shape   `what` is `request` (its header says which), `batch`, `metadata`, `group-key`, `transaction-key`,
 *         `share-key` (their first bytes say which), or the name of a message with a version. JSON is the
 *         form of the golden vectors (json.ts, batch-json.ts).
 * Errors  `WireError`, `SyntaxError` for text that is not JSON; the command line shows the message and exits
 *         65.
 */
import { apiName } from '../../spec/protocol/api-keys.ts';
import { messageNames } from '../../spec/protocol/messages.ts';
import { batchesFromJson, batchesToJson } from './batch-json.ts';
import { fromBase64, fromHex, joinBytes } from './bytes.ts';
import { encodeMessage } from './codec.ts';
import { renderFrame } from './hexdump.ts';
import { fromJson, type Json, tagsFromJson, tagsToJson, toJson } from './json.ts';
import { decodeWhole } from './ndjson.ts';
import { Reader } from './reader.ts';
import { messageOf } from './schema.ts';
import {
  type DecodedStored,
  decodeStored,
  decodeStoredAs,
  encodeStored,
  type StoredFamily,
} from './stored.ts';
import { type Trace, traceBatches, traceMessage, traceRequest, traceResponse } from './trace.ts';
import { WireError } from './wire-error.ts';

export { decodeLine, decodeLines } from './ndjson.ts';

export interface Target {
  /** `request`, `batch`, a stored family, or a message's name. */
  readonly what: string;
  /** Needed for a message by name, unless it is `stored`. */
  readonly version?: number;
  /** The bytes begin with a type and a version, as a record of an internal topic does. */
  readonly stored?: boolean;
  /** The bytes are a whole frame: its four bytes of length come first. */
  readonly framed?: boolean;
}

export type TextForm = 'hex' | 'base64';

/**
 * Parses a text as hex if possible, and otherwise as base64, unless `form` says which it is. Hex may have
 * `0x` before it or before each byte, and blanks, colons or commas between bytes.
 */
export function bytesFromText(text: string, form?: TextForm): Uint8Array {
  const digits = text.replace(/0x(?=[0-9a-f])|[\s:,]/gi, '');
  const isHex = /^[0-9a-f]*$/i.test(digits);
  if (form !== 'base64' && isHex) {
    if (digits.length % 2 === 0) return fromHex(digits)!;
    const hint = form === undefined ? ' (for base64 add --form base64)' : '';
    throw new WireError(`the input has ${digits.length} hex digits, an odd number${hint}`, '', -1);
  }
  const decoded = form === 'hex' ? undefined : fromBase64(text);
  if (decoded !== undefined) return decoded;
  const unexpected = /[^0-9a-z+/=\s]/i.exec(text)?.[0];
  const found = unexpected === undefined ? '' : `: it contains ${JSON.stringify(unexpected)}`;
  throw new WireError(`the input is not ${form ?? 'hex or base64'}${found}`, '', -1);
}

export const bytesToText = (bytes: Uint8Array, form: TextForm): string =>
  form === 'hex' ? bytes.toHex() : bytes.toBase64();

const storedFamilies = ['metadata', 'group-key', 'transaction-key', 'share-key'];

/** Checks the length of a whole frame, and removes it. */
function payloadOf(target: Target, bytes: Uint8Array): Uint8Array {
  if (target.framed !== true) return bytes;
  const reader = new Reader(bytes);
  const length = reader.int32();
  if (length !== reader.remaining)
    reader.fail(`the frame announces ${length} bytes, ${reader.remaining} follow`, 0);
  return bytes.subarray(4);
}

/** Reads the API and the version from the header of a request. */
function requestOf(payload: Uint8Array): { api: string; version: number } {
  const reader = new Reader(payload);
  const key = reader.int16();
  const api = apiName(key) ?? reader.fail(`no API has the key ${key}`, 0);
  return { api, version: reader.int16() };
}

/**
 * Returns an error message if the target needs a version and has none.
 */
export function missingVersion(target: Target): string | undefined {
  const { what, version, stored } = target;
  if (version !== undefined || stored === true || namesItself(what)) return undefined;
  return `${what} needs a version after its name: ${messageNamed(what).validVersions}`;
}

/** Whether the bytes say which message and version they are. */
const namesItself = (what: string): boolean =>
  what === 'request' || what === 'batch' || storedFamilies.includes(what);

function versionOf(target: Target): number {
  if (target.version !== undefined) return target.version;
  throw new WireError(missingVersion(target) ?? `the version of ${target.what} is missing`, '', -1);
}

/** Returns the schema of a message, or throws an error that suggests similar names. */
function messageNamed(name: string): ReturnType<typeof messageOf> {
  if ((messageNames as readonly string[]).includes(name)) return messageOf(name);
  const wanted = name.toLowerCase();
  const similar = messageNames.filter((each) => wanted !== '' && each.toLowerCase().startsWith(wanted));
  const hint = similar.length === 0 ? '' : `; similar names: ${similar.slice(0, 4).join(', ')}`;
  throw new WireError(`no message is called ${name}${hint}`, '', -1);
}

function storedJson(stored: DecodedStored, name: string, bytes: Uint8Array): Json {
  if (stored.end < bytes.length)
    throw new WireError(`${bytes.length - stored.end} bytes follow the record`, '', stored.end);
  return {
    message: name,
    version: stored.version,
    value: toJson(name, stored.value),
    ...(stored.unknownTags.length > 0 && { unknownTags: tagsToJson(stored.unknownTags) }),
  };
}

/** Decodes bytes to JSON. */
export function decodeToJson(target: Target, bytes: Uint8Array): Json {
  const payload = payloadOf(target, bytes);
  if (target.what === 'batch') return batchesToJson(payload);
  if (storedFamilies.includes(target.what)) {
    const stored = decodeStored(target.what as StoredFamily, payload);
    return storedJson(stored, stored.message, payload);
  }
  if (target.stored === true) return storedJson(decodeStoredAs(target.what, payload), target.what, payload);
  const request = target.what === 'request' ? requestOf(payload) : undefined;
  const message = request === undefined ? messageNamed(target.what).name : `${request.api}Request`;
  const version = request?.version ?? versionOf(target);
  const { hex: _, ...decoded } = decodeWhole(message, version, payload);
  return { message, version, ...decoded };
}

/** Decodes bytes to a tree of fields above a hexdump, and marks any damage. */
export function decodeToTree(target: Target, bytes: Uint8Array): string {
  const payload = payloadOf(target, bytes);
  return renderFrame(traceOf(target, payload), payload);
}

function traceOf(target: Target, payload: Uint8Array): Trace {
  if (target.what === 'batch') return traceBatches(payload);
  if (target.what === 'request') {
    const { api, version } = requestOf(payload);
    return traceRequest(api, version, payload);
  }
  if (target.stored === true || storedFamilies.includes(target.what)) {
    const family = storedFamilies.includes(target.what);
    const stored = family
      ? decodeStored(target.what as StoredFamily, payload)
      : decodeStoredAs(target.what, payload);
    return traceMessage(stored.message, stored.version, payload, storedLead(stored.message, payload));
  }
  const { kind } = messageNamed(target.what);
  const version = versionOf(target);
  if (kind === 'request') return traceRequest(target.what.slice(0, -'Request'.length), version, payload);
  if (kind === 'response') return traceResponse(target.what.slice(0, -'Response'.length), version, payload);
  return traceMessage(target.what, version, payload);
}

/** Returns the size of a stored record's prefix: three varints for metadata, an int16 for the rest. */
function storedLead(message: string, payload: Uint8Array): number {
  if (messageOf(message).kind !== 'metadata') return 2;
  const reader = new Reader(payload);
  for (let count = 0; count < 3; count += 1) reader.uvarint();
  return reader.at;
}

/**
 * Encodes JSON in the form that `decodeToJson` returns: `{header, value, unknownTags}`, or for `batch` one
 * batch or a list.
 */
export function encodeFromJson(target: Target, json: Json): Uint8Array {
  const payload = target.what === 'batch' ? batchesFromJson(json) : encodeWhole(target, json);
  if (target.framed !== true) return payload;
  const length = new Uint8Array(4);
  new DataView(length.buffer).setInt32(0, payload.length);
  return joinBytes([length, payload]);
}

function givenVersion(version: Json | undefined): number | undefined {
  if (version === undefined || typeof version === 'number') return version;
  throw new WireError('an integer is expected', 'version', -1);
}

function encodeWhole(target: Target, json: Json): Uint8Array {
  if (json === null || typeof json !== 'object' || Array.isArray(json))
    throw new WireError('an object with "value" is expected', '', -1);
  const given = json as { readonly [key: string]: Json };
  const named = target.what === 'request' || storedFamilies.includes(target.what);
  const name = named ? String(given.message ?? '') : target.what;
  if (named && name === '')
    throw new WireError('the JSON needs "message", such as "MetadataRequest"', '', -1);
  const version = target.version ?? givenVersion(given.version) ?? versionOf({ ...target, what: name });
  const tree = fromJson(name, given.value ?? {});
  const unknownTags = tagsFromJson(given.unknownTags ?? [], 'unknownTags');
  if (target.stored === true || storedFamilies.includes(target.what))
    return encodeStored(name, version, tree, unknownTags);
  const body = encodeMessage(name, version, tree, { unknownTags });
  const { kind, apiKey, headerVersion } = messageOf(name);
  const header = headerVersion(version);
  if (header === undefined) return body;
  const headerName = kind === 'request' ? 'RequestHeader' : 'ResponseHeader';
  const implied: { [key: string]: Json } =
    kind === 'request' ? { requestApiKey: apiKey ?? -1, requestApiVersion: version } : {};
  const fields = { ...implied, ...((given.header ?? {}) as { [key: string]: Json }) };
  return joinBytes([encodeMessage(headerName, header, fromJson(headerName, fields)), body]);
}

/**
 * Implements `ktck decode --ndjson`, which reads one message from each line, and writes one line with its
 * value.
 *
 * Shape   in: `{"message","version","hex"}`, the hex with the header where the kind has one. Out:
 *         `{"header","value","hex"}`, `hex` being the re-encoding of what was decoded; `unknownTags` beside
 *         `value` where there are some; no `header` for kinds that have none.
 * Errors  `{"error"}` on that line; the next line is decoded as usual. Bytes after the message are an error,
 *         because the result would not hold them.
 */
import { fromHex, joinBytes } from './bytes.ts';
import { decodeMessage, encodeMessage } from './codec.ts';
import { type Json, tagsToJson, toJson } from './json.ts';
import { messageOf } from './schema.ts';
import { WireError } from './wire-error.ts';

/** Header and body of a message whose header version follows from its kind. */
interface DecodedWhole {
  readonly header?: Json;
  readonly value: Json;
  readonly unknownTags?: Json;
  readonly hex: string;
}

/** Decodes a message with its header, and encodes what came out again. */
export function decodeWhole(name: string, version: number, bytes: Uint8Array): DecodedWhole {
  const message = messageOf(name);
  const headerName = message.kind === 'request' ? 'RequestHeader' : 'ResponseHeader';
  const headerVersion = message.headerVersion(version);
  const header = headerVersion === undefined ? undefined : decodeMessage(headerName, headerVersion, bytes);
  const body = decodeMessage(name, version, bytes, { start: header?.end ?? 0 });
  if (body.end < bytes.length)
    throw new WireError(`${bytes.length - body.end} bytes follow the message`, '', body.end);
  const parts = [encodeMessage(name, version, body.value, { unknownTags: body.unknownTags })];
  if (header !== undefined && headerVersion !== undefined) {
    parts.unshift(
      encodeMessage(headerName, headerVersion, header.value, { unknownTags: header.unknownTags }),
    );
  }
  return {
    ...(header !== undefined && { header: headerJson(headerName, header) }),
    value: toJson(name, body.value),
    ...(body.unknownTags.length > 0 && { unknownTags: tagsToJson(body.unknownTags) }),
    hex: joinBytes(parts).toHex(),
  };
}

/** Converts a header to JSON. Its unknown tags are inside it, as those of a nested struct do. */
function headerJson(name: string, header: ReturnType<typeof decodeMessage>): Json {
  const json = toJson(name, header.value) as { readonly [key: string]: Json };
  return header.unknownTags.length === 0 ? json : { ...json, unknownTags: tagsToJson(header.unknownTags) };
}

/** JSON has −0, but `JSON.stringify` loses its sign; newer engines accept the text for it. */
function keepSign(_key: string, value: unknown): unknown {
  if (!Object.is(value, -0)) return value;
  return (JSON as { rawJSON?: (text: string) => unknown }).rawJSON?.('-0.0') ?? value;
}

/** Decodes one line; the result is one line too. */
export function decodeLine(line: string): string {
  try {
    const { message, version, hex } = questionOf(line);
    if (typeof message !== 'string' || typeof version !== 'number') {
      throw new WireError('a line needs "message" (text), "version" (number) and "hex" (text)', '', -1);
    }
    const bytes = typeof hex === 'string' ? fromHex(hex) : undefined;
    if (bytes === undefined) throw new WireError('"hex" is not hexadecimal', '', -1);
    return JSON.stringify(decodeWhole(message, version, bytes), keepSign);
  } catch (error) {
    if (error instanceof WireError) return JSON.stringify({ error: error.message });
    if (error instanceof SyntaxError)
      return JSON.stringify({ error: `the line is not JSON: ${error.message}` });
    throw error;
  }
}

/** The keys of a line, of any type. */
function questionOf(line: string): { message?: unknown; version?: unknown; hex?: unknown } {
  return (JSON.parse(line) as object | null) ?? {};
}

/**
 * Decodes lines one at a time, so that neither side is held in memory. Blank lines at the end are ignored.
 */
export async function* decodeLines(lines: AsyncIterable<string> | Iterable<string>): AsyncGenerator<string> {
  let blank: string[] = [];
  for await (const line of lines) {
    if (line.trim() === '') blank.push(line);
    else {
      for (const each of blank) yield decodeLine(each);
      blank = [];
      yield decodeLine(line);
    }
  }
}

/**
 * The subject of an X.509 certificate as Java writes it in the form of RFC 2253:
 * `CN=carol,OU=dev,O=Acme\, Inc,C=DE`. ACLs name this text, so it must be the same to the letter. OpenSSL has
 * other keywords and escapes.
 *
 * Shape   a pure function of the DER bytes of a certificate that TLS has read and verified.
 * Source  RFC 2253, RFC 5280 §4.1; javax.security.auth.x500.X500Principal#getName
 */
import { textOf } from './encodings.ts';

interface Element {
  readonly tag: number;
  readonly content: Uint8Array;
  /** With tag and length. */
  readonly whole: Uint8Array;
}

/** Any other attribute is written as its object identifier, with its value in hex. */
const KEYWORDS: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
};

const VERSION_TAG = 0xa0;
/** Serial number, algorithm, issuer and validity stand before it. */
const SUBJECT_AT = 4;
const latin1 = (bytes: Uint8Array): string => Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
/** By the tag: UTF8String, PrintableString, T61String, IA5String, GeneralString, BMPString. */
const DECODERS: Readonly<Record<number, (bytes: Uint8Array) => string>> = {
  12: textOf,
  19: latin1,
  20: latin1,
  22: latin1,
  27: latin1,
  30: (bytes) => new TextDecoder('utf-16be').decode(bytes),
};

export function subjectOf(certificate: Uint8Array): string {
  const [body] = elementsIn(elementsIn(certificate)[0]?.content);
  const subject = elementsIn(body?.content).filter(({ tag }) => tag !== VERSION_TAG)[SUBJECT_AT];
  const names = elementsIn(subject?.content).map(({ content }) =>
    elementsIn(content).map(attribute).join('+'),
  );
  return names.toReversed().join(); // AUN-031
}

function elementsIn(bytes: Uint8Array = new Uint8Array(0)): Element[] {
  const elements: Element[] = [];
  for (let at = 0; at + 2 <= bytes.length;) {
    const first = bytes[at + 1]!;
    const start = at + 2 + (first < 0x80 ? 0 : first - 0x80);
    const length =
      first < 0x80 ? first : bytes.subarray(at + 2, start).reduce((sum, byte) => sum * 256 + byte, 0);
    const end = start + length;
    elements.push({ tag: bytes[at]!, content: bytes.subarray(start, end), whole: bytes.subarray(at, end) });
    at = end;
  }
  return elements;
}

function attribute({ content }: Element): string {
  const [type, value] = elementsIn(content);
  if (type === undefined || value === undefined) return '';
  const identifier = dotted(type.content);
  const keyword = KEYWORDS[identifier];
  const text = keyword === undefined ? undefined : DECODERS[value.tag]?.(value.content);
  if (text !== undefined) return `${keyword}=${escaped(text)}`;
  const hex = value.whole.toHex();
  return `${keyword ?? identifier}=#${hex}`;
}

/** Seven bits a byte; the first number holds two. */
function dotted(bytes: Uint8Array): string {
  const numbers: bigint[] = [];
  let value = 0n;
  for (const byte of bytes) {
    value = value * 128n + BigInt(byte & 0x7f);
    if (byte >= 0x80) continue;
    numbers.push(value);
    value = 0n;
  }
  const [both = 0n, ...rest] = numbers;
  const first = both < 80n ? both / 40n : 2n;
  return [first, both - first * 40n, ...rest].join('.');
}

const escaped = (text: string): string =>
  text
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^[ \r]+|[ \r]+$/g, (blanks) => blanks.replace(/[ \r]/g, '\\$&'));

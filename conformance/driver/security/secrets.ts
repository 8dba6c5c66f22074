/**
 * The passwords, tokens and keys that this process knows. Whatever a subject says or prints is searched for
 * them before it is shown or stored: as it is, as hex, as base64, and with the escapes of JSON, URLs, XML and
 * properties files.
 *
 * Shape   each character of a secret becomes `*`, so that lengths and positions in a frame stay. A secret
 *         below 8 characters counts only as a whole word, and one below 4 is not searched for: it would be
 *         found in every text. A phrase is a password of any length with the words around it.
 */

const shortest = 4;
const shortestInWords = 8;
const forms = new Set<string>();
/**
 * Marks the hash of the first four characters of each form, so that most texts are read once instead of once
 * for each form.
 */
const beginnings = new Uint8Array(2 ** 20);
/**
 * For each secret with special characters, an expression that matches it however they are escaped. Encoders
 * differ in which characters they escape.
 */
const escapedForms = new Map<string, RegExp>();
/** Each phrase with its hidden form, the longest first, because one password may begin with another. */
let phrases = new Map<string, string>();
/** A longer expression is too large to compile. */
const longestEscaped = 256;
const shortEscapes: Readonly<Record<string, string>> = {
  ' ': '\\+',
  '\n': '\\\\n',
  '\r': '\\\\r',
  '\t': '\\\\t',
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&apos;',
};

const latin1 = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');

/**
 * The characters of base64 that depend on these bytes alone, for each of their three positions in longer
 * data.
 */
const base64Forms = (bytes: Buffer): string[] =>
  [0, 1, 2].map((before) =>
    Buffer.concat([Buffer.alloc(before), bytes])
      .toString('base64')
      .slice(Math.ceil((before * 4) / 3), Math.floor(((before + bytes.length) * 4) / 3)),
  );

const hexOf = (code: number, digits: number): string => code.toString(16).padStart(digits, '0');
const inEitherCase = (hex: string): string => `(?:${hex}|${hex.toUpperCase()})`;

/** An expression for all spellings of one character. */
function spellingsOf(character: string): string {
  if (isLetterOrDigit(character)) return character;
  const code = character.codePointAt(0)!;
  const units = character.split('').map((unit) => hexOf(unit.charCodeAt(0), 4));
  const bytes = [...Buffer.from(character)].map((byte) => hexOf(byte, 2));
  const spellings = [
    shortEscapes[character] ?? [],
    units.map((unit) => String.raw`\\u${inEitherCase(unit)}`).join(''),
    bytes.map((byte) => `%${inEitherCase(byte)}`).join(''),
    `&#0?${code};|&#x${inEitherCase(hexOf(code, 1))};`,
    String.raw`\\?${units.map((unit) => `\\u${unit}`).join('')}`,
  ];
  return `(?:${spellings.flat().join('|')})`;
}

/**
 * Adds one character to a rolling hash. The hash depends only on the last four characters, because older ones
 * are shifted out.
 */
const nextHash = (hash: number, code: number): number => ((hash << 5) ^ code) & (beginnings.length - 1);

/** Adds spellings of a secret to those that are searched for. */
function keepForms(...added: readonly string[]): void {
  for (const form of added) {
    let hash = 0;
    for (let at = 0; at < shortest; at++) hash = nextHash(hash, form.charCodeAt(at));
    beginnings[hash] = 1;
    forms.add(form);
  }
}

/** Whether the text may contain a spelling of a secret. It is a quick test that misses none in `forms`. */
function mayHaveForm(text: string): boolean {
  let hash = 0;
  for (let at = 0; at < text.length; at++) {
    hash = nextHash(hash, text.charCodeAt(at));
    if (beginnings[hash] === 1) return true;
  }
  return false;
}

/** Registers the spellings of a secret with the escapes of JSON, URLs, XML and properties files. */
function keepEscaped(secret: string): void {
  if (/^[A-Za-z0-9]*$/.test(secret) || escapedForms.has(secret)) return;
  if (secret.length <= longestEscaped)
    escapedForms.set(secret, new RegExp([...secret].map(spellingsOf).join(''), 'g'));
  else keepForms(JSON.stringify(secret).slice(1, -1), encodeURIComponent(Buffer.from(secret).toString()));
}

/**
 * Registers a secret in all its encodings, so that `withoutSecrets` hides it. A secret below 4 characters is
 * ignored.
 */
export function keepSecret(secret: string | Uint8Array): void {
  if (secret.length < shortest) return;
  const bytes = Buffer.from(secret);
  const hex = bytes.toString('hex');
  const base64 = base64Forms(bytes).flatMap((form) => [form, form.replaceAll('+', '-').replaceAll('/', '_')]);
  const encoded = [hex, hex.toUpperCase(), ...base64].filter(({ length }) => length >= shortestInWords);
  keepForms(latin1(bytes), ...encoded);
  if (typeof secret !== 'string') return;
  keepForms(secret);
  keepEscaped(secret);
}

/** Registers a text with a password in it, such as `--password a`, and what to show in its place. */
export function keepPhrase(phrase: string, shown: string): void {
  if (phrases.has(phrase) || phrase === shown) return;
  phrases.set(phrase, shown);
  phrases = new Map([...phrases].sort(([one], [other]) => other.length - one.length));
}

/**
 * Hides the passwords in the registered phrases. Unlike `withoutSecrets` it suits ktck's own output, in which
 * a password such as `broker` may also be a part of a path, of a case id or of JSON.
 */
export function withoutPhrases(text: string): string {
  let hidden = text;
  for (const [phrase, shown] of phrases) hidden = hidden.replaceAll(phrase, () => shown);
  return hidden;
}

const isLetterOrDigit = (character = ''): boolean => /[A-Za-z0-9]/.test(character);

/**
 * Replaces each character of the registered secrets with `*`. A secret below 8 characters stays visible
 * inside a longer word.
 */
export function withoutSecrets(text: string): string {
  const stars = (found: string, at: number): string => {
    const isInWord = isLetterOrDigit(text[at - 1]) || isLetterOrDigit(text[at + found.length]);
    return isInWord && found.length < shortestInWords ? found : '*'.repeat(found.length);
  };
  let hidden = withoutPhrases(text);
  if (mayHaveForm(text))
    for (const form of forms) if (hidden.includes(form)) hidden = hidden.replaceAll(form, stars);
  if (!/[\\%&+]/.test(hidden)) return hidden;
  for (const form of escapedForms.values()) hidden = hidden.replace(form, stars);
  return hidden;
}

/** Like `withoutSecrets` for bytes. It returns the same array if that has no secret. */
export function bytesWithoutSecrets(bytes: Uint8Array): Uint8Array {
  if (forms.size + phrases.size === 0) return bytes;
  const text = latin1(bytes);
  const hidden = withoutSecrets(text);
  return hidden === text ? bytes : new Uint8Array(Buffer.from(hidden, 'latin1'));
}

/**
 * The passwords, tokens and keys that this process knows. Whatever a subject says or prints is searched for them before it is shown or
 * stored: as it is, as hex and as base64.
 *
 * Shape   each character of a secret becomes `*`, so that lengths and positions in a frame stay. A secret below 8 characters counts only
 *         as a whole word, and one below 4 is not searched for: it would be found in every text.
 */

const [shortest, shortestInWords] = [4, 8];
const forms = new Set<string>();

const latin1 = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');

/** The characters of base64 that depend on these bytes alone, for each of their three positions in longer data. */
const base64Forms = (bytes: Buffer): string[] =>
  [0, 1, 2].map((before) =>
    Buffer.concat([Buffer.alloc(before), bytes])
      .toString('base64')
      .slice(Math.ceil((before * 4) / 3), Math.floor(((before + bytes.length) * 4) / 3)),
  );

export function keepSecret(secret: string | Uint8Array): void {
  if (secret.length < shortest) return;
  const bytes = Buffer.from(secret);
  const hex = bytes.toString('hex');
  const encoded = [hex, hex.toUpperCase(), ...base64Forms(bytes)].filter(
    ({ length }) => length >= shortestInWords,
  );
  for (const form of [latin1(bytes), ...encoded]) forms.add(form);
  if (typeof secret === 'string') forms.add(secret);
}

const isLetterOrDigit = (character = ''): boolean => /[A-Za-z0-9]/.test(character);

export function withoutSecrets(text: string): string {
  let hidden = text;
  for (const form of forms) {
    if (!hidden.includes(form)) continue;
    hidden = hidden.replaceAll(form, (_, at: number) => {
      const isInWord = isLetterOrDigit(text[at - 1]) || isLetterOrDigit(text[at + form.length]);
      return isInWord && form.length < shortestInWords ? form : '*'.repeat(form.length);
    });
  }
  return hidden;
}

/** The same array if it has no secret. */
export function bytesWithoutSecrets(bytes: Uint8Array): Uint8Array {
  if (forms.size === 0) return bytes;
  const text = latin1(bytes);
  const hidden = withoutSecrets(text);
  return hidden === text ? bytes : new Uint8Array(Buffer.from(hidden, 'latin1'));
}

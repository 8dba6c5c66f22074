/** Joins bytes, and parses the hex and base64 that a person has typed. */

/**
 * Copies the parts into one array. The result of `Buffer.concat` would share its memory with other buffers,
 * and its `slice` would not copy.
 */
export function joinBytes(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/** Parses hex that may contain white space. Returns `undefined` for any other text. */
export function fromHex(text: string): Uint8Array | undefined {
  const digits = text.replace(/\s+/g, '');
  if (digits.length % 2 !== 0 || !/^[0-9a-f]*$/i.test(digits)) return undefined;
  return Uint8Array.fromHex(digits);
}

/**
 * Parses base64 that may contain white space and may lack its padding. Returns `undefined` for any other
 * text.
 */
export function fromBase64(text: string): Uint8Array | undefined {
  const letters = text.replace(/\s+/g, '').replace(/={1,2}$/, '');
  if (letters.length % 4 === 1 || !/^[A-Za-z0-9+/]*$/.test(letters)) return undefined;
  return Uint8Array.fromBase64(letters);
}

/** Converts the hex of a fixture to the base64 that an adapter takes. */
export const hexToBase64 = (hex: string): string => Uint8Array.fromHex(hex).toBase64();

/**
 * The names of users, client ids and addresses in paths below `/config`.
 *
 * Shape   percent-encoding of UTF-8; only letters, digits and `-_.` stay. The default, `null`, is
 *         `<default>`.
 * Errors  `undefined` for a name that is not encoded correctly.
 * Source  kafka@3.9:clients/src/main/java/org/apache/kafka/common/utils/Sanitizer.java
 */
import { DEFAULT_ENTITY } from './paths.ts';

const percent = (character: string): string => `%${character.charCodeAt(0).toString(16).toUpperCase()}`;

/** Decoded texts have no lone surrogates, which cannot be encoded. */
export const sanitize = (name: string | null): string =>
  name === null ? DEFAULT_ENTITY : encodeURIComponent(name).replace(/[!'()*~]/g, percent);

export function desanitize(name: string): string | null | undefined {
  if (name === DEFAULT_ENTITY) return null;
  try {
    return decodeURIComponent(name.replaceAll('+', ' '));
  } catch (error) {
    if (error instanceof URIError) return undefined;
    throw error;
  }
}

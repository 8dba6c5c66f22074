/** Text of a subject, prepared for formats that cannot carry every JavaScript string. */
import { canonicalPretty } from '../../runner/canonical.ts';
import { harmless } from '../../wire/harmless.ts';

/** Makes the text one well-formed line without control characters, and without a command for a CI server. */
export const oneLine = (text: string): string =>
  harmless(text.toWellFormed().replace(/[\p{Cc}\u2028\u2029]+/gu, ' '));

const wellFormed = (_key: string, value: unknown): unknown =>
  typeof value === 'string' ? value.toWellFormed() : value;

/** Writes JSON in which every string is well-formed. Many parsers refuse half of a surrogate pair. */
export const jsonDocument = (value: object): string =>
  canonicalPretty(JSON.parse(JSON.stringify(value, wellFormed)));

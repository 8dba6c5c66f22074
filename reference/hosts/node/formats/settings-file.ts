/**
 * Files that an operator names: `server.properties`, `client.properties`, key stores, and the files of config
 * providers.
 *
 * Shape   a text has the encoding that Kafka assumes for its kind of file. OURS: a byte-order mark counts
 *         before that, so that files of Windows editors and of PowerShell are read.
 * Errors  `InvalidSetting` that names the file, and shows nothing of its content.
 * Source  kafka@1eb7644:clients/src/main/java/org/apache/kafka/common/utils/Utils.java#loadProps
 */
import { isUtf8 } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';
import { refuse } from '../../../security/authentication/settings/invalid-setting.ts';
import { hasMalformedEscape, parseProperties } from '../../../storage/directories/properties-file.ts';

const MOST_BYTES = 16 * 1024 * 1024;
const MARKS = { efbbbf: 'utf-8', fffe: 'utf-16le', feff: 'utf-16be' };
const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EISDIR: 'it is a folder',
  EACCES: 'permission denied',
};

export function readSettingsBytes(path: string): Buffer {
  try {
    const found = statSync(path);
    if (found.isCharacterDevice() || found.size > MOST_BYTES)
      throw new Error('it is a device, or larger than 16 MiB');
    return readFileSync(path);
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    return refuse(`${path} cannot be read: ${REASONS[code] ?? message}`);
  }
}

const encodingInMark = (bytes: Buffer): string | undefined =>
  Object.entries(MARKS).find(([mark]) => bytes.toString('hex', 0, 3).startsWith(mark))?.[1];

export function settingsText(path: string, bytes: Buffer, assumed: 'latin1' | 'utf-8'): string {
  const encoding = encodingInMark(bytes) ?? assumed;
  const text = encoding === 'latin1' ? bytes.toString('latin1') : new TextDecoder(encoding).decode(bytes);
  if (text.includes('\0'))
    refuse(`${path} is binary, UTF-32, or UTF-16 without a byte-order mark: save it as UTF-8`);
  if (text.includes('\ufffd')) refuse(`${path} has bytes that are not ${encoding.toUpperCase()}`);
  // Files that were joined have a mark in the middle.
  return text.replace(/^(\ufeff|\xef\xbb\xbf)/gm, '');
}

export function propertiesIn(path: string, text: string): ReadonlyMap<string, string> {
  if (hasMalformedEscape(text))
    refuse(`${path} has \\u without four hexadecimal digits: write a backslash as \\\\`);
  return parseProperties(text);
}

export const readPropertiesFile = (path: string, assumed: 'latin1' | 'utf-8'): ReadonlyMap<string, string> =>
  propertiesIn(path, settingsText(path, readSettingsBytes(path), assumed));

/** What a text that was read as Latin-1 means in UTF-8; the same text if it is no UTF-8. */
export function asUtf8(text: string): string {
  const bytes = Buffer.from(text, 'latin1');
  return isUtf8(bytes) && bytes.toString('latin1') === text ? bytes.toString() : text;
}

/** A note for a setting whose value was probably meant as UTF-8. */
export const latin1Note = (name: string): string =>
  `${name} looks like UTF-8, and is read as Latin-1, as Kafka reads it: write non-ASCII characters as \\uXXXX`;

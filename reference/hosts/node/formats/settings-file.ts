/**
 * Files that an operator names: `server.properties`, `client.properties`, key stores, and the files of config
 * providers.
 *
 * Shape   a text has the encoding that Kafka assumes for its kind of file: Latin-1 for the settings of a
 *         broker or a Java client, and UTF-8 for the files of config providers.
 * Errors  `InvalidSetting` that names the file, and shows nothing of its content.
 * Source  kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/utils/Utils.java#loadProps
 */
import { isUtf8 } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';
import { refuse } from '../../../security/authentication/settings/invalid-setting.ts';
import { hasMalformedEscape, parseProperties } from '../../../storage/directories/properties-file.ts';

const MOST_BYTES = 16 * 1024 * 1024;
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

/** Decodes a file in UTF-8. UTF-16 and UTF-32 can be valid UTF-8, but have zero bytes. */
export function utf8Text(path: string, bytes: Buffer = readSettingsBytes(path)): string {
  if (!isUtf8(bytes) || bytes.includes(0))
    refuse(`${path} is binary, or in another encoding such as UTF-16 or Latin-1: save it as UTF-8`);
  return new TextDecoder().decode(bytes);
}

export function propertiesIn(path: string, text: string): ReadonlyMap<string, string> {
  if (hasMalformedEscape(text))
    refuse(`${path} has \\u without four hexadecimal digits: write a backslash as \\\\`);
  return parseProperties(text);
}

export interface JavaSettings {
  readonly values: ReadonlyMap<string, string>;
  /** The settings whose values depend on the encoding of the file. */
  readonly notAscii: readonly string[];
}

/**
 * The byte-order mark of UTF-8 before a comment or an empty line. Kafka takes that line for an unknown
 * setting, which is harmless unless a backslash joins it to another line.
 */
const HARMLESS_MARK = /(?<!\\(?:\r\n|\r|\n))^\xef\xbb\xbf(?=[ \t\f]*(?:[#!].*)?(?<!\\)$)/gm;

/**
 * Reads the settings of a broker or a Java client as Latin-1. OURS: a name that is not printable ASCII is
 * refused. Kafka ignores that setting, so a byte-order mark before `authorizer.class.name` opens the broker.
 */
export function javaSettings(path: string, bytes: Buffer = readSettingsBytes(path)): JavaSettings {
  const asKafkaReads = bytes.toString('latin1');
  propertiesIn(path, asKafkaReads); // A wrong escape stops Kafka in a comment after a mark, too.
  const text = asKafkaReads.replace(HARMLESS_MARK, '');
  const values = parseProperties(text);

  const unreadable = values.keys().find((name) => /[^ -~]/.test(name));
  if (unreadable !== undefined) {
    const line = text.split(unreadable, 1)[0]!.split(/\r\n|\r|\n/).length;
    refuse(
      `${path} has a name that is not ASCII on line ${line}, as from a byte-order mark, UTF-16 or an invisible character. Kafka would ignore that setting: save the file as ASCII or Latin-1, without a byte-order mark`,
    );
  }

  const ascii = parseProperties(text.replace(/[\x80-\xff]/g, ''));
  return { values, notAscii: [...values.keys().filter((name) => values.get(name) !== ascii.get(name))] };
}

/** The note for a setting of `notAscii`. */
export const latin1Note = (name: string): string =>
  `${name} has characters that are not ASCII, and is read as Latin-1, as Kafka reads it. If the file is UTF-8, write them as \\uXXXX`;

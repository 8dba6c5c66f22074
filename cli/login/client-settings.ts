/**
 * Reads the file of `--command-config`: settings of Kafka's Java client or of librdkafka.
 *
 * Shape   a file of the Java client is Latin-1, and a backslash escapes. One with names that only librdkafka
 *         knows is UTF-8, without escapes. Values are trimmed, and the variables of config providers are
 *         replaced.
 * Errors  `CommandError` 65 or `InvalidSetting`. No message shows a value that may be secret.
 */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { keepPasswordsIn } from '../../conformance/driver/security/passwords.ts';
import { keepSecret } from '../../conformance/driver/security/secrets.ts';
import { isProviderSetting, providedValue } from '../../reference/hosts/node/formats/config-providers.ts';
import {
  type JavaSettings,
  javaSettings,
  latin1Note,
  readSettingsBytes,
  utf8Text,
} from '../../reference/hosts/node/formats/settings-file.ts';
import { parseProperties } from '../../reference/storage/directories/properties-file.ts';
import { similarName } from '../../spec/protocol/similar-name.ts';
import { CommandError, exitCodes } from '../exit.ts';

const librdkafkaOnlySetting =
  /^(sasl\.(username|password|mechanisms)|sasl\.oauthbearer\.(method|config)|ssl\.(ca|key|certificate)\.(location|pem))$/;
/**
 * Matches the name of a setting. Messages show only such names, because any other line may be part of a
 * password or key.
 */
const settingName = /^[a-z]+(\.[a-z0-9]+)+$/;

export class ClientSettings {
  readonly path: string;
  readonly #values: ReadonlyMap<string, string>;
  readonly #notAscii: readonly string[];
  readonly #used = new Set<string>();
  /** Names that were asked for, and that the file lacks. */
  readonly #missing = new Set<string>();

  /**
   * Reads the file, unless `values` are given. Those are the options of a login module, which have the same
   * names.
   */
  constructor(path: string, values?: ReadonlyMap<string, string>) {
    const settings = values ? { values, notAscii: [] } : settingsAt(path);
    this.path = path;
    this.#values = settings.values;
    this.#notAscii = settings.notAscii;
    keepPasswordsIn(Object.fromEntries(settings.values));
  }

  /** Returns the value of the first of these names that the file has. */
  get(...names: readonly string[]): string | undefined {
    const name = names.find((each) => this.#values.has(each));
    if (name === undefined) {
      for (const each of names) this.#missing.add(each);
      return undefined;
    }
    this.#used.add(name);
    return providedValue(name, this.#values).trim();
  }

  /** Returns a setting like `get`, and keeps its value out of all output. */
  secret(...names: readonly string[]): string | undefined {
    const value = this.get(...names);
    if (value !== undefined) keepSecret(value);
    return value;
  }

  /** Returns a setting that must be one of these words, in any letter case. */
  oneOf<Word extends string>(words: readonly Word[], ...names: readonly string[]): Word | undefined {
    const value = this.get(...names);
    if (!value) return undefined;
    const word = words.find((each) => each.toLowerCase() === value.toLowerCase());
    const name = names.find((each) => this.#values.has(each));
    return word ?? this.refuse(`${name} must be one of ${words.join(', ')}, without quotes or a comment`);
  }

  /**
   * Returns the path that a setting names. A relative one begins at the working directory, as for Kafka's
   * tools, or else beside this file.
   */
  location(name: string): string | undefined {
    const named = this.get(name);
    if (!named) return undefined;
    if (named.includes('-----BEGIN')) this.refuse(`${name} must be the path of a file, not its content`);
    const found = [named, resolve(dirname(this.path), named)].find((path) => existsSync(path));
    return found ?? this.refuse(`${name} names ${named}, and there is no such file`);
  }

  /** Reads the file that a setting names. */
  file(name: string): Buffer | undefined {
    const path = this.location(name);
    return path === undefined ? undefined : readSettingsBytes(path);
  }

  /** The names of the settings that no code has asked for. */
  get unused(): string[] {
    const names = [...this.#values.keys()].filter(
      (name) => !this.#used.has(name) && !isProviderSetting(name),
    );
    const shown = names.filter((name) => settingName.test(name));
    const others = names.length - shown.length;
    return others === 0 ? shown : [...shown, others === 1 ? '1 other line' : `${others} other lines`];
  }

  /** Sentences about probable mistakes: misspelt names, and values in another encoding. */
  get hints(): string[] {
    const misspelt = this.unused.flatMap((name) => {
      const similar = similarName(name, this.#missing);
      return similar === undefined ? [] : [`Is ${name} a misspelling of ${similar}?`];
    });
    const notAscii = this.#notAscii.filter((name) => this.#used.has(name));
    return [...misspelt, ...notAscii.map((name) => `${latin1Note(name)}.`)];
  }

  /** Throws the error for a wrong client configuration. */
  refuse(reason: string): never {
    throw new CommandError(exitCodes.badData, [`${this.path}: ${reason}.`, ...this.hints].join(' '));
  }
}

/** Reads a client configuration, with the syntax of Java or, if it has its settings, of librdkafka. */
function settingsAt(path: string): JavaSettings {
  const bytes = readSettingsBytes(path);
  const names = parseProperties(bytes.toString('latin1')).keys();
  if (!names.some((name) => librdkafkaOnlySetting.test(name))) return javaSettings(path, bytes);

  const text = utf8Text(path, bytes);
  return { values: new Map([...parseProperties(text), ...unescapedSettings(text)]), notAscii: [] };
}

/** Parses the TLS and SASL settings as kcat does: all after the first `=` is the value. */
const unescapedSettings = (text: string): [string, string][] =>
  text.split(/\r\n|\r|\n/).flatMap((line): [string, string][] => {
    const [, name, value] = /^\s*((?:ssl|sasl)\.[a-z.]+)\s*=(.*)$/.exec(line) ?? [];
    return name === undefined || /\.(pem|jaas\.config)$/.test(name) ? [] : [[name, value!]];
  });

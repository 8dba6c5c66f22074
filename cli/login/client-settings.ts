/**
 * Reads the file of `--command-config`: settings of Kafka's Java client or of librdkafka.
 *
 * Shape   UTF-8, UTF-16 with a byte-order mark, or else Latin-1 as in Java. A backslash escapes as in Java, unless the file has names that
 *         only librdkafka knows. Values are trimmed, and `${env:NAME}` and `${file:PATH:KEY}` are replaced if `config.providers` says so.
 * Errors  `CommandError` 65. No message shows a value that may be secret.
 */
import { isUtf8 } from 'node:buffer';
import { existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { keepSecret } from '../../conformance/driver/secrets.ts';
import { parseProperties } from '../../reference/storage/directories/properties-file.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { readBytes, textOf } from '../io/text-input.ts';

const onlyOfLibrdkafka =
  /^(sasl\.(username|password|mechanisms)|sasl\.oauthbearer\.(method|config)|ssl\.(ca|key|certificate)\.(location|pem))$/;
/** A line that is no setting may be part of a password or key, so only such names are shown. */
const settingName = /^[a-z]+(\.[a-z0-9]+)+$/;
const mostBytes = 16 * 1024 * 1024;

export class ClientSettings {
  readonly path: string;
  readonly #values: ReadonlyMap<string, string>;
  readonly #used = new Set<string>();

  constructor(path: string) {
    this.path = path;
    const text = textAt(path);
    const escaped = parseProperties(text);
    const isOfJava = ![...escaped.keys()].some((name) => onlyOfLibrdkafka.test(name));
    this.#values = isOfJava ? escaped : new Map([...escaped, ...unescapedSettings(text)]);
  }

  /** The value of the first of these names that the file has. */
  get(...names: readonly string[]): string | undefined {
    const name = names.find((each) => this.#values.has(each));
    if (name === undefined) return undefined;
    this.#used.add(name);
    return this.#withVariables(name, this.#values.get(name)!.trim());
  }

  secret(...names: readonly string[]): string | undefined {
    const value = this.get(...names);
    if (value !== undefined) keepSecret(value);
    return value;
  }

  /** One of these words, in any letter case. */
  oneOf<Word extends string>(words: readonly Word[], ...names: readonly string[]): Word | undefined {
    const value = this.get(...names);
    if (!value) return undefined;
    const word = words.find((each) => each.toLowerCase() === value.toLowerCase());
    const name = names.find((each) => this.#values.has(each));
    return word ?? this.refuse(`${name} must be one of ${words.join(', ')}, without quotes or a comment`);
  }

  /** The path that a setting names. A relative one begins at the working directory, as for Kafka's tools, or else beside this file. */
  location(name: string): string | undefined {
    const named = this.get(name);
    if (!named) return undefined;
    if (named.includes('-----BEGIN')) this.refuse(`${name} must name a file, and has the content of one`);
    const found = [named, resolve(dirname(this.path), named)].find((path) => existsSync(path));
    return found ?? this.refuse(`${name} names ${named}, and there is no such file`);
  }

  file(name: string): Buffer | undefined {
    const path = this.location(name);
    return path === undefined ? undefined : bytesAt(path, `${this.path}: ${name}`);
  }

  has(name: string): boolean {
    return this.#values.has(name);
  }

  /** What nothing has asked for. */
  get unused(): string[] {
    const names = [...this.#values.keys()].filter((name) => !this.#used.has(name));
    const shown = names.filter((name) => settingName.test(name));
    const others = names.length - shown.length;
    return others === 0 ? shown : [...shown, others === 1 ? '1 other line' : `${others} other lines`];
  }

  refuse(reason: string): never {
    throw new CommandError(exitCodes.badData, `${this.path}: ${reason}.`);
  }

  #withVariables(name: string, value: string): string {
    const providers = (this.#values.get('config.providers') ?? '').split(',').map((each) => each.trim());
    return value.replace(
      /\$\{([^}:]+):(?:([^}]*):)?([^}:]*)\}/g,
      (variable, provider: string, path: string, key: string) => {
        if (!providers.includes(provider)) return variable;
        const setting = `config.providers.${provider}.class`;
        this.#used.add('config.providers').add(setting);
        const kind = /\.(EnvVar|File)ConfigProvider\s*$/.exec(this.#values.get(setting) ?? '')?.[1];
        if (kind === undefined)
          this.refuse(`${setting} must be Kafka's EnvVarConfigProvider or FileConfigProvider`);
        const found = kind === 'File' ? parseProperties(textAt(path ?? '')).get(key) : process.env[key];
        return found ?? this.refuse(`${name} needs ${variable}, which is not set`);
      },
    );
  }
}

function bytesAt(path: string, what: string): Buffer {
  const found = existsSync(path) ? statSync(path) : undefined;
  if (found && (found.isCharacterDevice() || found.size > mostBytes))
    throw new CommandError(exitCodes.badData, `${what} ${path} is a device, or larger than 16 MiB.`);
  return Buffer.from(readBytes(path, what));
}

function textAt(path: string): string {
  const what = 'The client configuration';
  const bytes = bytesAt(path, what);
  return isUtf8(bytes) || bytes.includes(0) ? textOf(bytes, `${what} ${path}`) : bytes.toString('latin1');
}

/** As kcat reads them: all after the first `=` is the value. */
const unescapedSettings = (text: string): [string, string][] =>
  text.split(/\r\n|\r|\n/).flatMap((line): [string, string][] => {
    const [, name, value] = /^\s*((?:ssl|sasl)\.[a-z.]+)\s*=(.*)$/.exec(line) ?? [];
    return name === undefined || /\.(pem|jaas\.config)$/.test(name) ? [] : [[name, value!]];
  });

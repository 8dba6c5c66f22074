/**
 * The security protocol of each listener, and the settings for one listener or one of its SASL mechanisms:
 * `listener.name.<listener>.<mechanism>.<setting>` counts before `listener.name.<listener>.<setting>`, and
 * that before `<setting>`.
 *
 * Shape   pure functions. OURS: only the file counts; these settings cannot be changed while the node runs.
 * Errors  `checkListenerValue` finds invalid values before anything reads them.
 * Source  kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/network/ListenerName.java,
 *         clients/src/main/java/org/apache/kafka/common/config/AbstractConfig.java#valuesWithPrefixOverride;
 *         KIP-103
 */
import { assert } from '../base/assert.ts';
import type { BrokerConfig } from './broker-values.ts';
import { type ConfigValue, isConfigError, parseConfigValue } from './config-value.ts';

/** In the order of their numbers in the protocol. */
export const SECURITY_PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;
export type SecurityProtocol = (typeof SECURITY_PROTOCOLS)[number];

export const PROTOCOL_MAP = 'listener.security.protocol.map';

const protocolNamed = (name: string | undefined): SecurityProtocol | undefined =>
  SECURITY_PROTOCOLS.find((protocol) => protocol === name);

const entriesOf = (config: BrokerConfig): string[][] =>
  (config.text(PROTOCOL_MAP) ?? '')
    .toUpperCase()
    .split(',')
    .filter((entry) => entry.trim() !== '')
    .map((entry) => entry.split(':').map((part) => part.trim()));

export const mappedListeners = (config: BrokerConfig): string[] => entriesOf(config).map(([name]) => name!);

/** The protocol in the map, or else the one that the listener is named after. */
export function statedProtocol(config: BrokerConfig, listener: string): SecurityProtocol | undefined {
  return protocolNamed(entriesOf(config).find(([name]) => name === listener)?.[1] ?? listener);
}

export const protocolOf = (config: BrokerConfig, listener: string): SecurityProtocol =>
  statedProtocol(config, listener) ?? 'PLAINTEXT';

export const usesTls = (protocol: SecurityProtocol): boolean => protocol.endsWith('SSL');
export const usesSasl = (protocol: SecurityProtocol): boolean => protocol.startsWith('SASL');

const PREFIXED =
  /^listener\.name\.([\w-]+)\.(?:[\w-]+\.)??((?:ssl|sasl)\..+|connections\.max\.reauth\.ms|principal\.builder\.class)$/;

/** The listener and the setting in the name of a security setting for one listener. */
export function securitySettingIn(
  name: string,
): { readonly listener: string; readonly setting: string } | undefined {
  const [, listener, setting] = PREFIXED.exec(name) ?? [];
  return listener === undefined ? undefined : { listener: listener.toUpperCase(), setting: setting! };
}

/** Such a setting would change who may connect to a listener that has TLS or SASL. */
export function securesListener(name: string, config: BrokerConfig): boolean {
  const prefixed = securitySettingIn(name);
  return prefixed !== undefined && protocolOf(config, prefixed.listener) !== 'PLAINTEXT';
}

/** Why the map of protocols or a setting for one listener is invalid, or `undefined`. */
export function checkListenerValue(config: BrokerConfig): string | undefined {
  const entries = entriesOf(config);
  for (const [at, entry] of entries.entries()) {
    if (entry.length !== 2 || protocolNamed(entry[1]) === undefined)
      return `The entry ${entry.join(':')} in ${PROTOCOL_MAP} must be a listener, a colon, and one of ${SECURITY_PROTOCOLS.join(', ')}`;
    if (entries.slice(0, at).some(([name, protocol]) => name === entry[0] && protocol !== entry[1]))
      return `${PROTOCOL_MAP} gives the listener ${entry[0]} two protocols`;
  }
  for (const [name, text] of config.layers.file) {
    if (!securesListener(name, config)) continue;
    const [, , listener = ''] = name.split('.');
    if (listener !== listener.toLowerCase()) return `Write the listener in ${name} in lower case`;
    const definition = config.definition(securitySettingIn(name)!.setting);
    const parsed = definition && parseConfigValue({ ...definition, name }, text);
    if (parsed !== undefined && isConfigError(parsed)) return parsed.message;
  }
  return undefined;
}

/** The settings as one listener sees them, or one of its mechanisms. */
export class ListenerSettings {
  readonly config: BrokerConfig;
  readonly listener: string;
  /** The prefix of the mechanism's settings, if there is a mechanism, or else that of the listener's. */
  readonly prefix: string;
  readonly #prefixes: readonly string[];

  constructor(config: BrokerConfig, listener: string, mechanism?: string) {
    const ofListener = `listener.name.${listener.toLowerCase()}.`;
    this.config = config;
    this.listener = listener;
    this.prefix = mechanism === undefined ? ofListener : `${ofListener}${mechanism.toLowerCase()}.`;
    this.#prefixes = [this.prefix, ofListener];
  }

  of(mechanism: string): ListenerSettings {
    return new ListenerSettings(this.config, this.listener, mechanism);
  }

  /** The name under which the setting counts, for messages. */
  nameOf(setting: string): string {
    const { file } = this.config.layers;
    return this.#prefixes.map((prefix) => prefix + setting).find((name) => file.has(name)) ?? setting;
  }

  /** The setting is made with exactly this prefix. */
  hasOwn(setting: string): boolean {
    return this.config.layers.file.has(this.prefix + setting);
  }

  /** `undefined` for an empty text, and for a setting that this release does not have. */
  text(setting: string): string | undefined {
    return String(this.#value(setting) ?? '') || undefined;
  }

  number(setting: string): number {
    return Number(this.#value(setting));
  }

  list(setting: string): string[] {
    return (this.text(setting)?.split(',') ?? []).filter((item) => item !== '');
  }

  #value(setting: string): ConfigValue {
    const definition = this.config.definition(setting);
    if (definition === undefined) return null;
    const parsed = parseConfigValue(definition, this.config.layers.file.get(this.nameOf(setting)) ?? null);
    assert(!isConfigError(parsed), `${setting} was checked at the start`);
    return parsed.value;
  }
}

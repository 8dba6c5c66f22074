/**
 * All that the settings of a node say about authentication: what each listener asks of its clients, and how
 * the node logs in at others.
 *
 * Shape   `nodeSecurity` is called once, before the node starts.
 * Errors  a sentence for settings that are invalid, and for those that would restrict access in a way that
 *         this broker lacks.
 * Source  kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/network/ChannelBuilders.java#create;
 *         KIP-684
 */
import type { BrokerConfig } from '../../../core/config/broker-config.ts';
import {
  ListenerSettings,
  mappedListeners,
  PROTOCOL_MAP,
  protocolOf,
  type SecurityProtocol,
  statedProtocol,
  usesSasl,
  usesTls,
} from '../../../core/config/listener-settings.ts';
import { controllerListener, interBrokerListener } from '../../../core/config/listeners.ts';
import type { Cryptography, KeySets } from '../../../core/ports/cryptography.ts';
import type { LoginPorts } from '../mechanisms/mechanism.ts';
import { TokenSecrets } from '../stored/token-secrets.ts';
import { InvalidSetting, refuse } from './invalid-setting.ts';
import { knownClass } from './login-modules.ts';
import { type PeerSecurity, peerSecurity } from './peer-security.ts';
import { type PrincipalMapping, principalMapping } from './principal-mapping.ts';
import { type SaslParts, type SaslSettings, saslSettings } from './sasl-settings.ts';

export type ClientAuth = 'none' | 'requested' | 'required';

export interface ListenerSecurity {
  readonly name: string;
  readonly protocol: SecurityProtocol;
  readonly tls: { readonly clientAuth: ClientAuth; readonly userOf: PrincipalMapping } | undefined;
  readonly sasl: SaslSettings | undefined;
}

export interface NodeSecurity {
  /** The listeners of a broker, in the order in which they were given. */
  readonly listeners: readonly ListenerSecurity[];
  /** The listener of a controller that other nodes reach. */
  readonly controller: ListenerSecurity | undefined;
  /** The listener whose settings count between brokers. */
  readonly peerListener: string;
  readonly toBrokers: PeerSecurity;
  readonly toControllers: PeerSecurity;
  /** Absent without `delegation.token.secret.key`. */
  readonly tokens: TokenSecrets | undefined;
  readonly cryptography: Cryptography;
  /** The URLs of the keys that the host must load, and after how many milliseconds it loads them again. */
  readonly keySetUrls: ReadonlyMap<string, number>;
}

/** Where a node stands in its cluster. */
export interface NodeRoles {
  /** The names of the listeners that its broker accepts connections on. */
  readonly listeners: readonly string[];
  readonly isController: boolean;
  readonly reachesBrokers: boolean;
  readonly reachesControllers: boolean;
}

export interface SecurityPorts extends LoginPorts {
  /** Without them every signed token is refused. */
  readonly keySets?: KeySets | undefined;
}

const NO_KEYS: KeySets = { keysAt: () => [], missed: () => undefined };

export function nodeSecurity(
  config: BrokerConfig,
  roles: NodeRoles,
  ports: SecurityPorts,
): NodeSecurity | { readonly refused: string } {
  try {
    return readSecurity(config, roles, ports);
  } catch (error) {
    if (error instanceof InvalidSetting) return { refused: error.message };
    throw error;
  }
}

function readSecurity(config: BrokerConfig, roles: NodeRoles, ports: SecurityPorts): NodeSecurity {
  const { cryptography, random, keySets = NO_KEYS } = ports;
  const secretKey = config.text('delegation.token.secret.key') || config.text('delegation.token.master.key');
  const tokens = secretKey ? new TokenSecrets(secretKey, ports) : undefined;
  const keySetUrls = new Map<string, number>();
  const keySetsWith = (url: string, refreshMs: number): KeySets => {
    keySetUrls.set(url, refreshMs);
    return keySets;
  };
  const settingsOf = (name: string): ListenerSettings => new ListenerSettings(config, name);
  const read = (name: string): ListenerSecurity =>
    listenerSecurity(settingsOf(name), { cryptography, random, tokens, keySetsWith });
  const peerListener = peerListenerOf(config, roles.listeners);
  const ofControllers = controllerListener(config);
  checkProtocols(config, roles);
  return {
    listeners: roles.listeners.map(read),
    controller: roles.isController ? read(ofControllers) : undefined,
    peerListener,
    toBrokers: roles.reachesBrokers
      ? peerSecurity(settingsOf(peerListener), 'sasl.mechanism.inter.broker.protocol', ports)
      : {},
    toControllers: roles.reachesControllers
      ? peerSecurity(settingsOf(ofControllers), 'sasl.mechanism.controller.protocol', ports)
      : {},
    tokens,
    cryptography,
    keySetUrls,
  };
}

/** OURS: brokers that do not have the named listener reach each other on their first one. */
function peerListenerOf(config: BrokerConfig, listeners: readonly string[]): string {
  const named = interBrokerListener(config);
  if (listeners.length === 0 || listeners.includes(named)) return named;
  if (protocolOf(config, named) !== 'PLAINTEXT')
    refuse(
      `Brokers would talk to each other on the listener ${named}, which is not in listeners: add it there`,
    );
  return listeners[0]!;
}

/** No listener may be open by mistake. */
function checkProtocols(config: BrokerConfig, { listeners, reachesControllers }: NodeRoles): void {
  const { file, warn } = config.layers;
  const isSecured = (name: string): boolean => protocolOf(config, name) !== 'PLAINTEXT';
  const ofControllers = controllerListener(config);
  if (listeners.some(isSecured)) {
    const unstated = listeners.find((name) => statedProtocol(config, name) === undefined);
    if (unstated !== undefined)
      refuse(`The listener ${unstated} has no security protocol: add it to ${PROTOCOL_MAP}`);
    if (!reachesControllers || statedProtocol(config, ofControllers) !== undefined) return;
    const open = `The controllers accept any client in plaintext: ${PROTOCOL_MAP} has no entry ${ofControllers}`;
    // A node with a PLAINTEXT listener is not meant to be closed.
    if (!listeners.every(isSecured)) warn?.(open);
    else refuse(`${open}. Add one with their protocol, or ${ofControllers}:PLAINTEXT if you mean that`);
  } else if (listeners.length > 0 && !file.has('listeners')) {
    // Kafka's default gives each protocol a listener of its name, which need not exist.
    const isMeant = (name: string): boolean => name !== protocolOf(config, name) && name !== ofControllers;
    const unused = mappedListeners(config).find((name) => isSecured(name) && isMeant(name));
    if (unused !== undefined)
      refuse(
        `${PROTOCOL_MAP} secures the listener ${unused}, but the only listener is ${listeners[0]}: set listeners`,
      );
  }
}

/** The text of a variable would count as the password. */
function checkNoVariables({ layers: { file } }: BrokerConfig): void {
  if (!file.get('config.providers')?.trim()) return;
  for (const [name, text] of file)
    if (/\b(ssl|sasl|token)\./.test(name) && /\$\{[\w-]+:/.test(text))
      refuse(
        `${name} has a variable of config.providers, which this broker does not replace: write the value`,
      );
}

function listenerSecurity(settings: ListenerSettings, parts: SaslParts): ListenerSecurity {
  const { config, listener: name } = settings;
  const protocol = protocolOf(config, name);
  if (protocol !== 'PLAINTEXT') checkNoVariables(config);
  if (protocol !== 'PLAINTEXT' || config.text('authorizer.class.name'))
    knownClass(settings, 'principal.builder.class', ['DefaultKafkaPrincipalBuilder']);
  return {
    name,
    protocol,
    tls: usesTls(protocol) ? tlsRules(settings, protocol) : undefined,
    sasl: usesSasl(protocol) ? saslSettings(settings, parts) : undefined,
  };
}

function tlsRules(settings: ListenerSettings, protocol: SecurityProtocol): ListenerSecurity['tls'] {
  knownClass(settings, 'ssl.engine.factory.class', ['DefaultSslEngineFactory']);
  const asked = (settings.text('ssl.client.auth') ?? 'none') as ClientAuth;
  const counts = protocol === 'SSL' || settings.hasOwn('ssl.client.auth');
  if (!counts && asked !== 'none')
    settings.config.layers.warn?.(
      `ssl.client.auth applies to SASL_SSL only when set as ${settings.prefix}ssl.client.auth`,
    );
  return {
    clientAuth: counts ? asked : 'none',
    userOf: principalMapping(settings.text('ssl.principal.mapping.rules') ?? ''),
  };
}

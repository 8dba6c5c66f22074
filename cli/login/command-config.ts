/**
 * Turns the file of `--command-config` into the TLS and SASL login with which ktck connects to a secured
 * broker.
 *
 * Errors  `CommandError` 65 for a file that cannot be honoured, before any connection is made.
 */
import type { Login } from '../../conformance/driver/security/access.ts';
import { InvalidSetting } from '../../reference/security/authentication/settings/invalid-setting.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { ClientSettings } from './client-settings.ts';
import { type SaslLogin, saslOf } from './sasl-settings.ts';
import { tlsOf } from './tls-settings.ts';

export interface CommandConfig extends Omit<SaslLogin, 'sasl' | 'unusedOptions'> {
  readonly login: Login;
}

interface Surroundings {
  readonly allowRemote: readonly string[];
  readonly progress: (line: string) => void;
}

const protocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;

/** Reads the login of the file that `--command-config` names. */
export async function readCommandConfig(path: string, surroundings: Surroundings): Promise<CommandConfig> {
  try {
    return await configOf(new ClientSettings(path), surroundings);
  } catch (error) {
    if (!(error instanceof InvalidSetting)) throw error;
    const where = error.message.startsWith(path) ? 'The client configuration' : `${path}:`;
    throw new CommandError(exitCodes.badData, `${where} ${error.message}.`);
  }
}

/** Derives the TLS and SASL login from a client's settings, and warns about those that are not used. */
async function configOf(
  settings: ClientSettings,
  { allowRemote, progress }: Surroundings,
): Promise<CommandConfig> {
  const protocol = settings.oneOf(protocols, 'security.protocol');
  if (protocol === undefined && settings.unused.some((name) => /^(ssl|sasl)\./.test(name)))
    settings.refuse(`security.protocol is missing: set it to one of ${protocols.join(', ')}`);
  const tls = protocol?.endsWith('SSL') ? await tlsOf(settings) : undefined;
  const {
    sasl,
    unusedOptions = [],
    ...account
  } = protocol?.startsWith('SASL') ? await saslOf(settings, allowRemote) : { sasl: undefined };
  const unused = [...settings.unused, ...unusedOptions.map((name) => `${name} in sasl.jaas.config`)];
  if (unused.length > 0) progress(`Not used from ${settings.path}: ${unused.join(', ')}.`);
  for (const hint of settings.hints) progress(`${settings.path}: ${hint}`);
  return { ...account, login: { ...(tls && { tls }), ...(sasl && { sasl }) } };
}

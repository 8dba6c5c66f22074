/**
 * The file of `--command-config` as a login.
 *
 * Errors  `CommandError` 65 for a file that cannot be honoured, before any connection is made.
 */
import type { Login } from '../../conformance/driver/access.ts';
import { ClientSettings } from './client-settings.ts';
import { type SaslLogin, saslOf } from './sasl-settings.ts';
import { tlsOf } from './tls-settings.ts';

export interface CommandConfig extends Omit<SaslLogin, 'sasl'> {
  readonly login: Login;
}

interface Surroundings {
  readonly allowRemote: readonly string[];
  readonly progress: (line: string) => void;
}

const protocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;

export async function readCommandConfig(
  path: string,
  { allowRemote, progress }: Surroundings,
): Promise<CommandConfig> {
  const settings = new ClientSettings(path);
  const protocol = settings.oneOf(protocols, 'security.protocol');
  if (protocol === undefined && settings.unused.some((name) => /^(ssl|sasl)\./.test(name)))
    settings.refuse(`security.protocol is missing: set it to one of ${protocols.join(', ')}`);
  const tls = protocol?.endsWith('SSL') ? await tlsOf(settings) : undefined;
  const { sasl, ...account } = protocol?.startsWith('SASL')
    ? saslOf(settings, allowRemote)
    : { sasl: undefined };
  const { unused } = settings;
  if (unused.length > 0) progress(`Not used from ${path}: ${unused.join(', ')}.`);
  return { ...account, login: { ...(tls && { tls }), ...(sasl && { sasl }) } };
}

/**
 * Reads the logins for a secured broker: that of ktck itself, and those of the users with which the cases
 * test permissions. The command line and the subject file name their client configurations.
 *
 * Errors  `CommandError` 65.
 */
import { X509Certificate } from 'node:crypto';
import { dirname, resolve } from 'node:path';
import {
  type Access,
  protocolOf,
  type StatedAccount,
  type StatedSecurity,
} from '../../conformance/driver/security/access.ts';
import type { AdapterOptions } from '../../conformance/driver/subject/subject.ts';
import { readKeyStore } from '../../reference/hosts/node/formats/key-stores.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { readBytes } from '../io/text-input.ts';
import type { SecurityKeys, SubjectFile, UserKeys } from '../subjects/subject-keys.ts';
import { type CommandConfig, readCommandConfig } from './command-config.ts';

export interface AccessChoice {
  /** The file of `--command-config`, which wins over that of the subject file. */
  readonly commandConfig?: string | undefined;
  /** The file of `--adapter`. */
  readonly adapter?: string | undefined;
  readonly described?: { readonly path: string; readonly file: SubjectFile } | undefined;
}

/** Reads the login and the accounts that the flags or the subject file state. */
export async function accessOf(
  { commandConfig, described }: AccessChoice,
  options: AdapterOptions,
): Promise<Access> {
  const stated = described?.file.commandConfig;
  const path = commandConfig ?? (stated && beside(described!.path, stated));
  const main = path === undefined ? { login: {} } : await readCommandConfig(path, options);
  if (!described?.file.security) return { login: main.login };
  return {
    login: main.login,
    security: await securityOf(described.path, described.file.security, main, options),
  };
}

/** Resolves a path relative to the subject file. */
const beside = (subjectFile: string, path: string): string => resolve(dirname(subjectFile), path);

/** Throws the error for a wrong subject file. */
function refuse(path: string, reason: string): never {
  throw new CommandError(exitCodes.badData, `${path}: ${reason}.`);
}

/** Converts the key `security` of a subject file into accounts, listeners and the certificate authority. */
async function securityOf(
  path: string,
  keys: SecurityKeys,
  main: CommandConfig,
  options: AdapterOptions,
): Promise<StatedSecurity> {
  const { listeners = {}, authorizer = false, setScramCredentials = false, certificateAuthority } = keys;
  const administrator =
    accountOf(main, keys.administrator ?? {}) ??
    refuse(path, 'add security.administrator.principal: the login does not show it');
  const users: StatedAccount[] = [];
  for (const user of keys.users ?? []) {
    const config = await readCommandConfig(beside(path, user.commandConfig), options);
    const account =
      accountOf(config, user) ??
      refuse(path, `add the principal of the user with ${user.commandConfig}: the login does not show it`);
    const protocol = protocolOf(config.login);
    if (protocol !== protocolOf(main.login) && !(protocol in listeners))
      refuse(
        path,
        `${user.commandConfig} has the protocol ${protocol}: add its listener to security.listeners`,
      );
    if (
      [administrator, ...users].some(
        ({ name, principal }) => name === account.name || principal === account.principal,
      )
    )
      refuse(
        path,
        `${account.principal} is named twice: each user needs an account of its own, different from that of the administrator`,
      );
    users.push(account);
  }
  return {
    administrator,
    users,
    hasAuthorizer: authorizer,
    isScramSettable: setScramCredentials,
    listeners,
    ...(certificateAuthority && { authority: await authorityAt(beside(path, certificateAuthority)) }),
  };
}

/**
 * Combines a login with what the subject file states about its user; `undefined` if the principal is not
 * known.
 */
function accountOf(
  { login, user, password, mechanism }: CommandConfig,
  stated: Omit<UserKeys, 'commandConfig'>,
): StatedAccount | undefined {
  const name = user ?? (login.sasl ? undefined : nameInCertificate(login.tls?.cert as string | undefined));
  const principal = stated.principal ?? (name && `User:${name}`);
  if (!principal) return undefined;
  const mechanisms = stated.mechanisms ?? (mechanism ? [mechanism] : []);
  return {
    login,
    name: user ?? principal.slice(principal.indexOf(':') + 1),
    principal,
    ...(password !== undefined && { password }),
    mechanisms: mechanisms.filter((each) => password !== undefined || each === 'OAUTHBEARER'),
  };
}

/** Returns the user name of a certificate, as Kafka derives it without mapping rules. */
const nameInCertificate = (cert: string | undefined): string =>
  cert === undefined ? 'ANONYMOUS' : new X509Certificate(cert).subject.split('\n').toReversed().join(',');

/** Reads the certificate and key of a certificate authority from a PEM file. */
async function authorityAt(path: string): Promise<NonNullable<StatedSecurity['authority']>> {
  const found = await readKeyStore(Buffer.from(readBytes(path, 'The certificate authority')), {});
  if (typeof found !== 'string') return found;
  return refuse(
    path,
    'a certificate authority needs its certificate and its key, not encrypted, in one PEM file',
  );
}

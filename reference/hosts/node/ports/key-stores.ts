/**
 * The key store and the trust store that the settings of a listener name.
 *
 * Errors  `InvalidSetting` that names the setting, and repeats no password.
 */
import { statSync } from 'node:fs';
import type { ListenerSettings } from '../../../core/config/listener-settings.ts';
import { refuse } from '../../../security/authentication/settings/invalid-setting.ts';
import { type OwnKey, readKeyStore, readTrustStore } from '../formats/key-stores.ts';
import { readSettingsBytes } from '../formats/settings-file.ts';

export async function readOwnKey(settings: ListenerSettings): Promise<OwnKey> {
  const content =
    inline(settings, 'ssl.keystore.key', 'ssl.keystore.certificate.chain') ??
    inFile(settings, 'ssl.keystore.location', 'ssl.keystore.type') ??
    refuse(`The listener ${settings.listener} needs a key: set ssl.keystore.location, or ssl.keystore.key`);
  const passwords = { store: settings.text('ssl.keystore.password'), key: settings.text('ssl.key.password') };
  const own = await readKeyStore(content, passwords);
  return typeof own === 'string' ? refuse(`The key store of the listener ${settings.listener} ${own}`) : own;
}

/** `undefined` without a trust store: the public authorities count then, as in Java. */
export async function readTrusted(settings: ListenerSettings): Promise<string[] | undefined> {
  const content =
    inline(settings, 'ssl.truststore.certificates') ??
    inFile(settings, 'ssl.truststore.location', 'ssl.truststore.type');
  const trusted = content && (await readTrustStore(content, settings.text('ssl.truststore.password')));
  if (typeof trusted === 'string') refuse(`The trust store of the listener ${settings.listener} ${trusted}`);
  return trusted;
}

function inline(settings: ListenerSettings, ...names: readonly string[]): Buffer | undefined {
  const texts = names.flatMap((name) => settings.text(name) ?? []);
  return texts.length === 0 ? undefined : Buffer.from(texts.join('\n'));
}

function inFile(settings: ListenerSettings, location: string, type: string): Buffer | undefined {
  const path = settings.text(location);
  if (path === undefined) return undefined;
  if (!['PEM', 'JKS', 'PKCS12'].includes(settings.text(type)?.toUpperCase() ?? ''))
    refuse(`${settings.nameOf(type)} must be PEM, JKS or PKCS12`);
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    refuse(`${settings.nameOf(location)} is not a file: ${path}`);
  return readSettingsBytes(path);
}

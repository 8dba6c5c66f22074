/**
 * Key stores and trust stores in Kafka's three formats, as PEM texts for Node.js.
 *
 * Shape   the library for JKS and PKCS12 is loaded only for such a file.
 * Errors  `InvalidSetting` that names the setting, and repeats no password.
 * Source  kafka@1eb7644:clients/src/main/java/org/apache/kafka/common/security/ssl/DefaultSslEngineFactory.java; KIP-651
 */
import { readFileSync, statSync } from 'node:fs';
import type { ListenerSettings } from '../../../core/config/listener-settings.ts';
import { refuse } from '../../../security/authentication/settings/invalid-setting.ts';

export interface OwnKey {
  readonly key: string;
  /** The certificate of the key, then those of its issuers. */
  readonly cert: string;
  readonly passphrase?: string;
}

type Store = 'keystore' | 'truststore';
type Entries = Readonly<Record<string, Partial<OwnKey & { readonly ca: string }>>>;

/** In a properties file a block often stands on one line. */
function blocksIn(text: string, label: RegExp): string[] {
  const blocks = [...text.matchAll(/-----BEGIN ([A-Z ]+)-----([^-]+)-----END \1-----/g)];
  return blocks
    .filter(([, name]) => label.test(name!))
    .map(([, name, body]) => {
      const lines = body!.replace(/\s/g, '').replace(/.{1,64}/g, '$&\n');
      return `-----BEGIN ${name}-----\n${lines}-----END ${name}-----\n`;
    });
}

const certificatesIn = (text: string): string[] => blocksIn(text, /^CERTIFICATE$/);

export async function readOwnKey(settings: ListenerSettings): Promise<OwnKey> {
  const inline = ['ssl.keystore.key', 'ssl.keystore.certificate.chain'].map(
    (name) => settings.text(name) ?? '',
  );
  const text = inline.join('\n').trim() || (await storeText(settings, 'keystore'));
  if (text === undefined)
    refuse(`The listener ${settings.listener} needs a key: set ssl.keystore.location, or ssl.keystore.key`);
  const [key] = blocksIn(text, /PRIVATE KEY$/);
  const chain = certificatesIn(text);
  if (key === undefined || chain.length === 0)
    refuse(`The key store of the listener ${settings.listener} must have a private key and its certificate`);
  const passphrase = settings.text('ssl.key.password');
  return { key, cert: chain.join(''), ...(passphrase !== undefined && { passphrase }) };
}

/** `undefined` without a trust store: the public authorities count then, as in Java. */
export async function readTrusted(settings: ListenerSettings): Promise<string[] | undefined> {
  const text = settings.text('ssl.truststore.certificates') ?? (await storeText(settings, 'truststore'));
  const trusted = text === undefined ? undefined : certificatesIn(text);
  if (trusted?.length === 0)
    refuse(`The trust store of the listener ${settings.listener} has no certificate`);
  return trusted;
}

async function storeText(settings: ListenerSettings, store: Store): Promise<string | undefined> {
  const [location, type, password] =
    store === 'keystore'
      ? ['ssl.keystore.location', 'ssl.keystore.type', 'ssl.keystore.password']
      : ['ssl.truststore.location', 'ssl.truststore.type', 'ssl.truststore.password'];
  const path = settings.text(location);
  if (path === undefined) return undefined;
  const format = settings.text(type)?.toUpperCase() ?? '';
  if (!['PEM', 'JKS', 'PKCS12'].includes(format))
    refuse(`${settings.nameOf(type)} must be PEM, JKS or PKCS12`);
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    refuse(`${settings.nameOf(location)} is no file: ${path}`);
  if (format === 'PEM') return readFileSync(path, 'latin1');
  const { default: library } = await import('jks-js');
  try {
    const entries: Entries = library.toPem(
      readFileSync(path),
      settings.text(password) ?? '',
      settings.text('ssl.key.password'),
    );
    return textOf(entries, store);
  } catch {
    return refuse(
      `${path} cannot be read as ${format}: check ${settings.nameOf(type)} and ${settings.nameOf(password)}`,
    );
  }
}

/** Of several keys the first counts. */
function textOf(entries: Entries, store: Store): string {
  const all = Object.values(entries);
  if (store === 'truststore')
    return all.map(({ ca, cert = '' }) => ca ?? certificatesIn(cert)[0] ?? '').join('\n');
  const { key = '', cert = '' } = all.find((entry) => entry.key !== undefined) ?? {};
  return `${key}\n${cert}`;
}

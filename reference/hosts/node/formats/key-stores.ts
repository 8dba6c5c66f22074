/**
 * Key stores and trust stores as PEM texts for Node.js. The content decides between PEM, JKS and PKCS12, as
 * in Java, where the type JKS also reads PKCS12.
 *
 * Shape   the libraries for JKS and PKCS12 are loaded only for such a file.
 * Errors  a reason as text, which follows the name of the store and shows nothing of its content.
 * Source  kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/security/ssl/DefaultSslEngineFactory.java;
 *         KIP-651
 */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import type { KeyEntry, StoreEntries } from './store-entries.ts';

export interface OwnKey {
  readonly key: string;
  /** The certificate of the key, then those of its issuers. */
  readonly cert: string;
}

export interface Passwords {
  readonly store?: string | undefined;
  readonly key?: string | undefined;
}

const JKS_MAGIC = 'feedfeed';
const DER_SEQUENCE = 0x30;

/** Reads the first key of a key store, or returns an error message. */
export async function readKeyStore(content: Buffer, passwords: Passwords): Promise<OwnKey | string> {
  const entries = await entriesOf(content, passwords.store);
  if (typeof entries === 'string') return entries;
  for (const entry of entries.keys) {
    const key = opened(entry, passwords.key) ?? opened(entry, passwords.store);
    if (key === undefined) return 'has a key that cannot be opened: ssl.key.password is wrong or missing';
    const own = withChain(key, entry.certificates);
    if (own.cert !== '') return own;
  }
  return 'has no private key with its certificate';
}

export async function readTrustStore(content: Buffer, password?: string): Promise<string[] | string> {
  const entries = await entriesOf(content, password);
  if (typeof entries === 'string') return entries;
  return entries.trusted.length === 0 ? 'has no certificate' : entries.trusted.map(String);
}

async function entriesOf(content: Buffer, password: string | undefined): Promise<StoreEntries | string> {
  const isJks = content.toString('hex', 0, 4) === JKS_MAGIC;
  const isPem = !isJks && content.includes('-----BEGIN ');
  if (!isPem && !isJks && content[0] !== DER_SEQUENCE) return 'is neither PEM, JKS nor PKCS12';
  try {
    if (isPem) return pemEntries(content.toString('latin1'));
    if (isJks) return (await import('./jks.ts')).jksEntries(content, password);
    return ofDerCertificate(content) ?? (await import('./pkcs12.ts')).pkcs12Entries(content, password);
  } catch {
    return isPem
      ? 'has a certificate that is damaged'
      : 'cannot be opened: the password is wrong or missing, or the file is damaged';
  }
}

function opened({ open }: KeyEntry, password = ''): KeyObject | undefined {
  try {
    return open(password);
  } catch {
    return undefined;
  }
}

/** A properties file joins the lines of a PEM text, with or without blanks. */
function pemBlocks(text: string): { readonly label: string; readonly pem: string }[] {
  return [...text.matchAll(/-----BEGIN ([A-Z0-9 ]+)-----([\s\S]*?)-----END \1-----/g)].map(
    ([whole, label, body]) => {
      if (body!.includes('Proc-Type:')) return { label: label!, pem: whole };
      const lines = body!.replace(/\\n|\s/g, '').match(/.{1,64}/g) ?? [];
      return {
        label: label!,
        pem: [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----\n`].join('\n'),
      };
    },
  );
}

function pemEntries(text: string): StoreEntries {
  const blocks = pemBlocks(text);
  const certificates = blocks
    .filter(({ label }) => label.endsWith('CERTIFICATE'))
    .map(({ pem }) => new X509Certificate(pem));
  const keys = blocks
    .filter(({ label }) => label.endsWith('PRIVATE KEY'))
    .map(({ pem }) => ({
      open: (passphrase: string) => createPrivateKey({ key: pem, passphrase }),
      certificates,
    }));
  return { keys, trusted: certificates };
}

/** The certificate of the key comes first. The chain is empty if there is none. */
function withChain(key: KeyObject, certificates: readonly X509Certificate[]): OwnKey {
  const own = certificates.find((certificate) => certificate.checkPrivateKey(key));
  const chain = own ? [own] : [];
  for (const last of chain) {
    const issuer = certificates.find((each) => !chain.includes(each) && last.checkIssued(each));
    if (issuer) chain.push(issuer);
  }
  return { key: key.export({ type: 'pkcs8', format: 'pem' }) as string, cert: chain.join('') };
}

function ofDerCertificate(content: Buffer): StoreEntries | undefined {
  try {
    return { keys: [], trusted: [new X509Certificate(content)] };
  } catch {
    return undefined;
  }
}

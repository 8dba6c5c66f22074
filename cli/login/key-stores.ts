/**
 * Reads keys and certificates from PEM, JKS and PKCS12. The content decides the format, as in Java, where the type JKS also reads PKCS12.
 *
 * Errors  a reason as text, which shows nothing of the content.
 */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';

/** All as PEM. */
export interface Store {
  readonly keys: readonly { readonly key: string; readonly cert: string }[];
  readonly certificates: readonly string[];
}

export interface Passwords {
  readonly store?: string | undefined;
  readonly key?: string | undefined;
}

const jksMagic = 0xfeedfeed;
const derSequence = 0x30;
const wrongPassword = 'cannot be opened: the password is wrong or missing, or the file is damaged';

export async function readStore(content: Buffer, passwords: Passwords): Promise<Store | string> {
  const isPem = content.includes('-----BEGIN ');
  const isJks = content.length > 4 && content.readUInt32BE(0) === jksMagic;
  if (!isPem && !isJks && content[0] !== derSequence) return 'is neither PEM, JKS nor PKCS12';
  try {
    if (isPem) return ofPem(content.toString('latin1'), passwords.key);
    return (isJks ? undefined : ofDerCertificate(content)) ?? (await ofJava(content, isJks, passwords));
  } catch {
    return wrongPassword;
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

function ofPem(text: string, passphrase = ''): Store {
  const blocks = pemBlocks(text);
  const certificates = blocks
    .filter(({ label }) => label.endsWith('CERTIFICATE'))
    .map(({ pem }) => new X509Certificate(pem));
  const keys = blocks
    .filter(({ label }) => label.endsWith('PRIVATE KEY'))
    .map(({ pem }) => createPrivateKey({ key: pem, passphrase }));
  return { keys: keys.map((key) => withChain(key, certificates)), certificates: certificates.map(String) };
}

/** The certificate of the key comes first. The chain is empty if there is none. */
function withChain(key: KeyObject, certificates: readonly X509Certificate[]): Store['keys'][number] {
  const own = certificates.find((certificate) => certificate.checkPrivateKey(key));
  const chain = own ? [own] : [];
  for (const last of chain) {
    const issuer = certificates.find((each) => !chain.includes(each) && last.checkIssued(each));
    if (issuer) chain.push(issuer);
  }
  return { key: key.export({ type: 'pkcs8', format: 'pem' }) as string, cert: chain.join('') };
}

function ofDerCertificate(content: Buffer): Store | undefined {
  try {
    return { keys: [], certificates: [String(new X509Certificate(content))] };
  } catch {
    return undefined;
  }
}

async function ofJava(content: Buffer, isJks: boolean, { store = '', key }: Passwords): Promise<Store> {
  const { default: jks } = await import('jks-js');
  const entries = isJks ? Object.values(jks.toPem(content, store, key)) : await pkcs12Entries(content, store);
  return ofPem(entries.flatMap((entry) => Object.values(entry)).join('\n'));
}

/** The library wants a name for each entry, and keeps one certificate of a name. Files of OpenSSL have no names, and chains have several. */
async function pkcs12Entries(content: Buffer, password: string): Promise<object[]> {
  const { default: Parser } = await import('jks-js/lib/keystore/PKCS12Parser.js');
  const parser = new Parser(content, password);
  const bags = parser.parse().map((bag, at) => ({ ...bag, attributes: { friendlyName: [`entry ${at}`] } }));
  return Object.values(parser.toPem(bags));
}

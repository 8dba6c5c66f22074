/**
 * A certificate authority for tests, which issues certificates with new P-256 keys.
 *
 * Shape   keys and certificates are PEM. Subjects are written as in RFC 2253, so as Kafka's principals:
 *         `CN=carol,O=Acme`.
 */
import { createPrivateKey, KeyObject, webcrypto } from 'node:crypto';
import type * as X509 from '@peculiar/x509';

export interface KeyAndCertificate {
  /** PKCS #8, not encrypted. */
  readonly key: string;
  readonly cert: string;
}

export interface CertificateOptions {
  /** The host names and IP addresses of a server. */
  readonly hosts?: readonly string[];
  readonly isExpired?: boolean;
}

export interface Authority {
  readonly cert: string;
  /** Key and certificate in one text, for another process that issues certificates. */
  withKey(): string;
  issue(subject: string, options?: CertificateOptions): Promise<KeyAndCertificate>;
}

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const dayMs = 24 * 60 * 60 * 1000;

const daysFromNow = (days: number): Date => new Date(Date.now() + days * dayMs);
const pemOf = (key: webcrypto.CryptoKey): string =>
  KeyObject.from(key).export({ type: 'pkcs8', format: 'pem' }) as string;
const newKeys = async (): Promise<CryptoKeyPair> =>
  (await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify'])) as CryptoKeyPair;

const curves: Readonly<Record<string, string>> = {
  prime256v1: 'P-256',
  secp384r1: 'P-384',
  secp521r1: 'P-521',
};

interface Signer {
  readonly own: X509.X509Certificate;
  readonly signingKey: CryptoKey;
}

async function newSigner(x509: typeof X509, name: string): Promise<Signer> {
  const keys = await newKeys();
  const own = await x509.X509CertificateGenerator.createSelfSigned({
    name,
    keys,
    notBefore: daysFromNow(-3),
    notAfter: daysFromNow(30),
    signingAlgorithm: algorithm,
    extensions: [new x509.BasicConstraintsExtension(true, undefined, true)],
  });
  return { own, signingKey: keys.privateKey };
}

async function signerOf(x509: typeof X509, { key, cert }: KeyAndCertificate): Promise<Signer> {
  const parsed = createPrivateKey(key);
  const namedCurve = curves[parsed.asymmetricKeyDetails?.namedCurve ?? ''];
  const kind = namedCurve
    ? { name: 'ECDSA', namedCurve }
    : { name: parsed.asymmetricKeyType === 'rsa' ? 'RSASSA-PKCS1-v1_5' : 'Ed25519', hash: 'SHA-256' };
  const der = parsed.export({ type: 'pkcs8', format: 'der' });
  const signingKey = (await webcrypto.subtle.importKey('pkcs8', der, kind, true, ['sign'])) as CryptoKey;
  return { own: new x509.X509Certificate(cert), signingKey };
}

/** A new authority with this name, or one that exists. */
export async function makeAuthority(
  from: string | KeyAndCertificate = 'CN=ktck test authority',
): Promise<Authority> {
  await import('reflect-metadata');
  const x509: typeof X509 = await import('@peculiar/x509');
  const { own, signingKey } = await (typeof from === 'string' ? newSigner(x509, from) : signerOf(x509, from));
  const issue: Authority['issue'] = async (subject, { hosts = [], isExpired = false } = {}) => {
    const { publicKey, privateKey } = await newKeys();
    const names = hosts.map((value) => ({
      type: /^[\d.]+$|:/.test(value) ? ('ip' as const) : ('dns' as const),
      value,
    }));
    const certificate = await x509.X509CertificateGenerator.create({
      // RFC 2253 writes the parts of a name in reverse order.
      subject: new x509.Name(subject).toJSON().toReversed(),
      issuer: own.subjectName,
      notBefore: daysFromNow(-2),
      notAfter: daysFromNow(isExpired ? -1 : 30),
      signingAlgorithm: { hash: 'SHA-256', ...signingKey.algorithm },
      publicKey,
      signingKey,
      extensions: names.length > 0 ? [new x509.SubjectAlternativeNameExtension(names)] : [],
    });
    return { key: pemOf(privateKey), cert: `${certificate.toString('pem')}\n` };
  };
  const cert = `${own.toString('pem')}\n`;
  return { cert, issue, withKey: () => pemOf(signingKey) + cert };
}

/**
 * A certificate authority for tests, with P-256 keys that exist only in this process.
 *
 * Shape   keys and certificates are PEM. Subjects are written as in RFC 2253, so as Kafka's principals: `CN=carol,O=Acme`.
 */
import { KeyObject, webcrypto } from 'node:crypto';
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
  issue(subject: string, options?: CertificateOptions): Promise<KeyAndCertificate>;
}

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const dayMs = 24 * 60 * 60 * 1000;

const daysFromNow = (days: number): Date => new Date(Date.now() + days * dayMs);
const newKeys = async (): Promise<CryptoKeyPair> =>
  (await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify'])) as CryptoKeyPair;

export async function makeAuthority(name = 'CN=ktck test authority'): Promise<Authority> {
  await import('reflect-metadata');
  const x509: typeof X509 = await import('@peculiar/x509');
  const keys = await newKeys();
  const own = await x509.X509CertificateGenerator.createSelfSigned({
    name,
    keys,
    notBefore: daysFromNow(-3),
    notAfter: daysFromNow(30),
    signingAlgorithm: algorithm,
    extensions: [new x509.BasicConstraintsExtension(true, undefined, true)],
  });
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
      signingAlgorithm: algorithm,
      publicKey,
      signingKey: keys.privateKey,
      extensions: names.length > 0 ? [new x509.SubjectAlternativeNameExtension(names)] : [],
    });
    const key = KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' }) as string;
    return { key, cert: `${certificate.toString('pem')}\n` };
  };
  return { cert: `${own.toString('pem')}\n`, issue };
}

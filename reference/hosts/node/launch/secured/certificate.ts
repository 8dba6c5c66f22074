/**
 * A key and a certificate that it has signed itself, for the brokers of one test. Clients trust this
 * certificate as their authority.
 */
import { KeyObject, webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import { runInThisContext } from 'node:vm';
import type * as X509 from '@peculiar/x509';
import { requireDirectly } from '../../ports/require-directly.ts';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const DAY_MS = 86_400_000;
const VALID_DAYS = 30;

/**
 * Without a flag Jest refuses `import()`. The library then runs outside of Jest's sandbox, and takes only the
 * `Date` of that context.
 */
async function library(): Promise<{ readonly x509: typeof X509; readonly ItsDate: DateConstructor }> {
  try {
    await import('reflect-metadata');
    return { x509: await import('@peculiar/x509'), ItsDate: Date };
  } catch {
    requireDirectly('reflect-metadata');
    return { x509: requireDirectly('@peculiar/x509'), ItsDate: runInThisContext('Date') };
  }
}

/** Both are PEM. */
export async function selfSigned(
  host: string,
): Promise<{ readonly key: string; readonly certificate: string }> {
  const { x509, ItsDate } = await library();
  const keys = (await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify'])) as CryptoKeyPair;
  const names = [...new Set([host, '127.0.0.1', 'localhost'])].map((value) => ({
    type: isIP(value) === 0 ? ('dns' as const) : ('ip' as const),
    value,
  }));
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: 'CN=kafka-tck',
    keys,
    notBefore: new ItsDate(Date.now() - DAY_MS),
    notAfter: new ItsDate(Date.now() + VALID_DAYS * DAY_MS),
    signingAlgorithm: ALGORITHM,
    extensions: [new x509.BasicConstraintsExtension(true), new x509.SubjectAlternativeNameExtension(names)],
  });
  const key = KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }).toString();
  return { key, certificate: `${certificate.toString('pem')}\n` };
}

/**
 * Issues the certificates for the cases about TLS, also expired ones and those of an authority that the
 * broker does not trust.
 */
import {
  type CertificateFacts,
  type KeyAndCertificate,
  newCertificate,
} from '../../reference/hosts/node/formats/certificates.ts';

export type { KeyAndCertificate };

export interface Authority {
  readonly cert: string;
  /** Key and certificate in one text, for another process that issues certificates. */
  withKey(): string;
  issue(subject: string, options?: Pick<CertificateFacts, 'hosts' | 'isExpired'>): KeyAndCertificate;
}

/** Creates a new authority with this name, or wraps an existing key and certificate. */
export function makeAuthority(from: string | KeyAndCertificate = 'CN=ktck test authority'): Authority {
  const issuer = typeof from === 'string' ? newCertificate({ subject: from }) : from;
  return {
    cert: issuer.cert,
    withKey: () => issuer.key + issuer.cert,
    issue: (subject, options) => newCertificate({ subject, issuer, ...options }),
  };
}

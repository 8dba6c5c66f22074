/** What the readers of PEM, JKS and PKCS12 have in common. */
import type { KeyObject, X509Certificate } from 'node:crypto';

export interface KeyEntry {
  /** Throws if the password is wrong. A trust store is read without opening its keys. */
  readonly open: (password: string) => KeyObject;
  /** Among them are that of the key and those of its issuers. */
  readonly certificates: readonly X509Certificate[];
}

export interface StoreEntries {
  readonly keys: readonly KeyEntry[];
  /**
   * As a trust store in Java: the certificates that are entries of their own, and that of each key without
   * its issuers.
   */
  readonly trusted: readonly X509Certificate[];
}

/**
 * Java's key store format JKS.
 *
 * Shape   jks-js reads the entries and checks the password of the store. Keys are decrypted here, because it
 *         knows only RSA, DSA and EC.
 * Errors  throws for a wrong password and for damage.
 * Source  OpenJDK, sun.security.provider.JavaKeyStore and KeyProtector
 */
import { createHash, createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import library from 'jks-js';
import forge, { type Asn1 } from 'node-forge';
import type { StoreEntries } from './store-entries.ts';

interface Entry {
  readonly protectedPrivateKey?: Buffer;
  readonly chain?: readonly { readonly value: Buffer }[];
  readonly cert?: { readonly value: Buffer };
}

const SHA1_BYTES = 20;

export function jksEntries(content: Buffer, password = ''): StoreEntries {
  const entries = (library.parseJks(content, password) as unknown as Entry[]).map(
    ({ protectedPrivateKey: key, cert, chain = [cert!] }) => ({
      key,
      certificates: chain.map(({ value }) => new X509Certificate(value)),
    }),
  );
  return {
    keys: entries.flatMap(({ key, certificates }) =>
      key === undefined ? [] : [{ open: (word: string) => decrypted(key, word), certificates }],
    ),
    trusted: entries.flatMap(({ certificates }) => certificates.slice(0, 1)),
  };
}

/** A salt, the key XORed with a chain of SHA-1 hashes that begins at the salt, and a hash of the key. */
function decrypted(info: Buffer, password: string): KeyObject {
  const [, data] = forge.asn1.fromDer(info.toString('latin1')).value as readonly Asn1[];
  const bytes = Buffer.from(data!.value as string, 'latin1');
  const secret = Buffer.from(password, 'utf16le').swap16();
  const hash = (more: Buffer): Buffer => createHash('sha1').update(secret).update(more).digest();
  const key = bytes.subarray(SHA1_BYTES, -SHA1_BYTES);
  let mask: Buffer = bytes.subarray(0, SHA1_BYTES);
  for (let at = 0; at < key.length; at++) {
    if (at % SHA1_BYTES === 0) mask = hash(mask);
    key[at]! ^= mask[at % SHA1_BYTES]!;
  }
  if (!hash(key).equals(bytes.subarray(-SHA1_BYTES))) throw new Error('the password of the key is wrong');
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' });
}

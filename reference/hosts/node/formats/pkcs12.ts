/**
 * PKCS12 as keytool and OpenSSL write it.
 *
 * Shape   node-forge gives ASN.1 and the ciphers, also RC2, which Node.js lacks. Its own reader of PKCS12 is
 *         not used: it fails on passwords beyond ASCII, on keys with a password of their own and on secret
 *         keys, and encodes certificates anew.
 * Errors  throws for a wrong password and for damage.
 * Source  RFC 7292; OpenJDK, sun.security.pkcs12.PKCS12KeyStore
 */
import { createHmac, createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import forge, { type Asn1 } from 'node-forge';
import type { StoreEntries } from './store-entries.ts';

/** Java's attribute of a certificate that is an entry of its own. */
const TRUSTED_USAGE = '2.16.840.1.113894.746875.1.1';
const MAC_KEY_ID = 3;

const { asn1, pki, util } = forge;
const items = (node: Asn1 | undefined): readonly Asn1[] => (Array.isArray(node?.value) ? node.value : []);
const item = (node: Asn1, ...path: readonly number[]): Asn1 => path.reduce((at, n) => items(at)[n]!, node);
/** BER can split a string into pieces. */
const bytesOf = ({ value }: Asn1): string =>
  typeof value === 'string' ? value : value.map(bytesOf).join('');
const binary = (bytes: string): Buffer => Buffer.from(bytes, 'latin1');
const oidOf = (node: Asn1): string => asn1.derToOid(bytesOf(item(node, 0)));
/** The name of the object identifier with which a sequence begins. */
const kindOf = (node: Asn1): string => pki.oids[oidOf(node)] ?? oidOf(node);
const has = (bag: Asn1, attribute: string): boolean =>
  items(items(bag)[2]).some((one) => kindOf(one) === attribute);
const certificateIn = (bag: Asn1): X509Certificate =>
  new X509Certificate(binary(bytesOf(item(bag, 1, 0, 1))));

/** Without a password the integrity is not checked, as in Java. */
export function pkcs12Entries(content: Buffer, password: string | undefined): StoreEntries {
  const [, safe, mac] = items(asn1.fromDer(content.toString('latin1')));
  const data = bytesOf(item(safe!, 1));
  if (mac !== undefined && password) checkMac(mac, data, password);
  const bags = items(asn1.fromDer(data)).flatMap((part) => items(asn1.fromDer(plain(part, password ?? ''))));
  const all = bags.filter((bag) => kindOf(bag) === 'certBag');
  const ofKeys = all.filter((bag) => has(bag, 'localKeyId'));
  const certificates = [...new Set([...ofKeys, ...all])].map(certificateIn);
  const keys = bags
    .filter((bag) => ['keyBag', 'pkcs8ShroudedKeyBag'].includes(kindOf(bag)))
    .map((bag) => ({ open: (word: string) => keyIn(bag, word), certificates }));
  // OURS: OpenSSL marks no certificate, and Java finds none in its trust stores.
  const isTrusted = (bag: Asn1): boolean =>
    keys.length === 0 || ofKeys.includes(bag) || has(bag, TRUSTED_USAGE);
  return { keys, trusted: all.filter(isTrusted).map(certificateIn) };
}

function checkMac(mac: Asn1, data: string, password: string): void {
  const [digest, salt, count] = items(mac);
  const algorithm = kindOf(item(digest!, 0));
  const hash = forge.md[algorithm]!.create();
  const rounds = count === undefined ? 1 : asn1.derToInteger(bytesOf(count));
  const salted = util.createBuffer(bytesOf(salt!));
  const key = forge.pkcs12.generateKey(password, salted, MAC_KEY_ID, rounds, hash.digestLength, hash);
  const expected = createHmac(algorithm, binary(key.getBytes())).update(binary(data)).digest();
  if (!expected.equals(binary(bytesOf(item(digest!, 1))))) throw new Error('the MAC is wrong');
}

function plain(part: Asn1, password: string): string {
  if (kindOf(part) === 'data') return bytesOf(item(part, 1));
  const [, algorithm, encrypted] = items(item(part, 1, 0, 1));
  // PBES2 takes the password as UTF-8, the older schemes as UTF-16.
  const word = kindOf(algorithm!) === 'pkcs5PBES2' ? Buffer.from(password).toString('latin1') : password;
  const cipher = pki.pbe.getCipher(oidOf(algorithm!), item(algorithm!, 1), word);
  cipher.update(util.createBuffer(bytesOf(encrypted!)));
  if (!cipher.finish()) throw new Error('the padding is wrong');
  return cipher.output.getBytes();
}

function keyIn(bag: Asn1, passphrase: string): KeyObject {
  const key = binary(asn1.toDer(item(bag, 1, 0)).getBytes());
  return createPrivateKey({ key, format: 'der', type: 'pkcs8', passphrase });
}

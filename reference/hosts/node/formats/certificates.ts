/**
 * Makes X.509 certificates for tests, each with a new P-256 key.
 *
 * Shape   Node.js signs, and node-forge, which the key stores need too, writes the ASN.1. Its own
 *         certificates have only RSA keys, which take long to generate, and a library for others would add 17
 *         packages.
 * Errors  throws for a name or a key that it does not know.
 * Source  RFC 5280, sections 4.1 and 4.2.1; RFC 2253
 */
import {
  createPrivateKey,
  generateKeyPairSync,
  hash,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto';
import { isIP } from 'node:net';
import type Forge from 'node-forge';
import type { Asn1 } from 'node-forge';
import { requireDirectly } from '../ports/require-directly.ts';

/** Both are PEM. The key is PKCS #8, and not encrypted. */
export interface KeyAndCertificate {
  readonly key: string;
  readonly cert: string;
}

export interface CertificateFacts {
  /** As Kafka writes a principal: `CN=carol,O=Acme\, Inc`. */
  readonly subject: string;
  /** By default the certificate signs itself, and may sign others. */
  readonly issuer?: KeyAndCertificate;
  /** The host names and IP addresses of a server. */
  readonly hosts?: readonly string[] | undefined;
  readonly isExpired?: boolean | undefined;
}

const DAY_MS = 86_400_000;
const VALID_DAYS = 30;
const TAGS = { boolean: 1, integer: 2, bits: 3, bytes: 4, null: 5, oid: 6, text: 12, sequence: 16, set: 17 };
const [PRINTABLE_TEXT, UTC_TIME] = [19, 23];
const [DNS_NAME, IP_ADDRESS] = [2, 7];
const [BASIC_CONSTRAINTS, ALTERNATIVE_NAMES] = ['2.5.29.19', '2.5.29.17'];
const [SUBJECT_KEY_ID, KEY_USAGE, AUTHORITY_KEY_ID] = ['2.5.29.14', '2.5.29.15', '2.5.29.35'];
/** The bits digitalSignature, keyCertSign and cRLSign, after the number of unused bits. */
const USAGE_OF_AUTHORITY = '\x01\x86';
const ATTRIBUTES: Readonly<Record<string, string>> = {
  CN: '2.5.4.3',
  C: '2.5.4.6',
  L: '2.5.4.7',
  ST: '2.5.4.8',
  O: '2.5.4.10',
  OU: '2.5.4.11',
};
/** The algorithm of the signature, by the type of the issuer's key. */
const SIGNATURES: Readonly<Record<string, string>> = {
  ec: '1.2.840.10045.4.3.2',
  rsa: '1.2.840.113549.1.1.11',
  ed25519: '1.3.101.112',
};

let library: typeof Forge | undefined;

/** Loads node-forge on first use, because most clusters need no certificate. */
function forge(): typeof Forge {
  library ??= requireDirectly<typeof Forge>('node-forge');
  return library;
}

/** Bytes are strings with one character for each. */
type Content = string | readonly Asn1[];
const node = (tag: number, value: Content, tagClass = 0): Asn1 =>
  forge().asn1.create(tagClass, tag, typeof value !== 'string', value);
const tagged = (tag: number, value: Content): Asn1 => node(tag, value, 0x80);
const sequence = (...items: Asn1[]): Asn1 => node(TAGS.sequence, items);
const oid = (text: string): Asn1 => node(TAGS.oid, forge().asn1.oidToDer(text).getBytes());
const parsed = (der: Buffer): Asn1 => forge().asn1.fromDer(der.toString('latin1'));
const encoded = (item: Asn1): string => forge().asn1.toDer(item).getBytes();
const inDays = (days: number): Asn1 =>
  node(UTC_TIME, forge().asn1.dateToUtcTime(new Date(Date.now() + days * DAY_MS)));

function nameOf(subject: string): Asn1 {
  const parts = subject.match(/(\\.|[^,])+/g)!.map((part) => {
    const [, type = '', value = ''] = /^\s*(\w+)=(.*)$/.exec(part) ?? [];
    if (ATTRIBUTES[type] === undefined)
      throw new Error(`each part of ${subject} must begin with one of ${Object.keys(ATTRIBUTES).join(', ')}`);
    const text = Buffer.from(value.replace(/\\(.)/g, '$1')).toString('latin1');
    return node(TAGS.set, [
      sequence(oid(ATTRIBUTES[type]), node(type === 'C' ? PRINTABLE_TEXT : TAGS.text, text)),
    ]);
  });
  // RFC 2253 writes the parts of a name in reverse order.
  return sequence(...parts.reverse());
}

const partsOf = ({ value }: Asn1): readonly Asn1[] => value as readonly Asn1[];

/** Returns the signed fields of a certificate from its serial number on. One of version 1 begins there. */
function fieldsOf(cert: string): readonly Asn1[] {
  const fields = partsOf(partsOf(parsed(new X509Certificate(cert).raw))[0]!);
  return typeof fields[0]!.value === 'string' ? fields : fields.slice(1);
}

/** Returns the subject of a certificate as it is encoded there. */
const subjectOf = (cert: string): Asn1 => fieldsOf(cert)[4]!;

/** Derives an identifier from a key. It only has to be unique. */
const keyIdOf = (publicKey: KeyObject): string =>
  hash('sha256', publicKey.export({ type: 'spki', format: 'der' }), 'buffer').toString('latin1', 0, 20);

/** Returns the subject key identifier that a certificate states, if it has one. */
function statedKeyIdOf(cert: string): string | undefined {
  const last = fieldsOf(cert).slice(6).at(-1);
  const extensions = last && typeof last.value !== 'string' ? partsOf(partsOf(last)[0]!).map(partsOf) : [];
  const stated = extensions.find(([id]) => id!.value === oid(SUBJECT_KEY_ID).value)?.at(-1);
  return stated && (forge().asn1.fromDer(stated.value as string).value as string);
}

/** Lists the extensions that `openssl verify -x509_strict` demands, and the names of a server. */
function extensionsOf({ issuer, hosts = [] }: CertificateFacts, publicKey: KeyObject): Asn1[] {
  const yes = node(TAGS.boolean, '\xff');
  const extension = (id: string, value: Asn1, isCritical = false): Asn1 =>
    sequence(oid(id), ...(isCritical ? [yes] : []), node(TAGS.bytes, encoded(value)));
  const issuerKeyId = issuer && statedKeyIdOf(issuer.cert);
  const names = hosts.map((host) =>
    isIP(host) ? tagged(IP_ADDRESS, forge().util.bytesFromIP(host)) : tagged(DNS_NAME, host),
  );
  return [
    issuer ? extension(BASIC_CONSTRAINTS, sequence()) : extension(BASIC_CONSTRAINTS, sequence(yes), true),
    ...(issuer ? [] : [extension(KEY_USAGE, node(TAGS.bits, USAGE_OF_AUTHORITY), true)]),
    extension(SUBJECT_KEY_ID, node(TAGS.bytes, keyIdOf(publicKey))),
    ...(issuerKeyId ? [extension(AUTHORITY_KEY_ID, sequence(tagged(0, issuerKeyId)))] : []),
    ...(names.length > 0 ? [extension(ALTERNATIVE_NAMES, sequence(...names))] : []),
  ];
}

/** Makes a key and its certificate, which is valid for 30 days unless it `isExpired`. */
export function newCertificate(facts: CertificateFacts): KeyAndCertificate {
  const { subject, issuer, isExpired } = facts;
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const signingKey = issuer ? createPrivateKey(issuer.key) : privateKey;
  const type = signingKey.asymmetricKeyType!;
  if (SIGNATURES[type] === undefined)
    throw new Error(`an authority needs an EC, RSA or Ed25519 key, not ${type}`);
  const algorithm = sequence(oid(SIGNATURES[type]), ...(type === 'rsa' ? [node(TAGS.null, '')] : []));

  const signed = sequence(
    tagged(0, [node(TAGS.integer, '\x02')]), // Version 3.
    node(TAGS.integer, `\x01${randomBytes(15).toString('latin1')}`),
    algorithm,
    issuer ? subjectOf(issuer.cert) : nameOf(subject),
    sequence(inDays(-2), inDays(isExpired ? -1 : VALID_DAYS)),
    nameOf(subject),
    parsed(publicKey.export({ type: 'spki', format: 'der' })),
    tagged(3, [sequence(...extensionsOf(facts, publicKey))]),
  );
  const signature = sign(
    type === 'ed25519' ? null : 'sha256',
    Buffer.from(encoded(signed), 'latin1'),
    signingKey,
  );
  const whole = sequence(signed, algorithm, node(TAGS.bits, `\0${signature.toString('latin1')}`));

  return {
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    cert: new X509Certificate(Buffer.from(encoded(whole), 'latin1')).toString(),
  };
}

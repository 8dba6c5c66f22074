/**
 * Turns the TLS settings of a client configuration into options of Node.js. The certificate and the host name
 * are verified unless the file says otherwise.
 */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { ConnectionOptions } from 'node:tls';
import { keepSecret } from '../../conformance/driver/security/secrets.ts';
import { type OwnKey, readKeyStore, readTrustStore } from '../../reference/hosts/node/formats/key-stores.ts';
import type { ClientSettings } from './client-settings.ts';

const storeTypes = ['JKS', 'PKCS12', 'PEM'];
const versions = ['TLSv1.2', 'TLSv1.3'] as const;
const identification = 'ssl.endpoint.identification.algorithm';

/** Reads the content of each of these settings that the file has, and returns it with its name. */
const contentsOf = (
  settings: ClientSettings,
  files: readonly string[],
  texts: readonly string[],
): [string, Buffer][] =>
  [
    ...files.map((name) => [name, settings.file(name)]),
    ...texts.map((name) => [name, Buffer.from(settings.get(name) ?? '')]),
  ].filter(
    (entry): entry is [string, Buffer] =>
      Boolean(entry[1]?.length) || (files.includes(entry[0] as string) && entry[1] !== undefined),
  );

/** Derives the TLS options from a client's settings. */
export async function tlsOf(settings: ClientSettings): Promise<ConnectionOptions> {
  const ca = await trustedOf(settings);
  const checksName =
    settings.get(identification) !== '' && settings.oneOf(['https', 'none'], identification) !== 'none';
  return {
    // Java trusts every certificate of a trust store, also one that is no root.
    ...(ca.length > 0 && { ca, allowPartialTrustChain: true }),
    ...(await identityOf(settings)),
    ...versionsOf(settings),
    rejectUnauthorized: settings.oneOf(['true', 'false'], 'enable.ssl.certificate.verification') !== 'false',
    ...(!checksName && { checkServerIdentity: () => undefined }),
  };
}

/** Reads the trusted certificates. None means the authorities of Node.js. */
async function trustedOf(settings: ClientSettings): Promise<string[]> {
  settings.oneOf(storeTypes, 'ssl.truststore.type');
  const password = settings.secret('ssl.truststore.password');
  const location =
    settings.get('ssl.ca.location') === 'probe' ? undefined : settings.location('ssl.ca.location');
  const isFolder = location !== undefined && statSync(location).isDirectory();
  const files = [
    'ssl.truststore.location',
    ...(location === undefined || isFolder ? [] : ['ssl.ca.location']),
  ];
  const contents = contentsOf(settings, files, ['ssl.truststore.certificates', 'ssl.ca.pem']);
  if (isFolder) contents.push(['ssl.ca.location', certificatesIn(location)]);
  const trusted: string[] = [];
  for (const [name, content] of contents) {
    const certificates = await readTrustStore(content, password);
    if (typeof certificates === 'string') settings.refuse(`${name} ${certificates}`);
    trusted.push(...certificates);
  }
  return trusted;
}

/** Joins the certificate files of a folder. */
const certificatesIn = (folder: string): Buffer =>
  Buffer.concat(
    readdirSync(folder)
      .map((name) => join(folder, name))
      .filter((path) => /\.(pem|crt|\d)$/.test(path) && statSync(path, { throwIfNoEntry: false })?.isFile())
      .map((path) => readFileSync(path)),
  );

/** Reads the client's own certificate and key, if the settings have them. */
async function identityOf(settings: ClientSettings): Promise<OwnKey | undefined> {
  settings.oneOf(storeTypes, 'ssl.keystore.type');
  const passwords = {
    store: settings.secret('ssl.keystore.password'),
    key: settings.secret('ssl.key.password'),
  };
  const contents = contentsOf(
    settings,
    ['ssl.keystore.location', 'ssl.key.location', 'ssl.certificate.location'],
    ['ssl.keystore.key', 'ssl.keystore.certificate.chain', 'ssl.key.pem', 'ssl.certificate.pem'],
  );
  if (contents.length === 0) return undefined;
  const name = contents.map(([each]) => each).join(' with ');
  const content = Buffer.concat(contents.map(([, each]) => each));
  const identity = await readKeyStore(content, passwords);
  if (typeof identity === 'string') settings.refuse(`${name} ${identity}`);
  for (const line of identity.key.split('\n').filter((each) => /^[^-]{32}/.test(each))) keepSecret(line);
  return identity;
}

/** Derives the lowest and the highest TLS version from the settings. */
function versionsOf(settings: ClientSettings): ConnectionOptions {
  const listed = settings.get('ssl.enabled.protocols')?.split(/\s*,\s*/) ?? versions;
  // In Java the names SSL and TLS both stand for all versions.
  const newest = settings.oneOf(['TLS', 'SSL', ...versions], 'ssl.protocol');
  const enabled = versions.filter(
    (each) => listed.includes(each) && (each !== 'TLSv1.3' || newest !== 'TLSv1.2'),
  );
  if (enabled.length === 0)
    settings.refuse(`ssl.enabled.protocols and ssl.protocol must allow ${versions.join(' or ')}`);
  return { minVersion: enabled[0]!, maxVersion: enabled.at(-1)! };
}

import { execFileSync, spawnSync } from 'node:child_process';
import { createPrivateKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { newCertificate } from './certificates.ts';

const authority = newCertificate({ subject: 'CN=authority' });

test('OpenSSL reads the name, the hosts and the issuer of a certificate', () => {
  const subject = 'CN=jürgen,OU=dev,O=Acme\\, Inc,C=DE';
  const { key, cert } = newCertificate({
    subject,
    issuer: authority,
    hosts: ['localhost', '127.0.0.1', '::1'],
  });
  const [own, root] = [new X509Certificate(cert), new X509Certificate(authority.cert)];

  expect(own.subject.split('\n').reverse().join()).toBe(subject);
  expect([own.checkHost('localhost'), own.checkIP('127.0.0.1'), own.checkIP('::1')]).not.toContain(undefined);
  expect([own.ca, root.ca, own.checkIssued(root), own.verify(root.publicKey)]).toEqual([
    false,
    true,
    true,
    true,
  ]);
  expect(own.checkPrivateKey(createPrivateKey(key))).toBe(true);
});

test.each([
  ['rsa', { modulusLength: 1024 }],
  ['ed25519', {}],
  ['ec', { namedCurve: 'P-384' }],
])('an authority can have a key of the type %s', (type, options) => {
  const { publicKey, privateKey } = generateKeyPairSync(type, options);
  const issuer = { ...authority, key: privateKey.export({ type: 'pkcs8', format: 'pem' }) };
  expect(new X509Certificate(newCertificate({ subject: 'CN=a', issuer }).cert).verify(publicKey)).toBe(true);
});

// Node.js has no strict verification, so this needs the command of OpenSSL.
const hasOpenSsl = spawnSync('openssl', ['version']).status === 0;

test.runIf(hasOpenSsl).each(['ktck', 'OpenSSL'])(
  'strict verification accepts a certificate from an authority that %s has made',
  (maker) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'ktck-certificates-'));
    const openssl = (command: string): string =>
      execFileSync('openssl', command.split(' '), { cwd: folder.path, encoding: 'utf8', stdio: 'pipe' });
    const write = (name: string, text: string): void => writeFileSync(join(folder.path, name), text);
    const read = (name: string): string => readFileSync(join(folder.path, name), 'utf8');

    if (maker === 'OpenSSL')
      openssl(
        'req -x509 -newkey rsa:2048 -nodes -subj /CN=ca -addext keyUsage=keyCertSign -keyout key -out cert',
      );
    else for (const [name, text] of Object.entries(authority)) write(name, text);
    write(
      'client',
      newCertificate({ subject: 'CN=a', issuer: { key: read('key'), cert: read('cert') } }).cert,
    );

    expect(openssl('verify -x509_strict -CAfile cert client')).toBe('client: OK\n');
  },
);

test('an expired certificate has ended yesterday', () => {
  const { cert } = newCertificate({ subject: 'CN=a', issuer: authority, isExpired: true });
  expect(new X509Certificate(cert).validToDate.getTime()).toBeLessThan(Date.now());
});

/**
 * Goal    a key store gives its key with the whole chain, and trusts no issuer of this key.
 * Method  stores of OpenSSL 3.0 and of keytool 17 with one Ed25519 key, made for this test.
 *         `formats.external.ts` compares more with Java.
 */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type OwnKey, readKeyStore, readTrustStore } from './key-stores.ts';

const file = (name: string) => readFileSync(new URL(`fixtures/${name}`, import.meta.url));
const subjects = (pem: string) => pem.split(/(?=-----BEGIN)/).map((one) => new X509Certificate(one).subject);

test.each([
  ['openssl.p12', 'geheimnüss', undefined],
  ['openssl-legacy.p12', 'geheimnüss', undefined],
  ['keytool.p12', 'secret', undefined],
  ['keytool.jks', 'secret', 'another'],
])('reads %s', async (name, store, key) => {
  const { cert } = (await readKeyStore(file(name), { store, key })) as OwnKey;
  expect(subjects(cert)).toEqual(['CN=broker', 'CN=middle']);
  expect(subjects(String(await readTrustStore(file(name), store)))).toEqual(['CN=broker']);
  expect(await readKeyStore(file(name), { store: 'wrong', key })).toMatch(/password is wrong/);
});

test('names the password of the key if only that is wrong', async () => {
  expect(await readKeyStore(file('keytool.jks'), { store: 'secret' })).toMatch(/ssl.key.password/);
});

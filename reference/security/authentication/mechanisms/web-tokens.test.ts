/**
 * Goal: a signed token counts only with the key, issuer, audience and times that the broker
 * expects. @requirement AUN-024
 */
import { createHmac, generateKeyPairSync, sign } from 'node:crypto';
import { expect, test } from 'vitest';
import { nodeCryptography } from '../../../hosts/node/ports/cryptography.ts';
import { signedValidator, unsignedToken, unsignedValidator } from './web-tokens.ts';

const NOW_S = 1_700_000_000;
const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 });
const [ec, foreign] = [1, 2].map(() => generateKeyPairSync('ec', { namedCurve: 'P-256' }));
const keys = Object.entries({ rsa, ec }).map(([kid, pair]) => ({
  ...pair!.publicKey.export({ format: 'jwk' }),
  kid,
}));
const valid = { sub: 'ann', iss: 'issuer', aud: ['other', 'kafka'], iat: NOW_S, exp: NOW_S + 60 };

const validate = (token: string, audiences = ['kafka'], issued: readonly Record<string, unknown>[] = keys) =>
  signedValidator({
    cryptography: nodeCryptography,
    keySets: { keysAt: () => issued, missed: () => undefined },
    keysUrl: '',
    userClaim: 'sub',
    scopeClaim: 'scope',
    issuer: 'issuer',
    audiences,
    clockSkewMs: 30_000,
  })(token, NOW_S * 1000);

const unsigned = (header: object, claims: object): string =>
  [header, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');

function signed(claims: object, header: object = { alg: 'ES256', kid: 'ec' }, key = ec!.privateKey): string {
  const text = unsigned(header, claims);
  return `${text}.${sign('sha256', Buffer.from(text), { key, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
}

test('accepts tokens with ES256 and RS256', () => {
  const accepted = { user: 'ann', expiresAtWallMs: (NOW_S + 60) * 1000 };
  expect(validate(signed(valid))).toEqual(accepted);
  expect(validate(signed(valid, { alg: 'RS256', kid: 'rsa' }, rsa.privateKey))).toEqual(accepted);
  expect(validate(signed({ ...valid, sub: ' ann ', nbf: null }, { alg: 'ES256' }))).toEqual(accepted);
});

const withHmac = unsigned({ alg: 'HS256', kid: 'rsa' }, valid);
const publicText = rsa.publicKey.export({ type: 'spki', format: 'pem' });

test.each([
  ['no signature', unsignedToken(valid)],
  ['a foreign key', signed(valid, undefined, foreign!.privateKey)],
  ['an unknown key id', signed(valid, { alg: 'ES256', kid: 'other' })],
  [
    'the public key as the secret of an HMAC',
    `${withHmac}.${createHmac('sha256', publicText).update(withHmac).digest('base64url')}`,
  ],
  [
    'the signature of other claims',
    `${unsigned({ alg: 'ES256', kid: 'ec' }, { ...valid, sub: 'admin' })}.${signed(valid).split('.')[2]}`,
  ],
  ['another issuer', signed({ ...valid, iss: 'other' })],
  ['another audience', signed({ ...valid, aud: 'kafka2' })],
  ['no audience', signed({ ...valid, aud: undefined })],
  ['an expiry before the clock skew', signed({ ...valid, exp: NOW_S - 31 })],
  ['an expiry that is a text', signed({ ...valid, exp: String(NOW_S + 60) })],
  ['a beginning after the clock skew', signed({ ...valid, nbf: NOW_S + 31 })],
  ['a subject that is no text', signed({ ...valid, sub: 1 })],
  ['a number among its audiences', signed({ ...valid, aud: ['kafka', 1] })],
  ['an empty scope', signed({ ...valid, scope: '' })],
  ['a scope twice', signed({ ...valid, scope: ['a', ' a'] })],
  ['half a character in its subject', signed({ ...valid, sub: '\ud800' })],
])('refuses a token with %s', (_, token) => {
  expect(validate(token)).toEqual({ status: 'invalid_token' });
});

test.each([
  ['is for encryption', [{ ...keys[1], key_ops: ['encrypt'] }]],
  ['has another thumbprint', [{ ...keys[1], x5t: 'other' }]],
  ['names another algorithm', [{ ...keys[1], alg: 'ES384' }]],
  ['is not the first that fits', [foreign!.publicKey.export({ format: 'jwk' }), keys[1]!]],
])('refuses a token whose key %s', (_, issued) => {
  const token = signed(valid, { alg: 'ES256', x5t: 'own' });
  expect(validate(token)).toHaveProperty('user', 'ann');
  expect(validate(token, ['kafka'], issued)).toEqual({ status: 'invalid_token' });
});

test('a broker that expects no audience refuses a token for one', () => {
  expect(validate(signed(valid), [])).toEqual({ status: 'invalid_token' });
});

test('an unsigned token needs the scopes that the broker requires', () => {
  const check = unsignedValidator({
    userClaim: 'sub',
    scopeClaim: 'scope',
    requiredScopes: ['a'],
    clockSkewMs: 0,
  });
  expect(check(unsignedToken({ ...valid, scope: ['a', 'b'] }), NOW_S * 1000)).toHaveProperty('user', 'ann');
  expect(check(unsignedToken({ ...valid, scope: 'b' }), NOW_S * 1000)).toHaveProperty(
    'status',
    'insufficient_scope',
  );
});

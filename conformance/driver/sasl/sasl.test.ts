import { describe, expect, it } from 'vitest';
import { textOf, utf8 } from './mechanism.ts';
import { bearerMessage, oauthBearer } from './oauth-bearer.ts';
import { plainMessage } from './plain.ts';
import { scram, scramFirst } from './scram.ts';

describe('SCRAM, with the example of RFC 7677', () => {
  const login = {
    name: 'SCRAM-SHA-256',
    user: 'user',
    password: 'pencil',
    nonce: 'rOprNGfwEbeRWgbNEkqO',
  } as const;
  const nonce = `${login.nonce}%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0`;
  const first = utf8(`r=${nonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`);

  it('sends the proof and accepts the signature of the server', () => {
    const { next } = scram(login);
    expect(next([])).toEqual({ kind: 'send', message: utf8(`n,,n=user,r=${login.nonce}`) });
    expect(next([first])).toEqual({
      kind: 'send',
      message: utf8(`c=biws,r=${nonce},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`),
    });
    expect(next([first, utf8('v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=')])).toEqual({ kind: 'done' });
  });

  it.each([
    ['a wrong signature', [first, utf8('v=AAAA')]],
    ['another nonce', [utf8('r=other,s=AAAA,i=4096')]],
    ['a billion iterations', [utf8(`r=${nonce},s=AAAA,i=1000000000`)]],
    ['an empty message', [utf8('')]],
  ])('refuses %s', (_, received) => {
    expect(scram(login).next(received).kind).toBe('invalid');
  });

  it('escapes commas and equals signs in names', () => {
    expect(textOf(scramFirst({ ...login, user: 'a=,b', nonce: 'x' }))).toBe('n,,n=a=3D=2Cb,r=x');
  });
});

it('PLAIN separates its three parts with NUL', () => {
  expect(textOf(plainMessage('ann', 'pw'))).toBe('\0ann\0pw');
});

it('OAUTHBEARER sends token and extensions, and acknowledges a refusal', () => {
  expect(textOf(bearerMessage('t', { extensions: { a: 'b' } }))).toBe('n,,\x01auth=Bearer t\x01a=b\x01\x01');
  expect(oauthBearer('t').next([utf8('{}')])).toEqual({ kind: 'send', message: utf8('\x01') });
});

import { defineCase } from '../../case.ts';
import { utf8 } from '../../driver/sasl/mechanism.ts';
import { bearerMessage, unsecuredToken } from '../../driver/sasl/oauth-bearer.ts';
import { authenticationFailed, saslApis } from '../../testkit/security/logins.ts';
import { bearerReply } from './bearer-replies.ts';

/** An hour in seconds, which is more than any difference between clocks. */
const hour = 3600;

/**
 * First messages of an OAUTHBEARER login, each with its expected result. `|` stands for the separator byte 1,
 * and `$` for a valid token.
 */
const messages: readonly (readonly [string, string])[] = [
  ['n,,|auth=Bearer $||', 'accepted'],
  ['n,,|auth=bEARER  $||', 'accepted'],
  ['n,,|one=a|auth=Bearer $|two=b||', 'accepted'],
  ['|', authenticationFailed],
  ['n,,|auth=Bearer $|', authenticationFailed],
  ['n,,|auth=Bearer $|x', authenticationFailed],
  ['p=tls-unique,,|auth=Bearer $||', authenticationFailed],
  ['n|auth=Bearer $||', authenticationFailed],
  ['n,|auth=Bearer $||', authenticationFailed],
  ['n,,,|auth=Bearer $||', authenticationFailed],
  ['n,,x|auth=Bearer $||', authenticationFailed],
  ['n,,|one=a||', authenticationFailed],
  ['n,,|auth=Bearer $ x||', authenticationFailed],
  ['n,,|auth=Bearer $|one||', authenticationFailed],
];

const base64url = (text: string): string => Buffer.from(text).toString('base64url');

function invalidTokens(sub: string, nowSeconds: number): Record<string, string> {
  const exp = nowSeconds + 2 * hour;
  const [header, claims] = unsecuredToken({ sub, exp }).split('.');
  return {
    'two parts': `${header}.${claims}`,
    'four parts': `${header}.${claims}..${claims}`,
    'a signature': `${header}.${claims}.${base64url('signed')}`,
    'a signature that is not valid base64': `${header}.${claims}.a`,
    'an algorithm': `${base64url('{"alg":"HS256"}')}.${claims}.`,
    'a header that is no JSON': `${base64url('{')}.${claims}.`,
    'claims that are no JSON': `${header}.${base64url('{')}.`,
    'null as its claims': `${header}.${base64url('null')}.`,
    'a blank subject': unsecuredToken({ sub: ' ', exp }),
    'a number as its subject': unsecuredToken({ sub: 7, exp }),
    'no expiry': unsecuredToken({ sub }),
    'a text as its expiry': unsecuredToken({ sub, exp: String(exp) }),
    'an issue time in the future': unsecuredToken({ sub, exp, iat: nowSeconds + hour }),
  };
}

export default defineCase({
  id: 'authentication/bearer-grammar',
  why: 'A malformed message fails immediately, while an invalid token first gets an error status.',
  checks: ['AUN-049', 'AUN-050'],
  needs: ['sasl'],
  apis: saslApis,

  async run(context) {
    const { client, security, expect } = context;
    const { name: sub } = await security.user('OAUTHBEARER');
    const nowSeconds = Math.floor((await client.now()).wallMs / 1000);
    const token = unsecuredToken({ sub, iat: nowSeconds - hour, exp: nowSeconds + hour });
    await context.eachExample(messages, async ([text, wanted]) => {
      const message = utf8(text.replaceAll('|', '\x01').replace('$', token));
      expect('AUN-049', await bearerReply(context, message), `response to ${text}`).equals(wanted);
    });
    const basic = utf8(`n,,\x01auth=Basic ${token}\x01\x01`);
    expect('AUN-049', await bearerReply(context, basic), 'response to auth=Basic').notEquals('accepted');

    await context.eachExample(Object.entries(invalidTokens(sub, nowSeconds)), async ([what, invalid]) => {
      expect(
        'AUN-050',
        await bearerReply(context, bearerMessage(invalid)),
        `response to a token with ${what}`,
      ).equals('invalid_token');
    });
    await client.expectAlive();
  },
});

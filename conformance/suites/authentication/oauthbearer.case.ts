import { defineCase } from '../../case.ts';
import { oauthBearer, unsecuredToken } from '../../driver/sasl/oauth-bearer.ts';
import { acceptedLogin, refusedLogin, saslApis, tryLogin } from '../../testkit/security/logins.ts';

/** An hour in seconds, which is more than any difference between clocks. */
const hour = 3600;

export default defineCase({
  id: 'authentication/oauthbearer',
  why: 'A token is valid only with a subject and until its expiry.',
  checks: ['AUN-022', 'AUN-023'],
  needs: ['sasl'],
  apis: saslApis,

  async run(context) {
    const { client, security, expect } = context;
    const { name: sub } = await security.user('OAUTHBEARER');
    const nowSeconds = Math.floor((await client.now()).wallMs / 1000);
    const tried = (claims: Record<string, unknown>, extensions = {}) =>
      tryLogin(context, oauthBearer(unsecuredToken(claims), { extensions }));

    expect('AUN-022', await tried({ sub, exp: nowSeconds + hour }), 'login with a valid token').equals(
      acceptedLogin,
    );
    expect(
      'AUN-022',
      await tried({ sub, exp: nowSeconds + hour }, { ktck: 'a b' }),
      'login with an unknown extension',
    ).equals(acceptedLogin);
    expect('AUN-023', await tried({ sub, exp: nowSeconds - hour }), 'login with an expired token').equals(
      refusedLogin,
    );
    expect('AUN-023', await tried({ exp: nowSeconds + hour }), 'login without a subject').equals(
      refusedLogin,
    );
  },
});

import { defineCase } from '../../case.ts';
import { logIn } from '../../driver/sasl/log-in.ts';
import { oauthBearer, unsecuredToken } from '../../driver/sasl/oauth-bearer.ts';
import { saslApis } from '../../testkit/security/logins.ts';

const sessionMs = 3_000;
const tokenMs = 2_500;

export default defineCase({
  id: 'authentication/token-lifetime',
  why: 'A session must not be longer than the token that it began with.',
  checks: ['AUN-025'],
  needs: ['sasl', 'config'],
  apis: saslApis,
  config: { 'connections.max.reauth.ms': String(sessionMs) },

  async run({ client, security, expect, untestable }) {
    const { name: sub } = await security.user('OAUTHBEARER');
    const connection = await security.connect();
    const exp = ((await client.now()).wallMs + tokenMs) / 1000;
    const outcome = await logIn(connection, oauthBearer(unsecuredToken({ sub, exp })));
    if (outcome.kind !== 'accepted') return untestable('the token has expired before the login');

    expect('AUN-025.2', outcome.sessionLifetimeMs, 'sessionLifetimeMs').atMost(tokenMs + 1);
  },
});

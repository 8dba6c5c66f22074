import { defineCase } from '../../case.ts';
import { bearerMessage, unsecuredToken } from '../../driver/sasl/oauth-bearer.ts';
import { plain } from '../../driver/sasl/plain.ts';
import { acceptedLogin, refusedLogin, tryLogin } from '../../testkit/security/logins.ts';
import { bearerReply } from './bearer-replies.ts';
import { loginSettings, passwords, requireSaslListener, settingsApis } from './login-settings.ts';

/** An hour in seconds. The listener allows a clock skew of two hours. */
const hour = 3600;

export default defineCase({
  id: 'authentication/login-modules',
  why: 'The options of a login module decide who may log in.',
  checks: ['AUN-058', 'AUN-059'],
  needs: ['sasl', 'config'],
  apis: settingsApis,
  config: loginSettings,

  async run(context) {
    // The broker runs with the JAAS options of login-settings.ts. For PLAIN, only the options `user_<name>`
    // outside comments define users. For OAUTHBEARER, the user is in the claim `name`, and the claim `roles`
    // must have `read` and `write`.
    const { client, expect } = context;
    await requireSaslListener(context);
    await context.eachExample(Object.entries(passwords), async ([user, password]) => {
      expect('AUN-058', await tryLogin(context, plain(user, password)), `login of ${user}`).equals(
        acceptedLogin,
      );
    });
    await context.eachExample(
      Object.entries({ dora: 'in a comment', emil: 'another option' }),
      async ([user, password]) => {
        expect('AUN-058', await tryLogin(context, plain(user, password)), `login of ${user}`).equals(
          refusedLogin,
        );
      },
    );

    const now = Math.floor((await client.now()).wallMs / 1000);
    const valid = { name: 'ann', roles: ['write', 'more', 'read'], exp: now + 4 * hour };
    const rows: readonly (readonly [string, Record<string, unknown>, string])[] = [
      ['all claims', {}, 'accepted'],
      ['the user only in sub', { name: undefined, sub: 'ann' }, 'invalid_token'],
      ['one of two scopes', { roles: ['read'] }, 'insufficient_scope'],
      ['the scopes only in scope', { roles: undefined, scope: valid.roles }, 'insufficient_scope'],
      ['an expiry an hour ago', { exp: now - hour }, 'accepted'],
      ['an expiry three hours ago and no scope', { exp: now - 3 * hour, roles: [] }, 'invalid_token'],
      ['an issue time in an hour', { iat: now + hour }, 'accepted'],
      ['an issue time in three hours', { iat: now + 3 * hour }, 'invalid_token'],
      ['an expiry before the issue time', { iat: now + hour, exp: now + hour - 1 }, 'invalid_token'],
    ];
    await context.eachExample(rows, async ([what, claims, wanted]) => {
      const message = bearerMessage(unsecuredToken({ ...valid, ...claims }));
      expect('AUN-059', await bearerReply(context, message), `response to a token with ${what}`).equals(
        wanted,
      );
    });
  },
});

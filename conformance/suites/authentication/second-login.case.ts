import { defineCase } from '../../case.ts';
import { logIn } from '../../driver/sasl/log-in.ts';
import { loginResultOf, saslApis } from '../../testkit/security/logins.ts';

const sessionMs = 3_000;

export default defineCase({
  id: 'authentication/second-login',
  why: 'The principal of a connection never changes.',
  checks: ['AUN-028'],
  needs: ['sasl', 'config'],
  apis: saslApis,
  config: { 'connections.max.reauth.ms': String(sessionMs) },

  async run(context) {
    const { security, expect } = context;
    const [ann, bob] = [await security.user('PLAIN'), await security.user('PLAIN')];
    const secondLogins = {
      'another user': await security.mechanism(bob, 'PLAIN'),
      'another mechanism': await security.mechanism(ann, 'OAUTHBEARER'),
    };
    await context.eachExample(Object.entries(secondLogins), async ([what, second]) => {
      const connection = await security.connect();
      await logIn(connection, await security.mechanism(ann, 'PLAIN'));
      expect(
        'AUN-028',
        loginResultOf(await logIn(connection, second)),
        `second login with ${what}`,
      ).notEquals('accepted');
    });
  },
});

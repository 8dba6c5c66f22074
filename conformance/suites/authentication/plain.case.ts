import { defineCase } from '../../case.ts';
import { plain } from '../../driver/sasl/plain.ts';
import { acceptedLogin, refusedLogin, saslApis, tryLogin } from '../../testkit/security/logins.ts';

export default defineCase({
  id: 'authentication/plain',
  why: 'A PLAIN login succeeds only if the whole password matches.',
  checks: ['AUN-004', 'AUN-005'],
  needs: ['sasl'],
  apis: saslApis,
  axes: { version: { api: 'SaslAuthenticate' } },

  async run(context) {
    const { security, expect, axis, topicName } = context;
    const ann = await security.user('PLAIN');
    const password = ann.password!;
    const tried = (user: string, given: string) =>
      tryLogin(context, plain(user, given), { authenticateVersion: Number(axis.version) });

    expect(
      'AUN-005',
      await tried(ann.name, password.slice(0, -1)),
      'login with the beginning of the password',
    ).equals(refusedLogin);
    expect('AUN-005', await tried(ann.name, `${password}x`), 'login with a longer password').equals(
      refusedLogin,
    );
    expect('AUN-005', await tried(topicName('nobody'), password), 'login of an unknown user').equals(
      refusedLogin,
    );
    expect('AUN-004', await tried(ann.name, password), 'login with the password').equals(acceptedLogin);
  },
});

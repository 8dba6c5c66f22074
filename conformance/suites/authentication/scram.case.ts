import { defineCase } from '../../case.ts';
import type { ScramName } from '../../driver/sasl/scram.ts';
import type { Account } from '../../driver/subject/operations.ts';
import {
  acceptedLogin,
  refusedLogin,
  saslApis,
  scramNames,
  tryLogin,
} from '../../testkit/security/logins.ts';

export default defineCase({
  id: 'authentication/scram',
  why: 'Both sides prove that they know the password.',
  checks: ['AUN-012', 'AUN-013'],
  needs: ['sasl'],
  apis: saslApis,
  axes: { mechanism: scramNames },

  async run(context) {
    const { security, expect, axis, topicName } = context;
    const name = axis.mechanism as ScramName;
    const ann = await security.user(name);
    const tried = async (account: Account) =>
      await tryLogin(context, await security.mechanism(account, name));

    expect('AUN-012', await tried(ann), 'login with the password').equals(acceptedLogin);
    expect(
      'AUN-013',
      await tried({ ...ann, password: `${ann.password}x` }),
      'login with a wrong password',
    ).equals(refusedLogin);
    expect('AUN-013', await tried({ ...ann, name: topicName('nobody') }), 'login of an unknown user').equals(
      refusedLogin,
    );
  },
});

import { defineCase } from '../../case.ts';
import type { ScramName } from '../../driver/sasl/scram.ts';
import { authenticationFailed, onAllBrokers, scramNames } from '../../testkit/security/logins.ts';
import {
  alterCredentials,
  credentialApis,
  credentialDeletion,
  credentialUpsertion,
  scramLogin,
} from '../../testkit/security/scram-credentials.ts';

export default defineCase({
  id: 'authentication/both-credentials',
  why: 'A change of one credential of a user must not touch the other.',
  checks: ['AUN-046'],
  needs: ['sasl'],
  apis: credentialApis,
  since: '3.5',

  async run(context) {
    // A user gets a password for SCRAM-SHA-256, then another for SCRAM-SHA-512, and then loses the first.
    // After each step, a login works only with the password of its own mechanism.
    const { client, security, expect, topicName, untestable } = context;
    const [old, fresh] = scramNames;
    const { mechanisms } = await (await security.connect()).call('SaslHandshake', 1, { mechanism: old });
    if (!scramNames.every((name) => (mechanisms as string[]).includes(name)))
      untestable('the subject does not offer both SCRAM mechanisms');
    const user = topicName('user');
    const expectLogins = async (name: ScramName, password: string, wanted: string, when: string) => {
      const results = await onAllBrokers(context, scramLogin(user, name, password), wanted);
      expect('AUN-046', results, `logins with ${name} and the ${password} password ${when}`)
        .equals([wanted])
        .orStop();
    };

    await alterCredentials(client, [credentialUpsertion(user, old, 'first')]);
    await expectLogins(old, 'first', 'accepted', 'with one credential');
    await expectLogins(fresh, 'first', authenticationFailed, 'with one credential');

    await alterCredentials(client, [credentialUpsertion(user, fresh, 'second')]);
    await expectLogins(fresh, 'second', 'accepted', 'with both credentials');
    await expectLogins(old, 'first', 'accepted', 'with both credentials');
    await expectLogins(old, 'second', authenticationFailed, 'with both credentials');

    await alterCredentials(client, [], [credentialDeletion(user, old)]);
    await expectLogins(old, 'first', authenticationFailed, 'after the deletion');
    await expectLogins(fresh, 'second', 'accepted', 'after the deletion');
  },
});

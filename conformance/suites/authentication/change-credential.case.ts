import { defineCase } from '../../case.ts';
import { authenticationFailed, onAllBrokers } from '../../testkit/security/logins.ts';
import {
  alterCredentials,
  credentialApis,
  credentialDeletion,
  credentialUpsertion,
  offeredScram,
  scramLogin,
} from '../../testkit/security/scram-credentials.ts';

export default defineCase({
  id: 'authentication/change-credential',
  why: 'A password that was replaced or deleted must stop working on every broker.',
  checks: ['AUN-017'],
  needs: ['sasl'],
  apis: credentialApis,
  since: '3.5',

  async run(context) {
    const { client, expect, topicName } = context;
    const name = await offeredScram(context);
    const user = topicName('user');
    const logins = (password: string, wanted: string) =>
      onAllBrokers(context, scramLogin(user, name, password), wanted);
    const done = { [user]: [0] };

    expect(
      'AUN-017',
      await alterCredentials(client, [credentialUpsertion(user, name, 'first')]),
      'results of the creation',
    )
      .equals(done)
      .orStop();
    expect('AUN-017', await logins('first', 'accepted'), 'logins with the first password').equals([
      'accepted',
    ]);

    expect(
      'AUN-017',
      await alterCredentials(client, [credentialUpsertion(user, name, 'second', 4097)]),
      'results of the replacement',
    )
      .equals(done)
      .orStop();
    expect('AUN-017', await logins('second', 'accepted'), 'logins with the second password').equals([
      'accepted',
    ]);
    expect(
      'AUN-017',
      await logins('first', authenticationFailed),
      'logins with the replaced password',
    ).equals([authenticationFailed]);

    expect(
      'AUN-017',
      await alterCredentials(client, [], [credentialDeletion(user, name)]),
      'results of the deletion',
    )
      .equals(done)
      .orStop();
    expect('AUN-017', await logins('second', authenticationFailed), 'logins after the deletion').equals([
      authenticationFailed,
    ]);
  },
});

import { defineCase } from '../../case.ts';
import { failed, onAllBrokers } from '../../testkit/security/logins.ts';
import {
  alter,
  credentialApis,
  deletion,
  offeredScram,
  scramOf,
  upsertion,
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
      onAllBrokers(context, scramOf(user, name, password), wanted);
    const done = { [user]: [0] };

    expect('AUN-017', await alter(client, [upsertion(user, name, 'first')]), 'results of the creation')
      .equals(done)
      .orStop();
    expect('AUN-017', await logins('first', 'accepted'), 'logins with the first password').equals([
      'accepted',
    ]);

    expect(
      'AUN-017',
      await alter(client, [upsertion(user, name, 'second', 4097)]),
      'results of the replacement',
    )
      .equals(done)
      .orStop();
    expect('AUN-017', await logins('second', 'accepted'), 'logins with the second password').equals([
      'accepted',
    ]);
    expect('AUN-017', await logins('first', failed), 'logins with the replaced password').equals([failed]);

    expect('AUN-017', await alter(client, [], [deletion(user, name)]), 'results of the deletion')
      .equals(done)
      .orStop();
    expect('AUN-017', await logins('second', failed), 'logins after the deletion').equals([failed]);
  },
});

import { defineCase } from '../../case.ts';
import { onAllBrokers } from '../../testkit/security/logins.ts';
import {
  alterCredentials,
  credentialApis,
  credentialUpsertion,
  offeredScram,
  scramLogin,
} from '../../testkit/security/scram-credentials.ts';

export default defineCase({
  id: 'authentication/scram-names',
  why: 'The two characters that delimit SCRAM fields can be part of a name.',
  checks: ['AUN-016'],
  needs: ['sasl'],
  apis: credentialApis,
  since: '3.5',

  async run(context) {
    const { client, expect, topicName, untestable } = context;
    const name = await offeredScram(context);
    const user = `${topicName('cn')}=ann,ou=2C`;
    const codes = await alterCredentials(client, [credentialUpsertion(user, name, 'secret')]);
    if (codes[user]?.[0] !== 0) untestable('the subject does not create a user with such a name');

    expect(
      'AUN-016',
      await onAllBrokers(context, scramLogin(user, name, 'secret'), 'accepted'),
      'logins',
    ).equals(['accepted']);
  },
});

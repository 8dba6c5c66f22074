import { defineCase } from '../../case.ts';
import { utf8 } from '../../driver/sasl/mechanism.ts';
import { afterHandshake, saslApis, sendAuthenticate } from '../../testkit/security/logins.ts';

export default defineCase({
  id: 'authentication/plain-malformed',
  why: 'An empty or missing part must not take the place of a password.',
  checks: ['AUN-006'],
  needs: ['sasl'],
  apis: saslApis,

  async run(context) {
    const { client, security, expect, topicName } = context;
    const { name, password } = await security.user('PLAIN');
    const tokens = {
      'no bytes': '',
      'two parts': `${name}\0${password}`,
      'four parts': `\0${name}\0${password}\0more`,
      'an empty password': `\0${name}\0`,
      'an empty user after an authorization id': `${name}\0\0${password}`,
      'an empty user and password': '\0\0',
      'an unknown user with an empty password': `\0${topicName('nobody')}\0`,
    };
    await context.eachExample(Object.entries(tokens), async ([what, token]) => {
      const connection = await afterHandshake(context, 'PLAIN');
      const isAccepted = (await sendAuthenticate(connection, utf8(token))) !== undefined;
      expect('AUN-006', isAccepted, `a token with ${what} is accepted`).equals(false);
    });
    await client.expectAlive();
  },
});

import { defineCase } from '../../case.ts';
import { scram } from '../../driver/sasl/scram.ts';
import { acceptedLogin, saslApis, tryLogin } from '../../testkit/security/logins.ts';
import { offeredScram } from '../../testkit/security/scram-credentials.ts';

/** All characters that a SCRAM nonce may have: printable ASCII without the comma. */
const printable = Array.from({ length: 94 }, (_, at) => String.fromCharCode(33 + at))
  .join('')
  .replace(',', '');

export default defineCase({
  id: 'authentication/scram-nonces',
  why: 'A broker that mishandles one character of a random nonce refuses some logins and accepts others.',
  checks: ['AUN-044'],
  needs: ['sasl'],
  apis: saslApis,

  async run(context) {
    const { security, expect } = context;
    const name = await offeredScram(context);
    const ann = await security.user(name);
    await context.eachExample(
      [printable.slice(0, 46), printable.slice(46), 'a+b/r=c=2C=3D0123456789=='],
      async (nonce) => {
        const login = scram({ name, user: ann.name, password: ann.password!, nonce });
        expect('AUN-044', await tryLogin(context, login), `login with the nonce ${nonce}`).equals(
          acceptedLogin,
        );
      },
    );
  },
});

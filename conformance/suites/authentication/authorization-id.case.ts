import { defineCase } from '../../case.ts';
import type { MechanismName } from '../../driver/sasl/mechanism.ts';
import { oauthBearer, unsecuredToken } from '../../driver/sasl/oauth-bearer.ts';
import { plain } from '../../driver/sasl/plain.ts';
import { scram } from '../../driver/sasl/scram.ts';
import { acceptedLogin, saslApis, tryLogin } from '../../testkit/security/logins.ts';

export default defineCase({
  id: 'authentication/authorization-id',
  why: 'A user with a valid password must not become another user by requesting it.',
  checks: ['AUN-007'],
  needs: ['sasl'],
  apis: saslApis,
  axes: { mechanism: ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] },

  async run(context) {
    // Ann logs in with her own credentials and a SASL authorization id, which names the user to act as. Her
    // own name is accepted. With another name the broker must not serve the connection.
    const { client, security, expect, axis, topicName } = context;
    const name = axis.mechanism as MechanismName;
    const ann = await security.user(name);
    const exp = Math.floor((await client.now()).wallMs / 1000) + 3600;
    const actingAs = (authzid: string) => {
      if (name === 'PLAIN') return plain(ann.name, ann.password!, authzid);
      if (name === 'OAUTHBEARER') return oauthBearer(unsecuredToken({ sub: ann.name, exp }), { authzid });
      return scram({ name, user: ann.name, password: ann.password!, nonce: 'ktckNonce', authzid });
    };

    expect('AUN-007', await tryLogin(context, actingAs(ann.name)), 'login with its own name').equals(
      acceptedLogin,
    );
    expect('AUN-007', (await tryLogin(context, actingAs(topicName('other')))).isServed, 'isServed').equals(
      false,
    );
  },
});

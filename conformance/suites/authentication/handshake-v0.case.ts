import { defineCase } from '../../case.ts';
import { plainMessage } from '../../driver/sasl/plain.ts';
import type { Account } from '../../driver/subject/operations.ts';
import { acceptedLogin, saslApis, tryLogin } from '../../testkit/security/logins.ts';

export default defineCase({
  id: 'authentication/handshake-v0',
  why: 'Old clients send their tokens without a request header.',
  checks: ['AUN-008'],
  needs: ['sasl'],
  apis: saslApis,
  axes: { mechanism: ['PLAIN', 'SCRAM-SHA-256'] },

  async run(context) {
    const { client, security, expect, axis, untestable } = context;
    if (client.versions('SaslHandshake')?.min !== 0) untestable('the subject does not serve SaslHandshake 0');
    const name = axis.mechanism as 'PLAIN' | 'SCRAM-SHA-256';
    const ann = await security.user(name);
    const tried = async (account: Account) =>
      await tryLogin(context, await security.mechanism(account, name), { handshakeVersion: 0 });

    expect('AUN-008.1', await tried(ann), 'login with the password').equals(acceptedLogin);
    if (name === 'PLAIN') {
      const connection = await security.connect();
      await connection.call('SaslHandshake', 0, { mechanism: name });
      await connection.sendFrame(plainMessage(ann.name, ann.password!));
      const reply = await connection.receiveFrame();
      expect(
        'AUN-008.1',
        reply.kind === 'frame' ? reply.frame.length : reply.kind,
        'bytes in the reply to the token',
      ).equals(0);
    }
    expect('AUN-008.2', await tried({ ...ann, password: 'wrong' }), 'login with a wrong password').equals({
      result: 'closed',
      isServed: false,
    });
  },
});

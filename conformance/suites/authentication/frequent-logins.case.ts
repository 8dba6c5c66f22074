import { defineCase } from '../../case.ts';
import { logIn } from '../../driver/sasl/log-in.ts';
import { isServed, saslApis } from '../../testkit/security/logins.ts';

const sessionMs = 3_000;

export default defineCase({
  id: 'authentication/frequent-logins',
  why: 'A client must not keep the broker busy with logins on one connection.',
  checks: ['AUN-052'],
  needs: ['sasl', 'config'],
  apis: saslApis,
  config: { 'connections.max.reauth.ms': String(sessionMs) },
  minEvidence: { 'handshakes within a second': 1 },

  async run({ client, security, expect, evidence, untestable }) {
    // Log in twice on one connection, and send a third handshake at once. Within a second of the second login
    // the broker refuses it, but keeps serving. A round that takes too long shows nothing.
    const mechanism = await security.mechanism(await security.user('PLAIN'), 'PLAIN');
    for (let round = 0; round < 3; round++) {
      const connection = await security.connect();
      await logIn(connection, mechanism);
      const before = await client.now();
      if ((await logIn(connection, mechanism)).kind !== 'accepted')
        untestable('the subject refuses a second login (AUN-027)');
      const reply = await connection.tryRequest('SaslHandshake', 1, { mechanism: 'PLAIN' });
      const wasServed = await isServed(connection);
      if ((await client.now()).monotonicMs - before.monotonicMs >= 900) continue;
      evidence('handshakes within a second');
      const errorCode = reply.kind === 'answer' ? reply.body.errorCode : reply.kind;
      expect('AUN-052', errorCode, 'error code of the third handshake', { api: 'SaslHandshake' }).isError(
        'ILLEGAL_SASL_STATE',
      );
      expect('AUN-052', wasServed, 'Metadata is served afterwards').equals(true);
    }
  },
});

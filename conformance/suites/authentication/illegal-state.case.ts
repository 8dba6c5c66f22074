import { defineCase } from '../../case.ts';
import { logIn } from '../../driver/sasl/log-in.ts';
import { plainMessage } from '../../driver/sasl/plain.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { afterHandshake, isServed, nextFrameOutcome, saslApis } from '../../testkit/security/logins.ts';

export default defineCase({
  id: 'authentication/illegal-state',
  why: 'SASL requests are valid only during authentication, and other requests only outside it.',
  checks: ['AUN-003', 'AUN-009'],
  needs: ['sasl'],
  apis: saslApis,

  async run(context) {
    const { security, expect, untestable } = context;
    const ann = await security.user('PLAIN');

    const duringLogin = async (): Promise<void> => {
      const half = await afterHandshake(context, 'PLAIN');
      expect('AUN-003', (await half.call('ApiVersions', 0, {})).errorCode, 'errorCode').isError(
        'ILLEGAL_SASL_STATE',
      );
      expect('AUN-003', await nextFrameOutcome(half), 'the connection after the error').equals('closed');
    };
    const afterLogin = async (): Promise<void> => {
      const connection = await security.connect();
      const outcome = await logIn(connection, await security.mechanism(ann, 'PLAIN'));
      if (outcome.kind !== 'accepted' || outcome.sessionLifetimeMs > 0)
        untestable('the subject does not grant a session that never expires');
      const authBytes = plainMessage(ann.name, ann.password!);
      expect(
        'AUN-009',
        (await connection.call('SaslHandshake', 1, { mechanism: 'PLAIN' })).errorCode,
        'errorCode',
      ).isError('ILLEGAL_SASL_STATE');
      expect(
        'AUN-009',
        (await connection.call('SaslAuthenticate', 1, { authBytes })).errorCode,
        'errorCode',
      ).isError('ILLEGAL_SASL_STATE');
      expect('AUN-009', await isServed(connection), 'Metadata is served afterwards').equals(true);
    };
    await independently(context, duringLogin, afterLogin);
  },
});
